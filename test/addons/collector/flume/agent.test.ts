/** The main job of an agent: files to Kafka. The long tests in test/commands/flume-ng cover the other sources. */
import { expect, it, vi } from 'vitest';
import { startBroker } from '../../../../src/entry/broker.ts';
import { connect } from '../../../../src/entry/client.ts';
import { runTool } from '../../../support/run-tool.ts';
import { LogDirectory } from '../tail/log-directory.ts';

function agentFile(logs: LogDirectory, servers: string): string {
  const source = [
    ...['type = TAILDIR', 'channels = c', 'filegroups = f', `filegroups.f = ${logs.at('.*log')}`],
    ...[`positionFile = ${logs.at('state/positions.json')}`, 'kts.exclude = debug.log', 'kts.containerLogs = true'],
    ...['interceptors = i', 'interceptors.i.type = regex_filter', 'interceptors.i.regex = ^order'],
  ];
  const sink = ['type = KafkaSink', 'channel = c', `brokerList = ${servers}`, 'topic = logs-%{stream}'];
  const lines = [
    ...['a.sources = r', 'a.channels = c', 'a.sinks = k', 'a.channels.c.type = memory'],
    ...source.map((line) => `a.sources.r.${line.replaceAll('\\', '/')}`),
    ...sink.map((line) => `a.sinks.k.${line}`),
  ];
  logs.append('agent.conf', lines.join('\n'));
  return logs.at('agent.conf');
}

it('sends each selected line once, across a restart and a rotation', async () => {
  await using broker = await startBroker();
  await using client = connect({ bootstrapServers: broker.bootstrapServers, logger: null });
  await client.createTopics([{ name: 'logs-stdout', partitions: 1 }]);
  const consumer = client.consumer({ offsetReset: 'earliest', readCommitted: true });
  consumer.assign([{ topic: 'logs-stdout', partition: 0 }]);
  const logs = new LogDirectory();
  const file = agentFile(logs, broker.bootstrapServers);
  const write = (name: string, text: string) => logs.append(name, `2026-01-31T10:00:00Z stdout F ${text}\n`);
  const values: string[] = [];
  async function runUntil(last: string): Promise<void> {
    const started = Promise.withResolvers<(reason: 'SIGTERM') => void>();
    const ended = runTool(['flume-ng', 'agent', '-n', 'a', '-f', file], { onStart: started.resolve });
    await vi
      .waitUntil(
        async () => {
          values.push(...(await consumer.poll(100)).map(({ value }) => String(value)));
          return values.includes(last);
        },
        { timeout: 60_000, interval: 1 },
      )
      .finally(async () => (await started.promise)('SIGTERM'));
    await ended;
  }
  write('debug.log', 'order 0');
  write('app.log', 'health');
  write('app.log', 'order 1');
  await runUntil('order 1');
  write('app.log', 'order 2');
  logs.rename('app.log', 'app.log.1');
  write('app.log', 'order 3');
  await runUntil('order 3');
  expect(values).toEqual(['order 1', 'order 2', 'order 3']);
});
