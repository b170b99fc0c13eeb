/** An agent acknowledges an event, or completes a file, only after the file_roll sink has stored it. */
import { expect, it } from 'vitest';
import { spoolAgent } from './support/spool-agent.ts';

it('acknowledges none of the concurrent requests while the disk is full', async () => {
  const { disk, sender, stored } = spoolAgent();
  const send = await sender();
  disk.failAt(/^writeSync/);
  const outcomes = await Promise.allSettled([send('a'), send('b')]);
  expect(outcomes.map(({ status }) => status)).toEqual(['rejected', 'rejected']);
  disk.repair();
  await send('c');
  expect(stored()).toEqual(['c']);
});

it('acknowledges an event that only an optional channel cannot store', async () => {
  const { disk, sender, stored } = spoolAgent(
    ...['channels = c d', 'channels.d.type = memory', 'sources.r.channels = d c', 'sources.r.selector.optional = d'],
    ...['sinks = k l', 'sinks.l.type = file_roll', 'sinks.l.channel = d', 'sinks.l.sink.directory = spare'],
  );
  disk.failAt(/^writeSync .*spare/);
  await (await sender())('a');
  expect(stored()).toEqual(['a']);
});

it('advances neither of two TAILDIR sources that share a sink on a full disk', async () => {
  const taildir = (name: string) =>
    [
      'type = TAILDIR',
      'channels = c',
      'filegroups = f',
      `filegroups.f = in/${name}`,
      `positionFile = ${name}.json`,
    ].map((line) => `sources.${name}.${line}`);
  const { logs, disk, run, stored } = spoolAgent('sources = x y', ...taildir('x'), ...taildir('y'));
  const append = (text: string) => ['x', 'y'].map((name) => logs.append(`in/${name}`, `${name}${text}\n`));
  const has = (text: string) => () => ['x', 'y'].every((name) => stored().includes(name + text));
  append('1');
  await run(has('1'));
  append('2');
  disk.failAt(/^writeSync/);
  await expect(run(has('2'))).rejects.toThrow('ENOSPC');
  disk.repair();
  append('3');
  await run(has('3'));
  expect(stored().sort()).toEqual(['x1', 'x2', 'x3', 'y1', 'y2', 'y3']);
});

it.each([
  ['write the events', /^writeSync/, ['1', '2']],
  ['sync the events', /^syncSync/, ['1', '2', '1', '2']],
  ['save its progress', /^replaceFile/, ['1', '2', '1', '2']],
  ['delete the file', /^removeSync/, ['1', '2']],
])('keeps a spooled file if it cannot %s, and completes it after a restart', async (_, calls, expected) => {
  const { logs, disk, run, stored, linesOf } = spoolAgent();
  logs.append('in/a', '1\n2\n');
  disk.failAt(calls, 'EIO');
  await expect(run()).rejects.toThrow('EIO');
  expect(linesOf('in/a')).toEqual(['1', '2']);
  disk.repair();
  await run();
  expect(stored()).toEqual(expected);
});

it('neither sends nor deletes a spooled file if the progress file is torn', async () => {
  const { logs, run, stored, linesOf } = spoolAgent();
  logs.append('in/a', '1\n');
  logs.append('in/.flumespool/kts-a.sources.r.json', '{"version":1,"events":1');
  await expect(run()).rejects.toThrow('is corrupt');
  expect([stored(), linesOf('in/a')]).toEqual([[], ['1']]);
});
