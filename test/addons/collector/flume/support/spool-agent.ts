/** An agent that moves spooled files to a file_roll sink, on a disk that fails on demand. */
import fs from 'node:fs';
import { onTestFinished, vi } from 'vitest';
import { startAgent } from '../../../../../src/addons/collector/flume/agent.ts';
import { readAgentFile } from '../../../../../src/addons/collector/flume/agent-file.ts';
import { EventDelivery } from '../../../../../src/addons/collector/flume/delivery.ts';
import { newEvent } from '../../../../../src/addons/collector/flume/event.ts';
import { type Flow, planAgent } from '../../../../../src/addons/collector/flume/plan.ts';
import { SILENT_LOGGER } from '../../../../../src/base/logger.ts';
import { FailingDisk } from '../../../../support/failing-disk.ts';
import { LogDirectory } from '../../tail/log-directory.ts';

const AGENT = [
  ...['sources = r', 'channels = c', 'sinks = k', 'channels.c.type = memory', 'sources.r.channels = c'],
  ...['sources.r.type = spooldir', 'sources.r.spoolDir = in', 'sources.r.pollDelay = 1'],
  'sources.r.deletePolicy = immediate',
  ...['sinks.k.type = file_roll', 'sinks.k.channel = c', 'sinks.k.sink.directory = out'],
];

/** `more` adds or replaces properties. */
export function spoolAgent(...more: string[]) {
  const [logs, disk] = [new LogDirectory(), new FailingDisk()];
  const host = {
    ...{
      runtime: disk.runtime,
      log: { ...SILENT_LOGGER },
      env: {},
      systemProperties: new Map(),
      hostname: '127.0.0.1',
    },
    ...{ workingDirectory: logs.root, homeDirectory: logs.root, moduleDirectories: [logs.root] },
  };
  const text = [...AGENT, ...more].map((line) => `a.${line}\n`).join('');
  const plan = () => planAgent('a', readAgentFile(Buffer.from(text), 'a', host), host);
  const linesOf = (name: string) => fs.readFileSync(logs.at(name), 'utf8').split('\n').slice(0, -1);
  async function delivery() {
    const { pipeline } = (await plan()).flows[0] as Flow;
    onTestFinished(() => {
      for (const sink of pipeline.sinks) if (sink.kind === 'local') sink.close?.();
    });
    return new EventDelivery('r', pipeline, host);
  }
  return {
    ...{ logs, disk, host, linesOf, delivery },
    stored: () => fs.globSync('out/*', { cwd: logs.root }).sort().flatMap(linesOf),
    async sender() {
      const opened = await delivery();
      return (body: string) => opened.send([newEvent(Buffer.from(body))]);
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
