import fs from 'node:fs';
import { gzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { LogDirectory } from './log-directory.ts';

async function started(glob = 'gate.log', content = '1\n'): Promise<LogDirectory> {
  const logs = new LogDirectory(glob);
  logs.append('gate.log', content);
  await logs.collect();
  return logs;
}

it.each(['gate.8443.log', 'gate.1.log', 'gate.log.4711', 'gate.log-2', 'gate-2026-01-31.log'])(
  'does not send the sibling %s, before or after a rotation',
  async (sibling) => {
    const logs = await started();
    logs.append(sibling, 'private\n');
    await logs.collect();
    logs.rename('gate.log', 'gate.log.2');
    logs.append('gate.log.1', '2\n');
    logs.append('gate.log', '3\n');
    logs.append(sibling, 'private\n');
    await logs.collect();
    expect([logs.lines, logs.warnings]).toEqual([['1', '2', '3'], []]);
  },
);

it.each([
  ['gate.log.1', 'gate.1.log'],
  ['gate.1.log', 'gate.8443.log'],
])('warns once of a sibling that appears together with a rotation to %s', async (rotated, sibling) => {
  const logs = await started();
  logs.rename('gate.log', rotated);
  logs.append('gate.log', '2\n');
  logs.append(sibling, 'private\n');
  expect([await logs.collect(), await logs.collect()]).toEqual([['2'], []]);
  expect(logs.warnings).toEqual([expect.stringContaining(`${sibling} is not read`)]);
});

it.each(['gate.1.log', 'gate.log_2'])('does not send %s beside a log that is still empty', async (sibling) => {
  const logs = await started('gate.log', '');
  logs.append(sibling, 'private\n');
  expect([await logs.collect(), logs.warnings]).toEqual([[], [expect.stringContaining(`${sibling} is not read`)]]);
});

it('sends the first generation of a log that is rotated to a name with an underscore', async () => {
  const logs = await started('gate.log', '');
  logs.append('gate.log', '1\n');
  logs.rename('gate.log', 'gate.log_1');
  logs.append('gate.log', '');
  expect([await logs.collect(), logs.warnings]).toEqual([['1'], []]);
});

it('does not send a sibling that is written during the first start', async () => {
  const logs = new LogDirectory('gate.log');
  logs.append('gate.log', '1\n');
  logs.append('gate.1.log', 'private\n', Date.now() + 600_000);
  expect([await logs.collect(), await logs.collect()]).toEqual([['1'], []]);
});

it.each([
  ['a sibling', '1\n2\n', 'private\n', ['2']],
  ['the copy of a truncated log', '', '1\n2\n', ['2']],
])("recognizes %s when it takes over Flume's positions", async (_, active, other, expected) => {
  const logs = new LogDirectory('gate.log');
  logs.append('gate.1.log', other);
  logs.append('gate.log', active);
  const file = logs.at('gate.log');
  const position = `[{"inode":${fs.statSync(file, { bigint: true }).ino},"pos":2,"file":${JSON.stringify(file)}}]`;
  logs.append('state/positions.json', position, Date.now() - 60_000);
  expect(await logs.collect()).toEqual(expected);
});

it('sends a sibling that the glob selects', async () => {
  const logs = await started('*.log');
  logs.append('gate.8443.log', 'selected\n');
  expect(await logs.collect()).toEqual(['selected']);
});

it.each([
  ['gate.3.log', 'gate.2.log', 'gate.1.log'],
  ['gate.log.03', 'gate.log.17', 'gate.log.18'],
  ['gate.157.log', 'gate.158.log', 'gate.159.log'],
  ['gate-2026-01-31.0.log', 'gate-2026-01-31.1.log', 'gate-2026-02-01.0.log'],
])('sends the generations that follow %s', async (first, ...missed) => {
  const logs = await started();
  logs.rename('gate.log', first);
  for (const name of [...missed, 'gate.log']) logs.append(name, `${name}\n`);
  expect(await logs.collect()).toEqual([...missed, 'gate.log']);
});

it.each(['gate.log.21', 'gate.log-21'])(
  'sends the first generation of a log that is rotated to the hour, as %s',
  async (name) => {
    const logs = await started('gate.log', '');
    logs.append(name, '1\n');
    expect([await logs.collect(), logs.warnings]).toEqual([['1'], []]);
  },
);

it('sends the copy of a truncated file that has the same header again', async () => {
  const logs = await started('gate.log', 'header\n');
  logs.append('gate.log.1', 'header\n1\n');
  logs.append('gate.log', '2\n');
  expect(await logs.collect()).toEqual(expect.arrayContaining(['1', '2']));
});

it('does not take a short generation with the same header for a copy of a deleted one', async () => {
  const logs = await started('gate.log', `header\n${'long'.repeat(20)}\n`);
  logs.append('gate.log.1.gz', gzipSync('header\n2\n'));
  fs.truncateSync(logs.at('gate.log'));
  expect(await logs.collect()).toEqual(['header', '2']);
});
