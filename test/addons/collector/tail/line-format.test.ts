import fs from 'node:fs';
import { expect, it } from 'vitest';
import { endsWithinCharacter } from '../../../../src/addons/collector/tail/line-format.ts';
import { LogDirectory } from './log-directory.ts';

const TEXT = '\ufeff上 1\r\n2\n';
const LITTLE_ENDIAN = Buffer.from(TEXT, 'utf16le');

it.each([
  ['UTF-16LE', undefined, LITTLE_ENDIAN, '上 1'],
  ['UTF-16BE', undefined, Buffer.from(LITTLE_ENDIAN).swap16(), '上 1'],
  ['UTF-16LE', 'gbk', LITTLE_ENDIAN, '上 1'],
  ['UTF-8', 'gbk', Buffer.from(TEXT), '上 1'],
  ['UTF-8', undefined, Buffer.from(TEXT), '\ufeff上 1'],
])('follows a %s byte order mark with the encoding %s', async (_, encoding, content, first) => {
  const logs = new LogDirectory('app.log');
  logs.append('app.log', content.subarray(0, 1));
  await logs.collect({ encoding });
  logs.append('app.log', content.subarray(1));
  expect([await logs.collect({ encoding }), logs.warnings]).toEqual([[first, '2'], []]);
});

it('keeps UTF-16 after a truncation, which removes the mark', async () => {
  const logs = new LogDirectory('app.log');
  logs.append('app.log', LITTLE_ENDIAN);
  await logs.collect();
  logs.append('app.log.1', LITTLE_ENDIAN);
  fs.writeFileSync(logs.at('app.log'), '3\n', 'utf16le');
  expect(await logs.collect()).toEqual(['3']);
});

it("keeps the bytes under Flume's position file and warns, until the encoding is set to auto", async () => {
  const logs = new LogDirectory('app.log');
  logs.append('app.log', Buffer.from('\ufeff1\n', 'utf16le'));
  logs.append('state/positions.json', JSON.stringify([{ inode: 1, pos: 0, file: logs.at('other.log') }]));
  await logs.collect();
  expect(logs.records[0]?.value.toString('hex')).toBe('fffe3100');
  expect(logs.warnings).toEqual([expect.stringContaining('app.log has a UTF-16LE byte order mark, but its bytes')]);
  logs.append('app.log', Buffer.from('2\n', 'utf16le'));
  expect(await logs.collect({ encoding: 'auto' })).toEqual(['2']);
});

it.each([
  ['bytes', 'fffe31000a00', 0],
  [undefined, 'fffe0000310000000a000000', 1],
])('does not convert with the encoding %s: %s', async (encoding, hex, warnings) => {
  const logs = new LogDirectory('app.log');
  logs.append('app.log', Buffer.from(hex, 'hex'));
  await logs.collect({ encoding });
  expect([logs.records[0]?.value.toString('hex'), logs.warnings.length]).toEqual([hex.split('0a')[0], warnings]);
});

it('finds the ends of UTF-8 characters', () => {
  const bytes = Buffer.from('aé杭😀');
  const ends = [...bytes.keys(), bytes.length].filter((end) => !endsWithinCharacter(bytes.subarray(0, end)));
  expect(ends).toEqual([0, 1, 3, 6, 10]);
});
