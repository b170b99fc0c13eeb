/** An agent acknowledges an event, or completes a file, only after the file_roll sink has stored it. */
import fs from 'node:fs';
import { expect, it, onTestFinished, vi } from 'vitest';
import { SILENT_LOGGER } from '../../../src/base/logger.ts';
import { startAgent } from '../../../src/sources/flume/agent.ts';
import { readAgentFile } from '../../../src/sources/flume/agent-file.ts';
import { EventDelivery } from '../../../src/sources/flume/delivery.ts';
import { newEvent } from '../../../src/sources/flume/event.ts';
import { type Flow, planAgent } from '../../../src/sources/flume/plan.ts';
import { FailingDisk } from '../../support/failing-disk.ts';
import { LogDirectory } from '../tail/log-directory.ts';

const AGENT = [
  ...['sources = r', 'channels = c', 'sinks = k', 'channels.c.type = memory', 'sources.r.channels = c'],
  ...['sources.r.type = spooldir', 'sources.r.spoolDir = in', 'sources.r.pollDelay = 1'],
  'sources.r.deletePolicy = immediate',
  ...['sinks.k.type = file_roll', 'sinks.k.channel = c', 'sinks.k.sink.directory = out'],
];

function setUp(...more: string[]) {
  const [logs, disk] = [new LogDirectory(), new FailingDisk()];
  const host = {
    ...{ runtime: disk.runtime, log: SILENT_LOGGER, env: {}, systemProperties: new Map(), hostname: '127.0.0.1' },
    ...{ workingDirectory: logs.root, homeDirectory: logs.root, moduleDirectories: [] },
  };
  const text = [...AGENT, ...more].map((line) => `a.${line}\n`).join('');
  const plan = () => planAgent('a', readAgentFile(Buffer.from(text), 'a', host), host);
  const linesOf = (name: string) => fs.readFileSync(logs.at(name), 'utf8').split('\n').slice(0, -1);
  return {
    ...{ logs, disk, linesOf },
    stored: () => fs.globSync('out/*', { cwd: logs.root }).sort().flatMap(linesOf),
    async sender() {
      const { pipeline } = (await plan()).flows[0] as Flow;
      const delivery = new EventDelivery('r', pipeline, host);
      onTestFinished(() => {
        for (const sink of pipeline.sinks) if (sink.kind === 'local') sink.close?.();
      });
      return (body: string) => delivery.send([newEvent(Buffer.from(body))]);
    },
    /** Runs the agent until it is done or has failed. */
    async run(isDone = () => !fs.existsSync(logs.at('in/a'))) {
      let failure: unknown;
      const agent = await startAgent(await plan(), host, (error) => (failure ??= error));
      await vi.waitUntil(() => failure ?? isDone(), { timeout: 60_000, interval: 5 }).finally(() => agent.stop());
      if (failure !== undefined) throw failure;
    },
  };
}

it('acknowledges none of the concurrent requests while the disk is full', async () => {
  const { disk, sender, stored } = setUp();
  const send = await sender();
  disk.failAt(/^writeSync/);
  const outcomes = await Promise.allSettled([send('a'), send('b')]);
  expect(outcomes.map(({ status }) => status)).toEqual(['rejected', 'rejected']);
  disk.repair();
  await send('c');
  expect(stored()).toEqual(['c']);
});

it('acknowledges an event that only an optional channel cannot store', async () => {
  const { disk, sender, stored } = setUp(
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
  const { logs, disk, run, stored } = setUp('sources = x y', ...taildir('x'), ...taildir('y'));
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
  const { logs, disk, run, stored, linesOf } = setUp();
  logs.append('in/a', '1\n2\n');
  disk.failAt(calls, 'EIO');
  await expect(run()).rejects.toThrow('EIO');
  expect(linesOf('in/a')).toEqual(['1', '2']);
  disk.repair();
  await run();
  expect(stored()).toEqual(expected);
});

it('neither sends nor deletes a spooled file if the progress file is torn', async () => {
  const { logs, run, stored, linesOf } = setUp();
  logs.append('in/a', '1\n');
  logs.append('in/.flumespool/kts-a.sources.r.json', '{"version":1,"events":1');
  await expect(run()).rejects.toThrow('is corrupt');
  expect([stored(), linesOf('in/a')]).toEqual([[], ['1']]);
});
