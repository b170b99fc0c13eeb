/** A collector skips no line if its position files are torn, unreadable or on a full disk. */
import fs from 'node:fs';
import { expect, it } from 'vitest';
import { FailingDisk } from '../../../support/failing-disk.ts';
import { LogDirectory } from './log-directory.ts';

/** The collector has sent `a`, but not yet `b`. */
async function setUp() {
  const [logs, disk] = [new LogDirectory('*.log'), new FailingDisk()];
  logs.runtime = disk.runtime;
  logs.append('app.log', 'a\n');
  await logs.collect();
  logs.append('app.log', 'b\n');
  return { logs, disk };
}

it.each([
  [['positions.json'], ['b']],
  [['positions.json.kts'], ['b']],
  [
    ['positions.json', 'positions.json.kts'],
    ['a', 'b'],
  ],
])('continues after the truncation of %j', async (names, expected) => {
  const { logs } = await setUp();
  for (const name of names) fs.truncateSync(logs.at(`state/${name}`), 20);
  expect(await logs.collect()).toEqual(expected);
});

it.each([
  ['state file', /^replaceFile .*kts$/, ['b', 'c']],
  ['position file', /^replaceFile .*json$/, ['c']],
])('keeps sending, with a warning, if the disk has no room for the %s', async (_, calls, expected) => {
  const { logs, disk } = await setUp();
  disk.failAt(calls);
  expect(await logs.collect()).toEqual(['b']);
  expect(logs.warnings).toEqual([expect.stringContaining('a restart will repeat lines')]);
  disk.repair();
  logs.append('app.log', 'c\n');
  expect(await logs.collect()).toEqual(expected);
});

it('does not take unreadable positions for a first start, which would skip to the end', async () => {
  const { logs, disk } = await setUp();
  disk.failAt(/^readFileSync/, 'EIO');
  await expect(logs.collect({ skipToEnd: true })).rejects.toThrow('cannot read');
  disk.repair();
  expect(await logs.collect({ skipToEnd: true })).toEqual(['b']);
});

it('sends nothing until it can save the start positions of new files', async () => {
  const { logs, disk } = await setUp();
  const files = [logs.at('*.log'), logs.at('*.txt')];
  disk.failAt(/^replaceFile/);
  await expect(logs.collect({ files })).rejects.toThrow('cannot write the position file');
  disk.repair();
  await logs.collect({ files });
  expect(logs.lines).toEqual(['a', 'b']);
});
