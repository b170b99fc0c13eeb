/** A collector with another position file continues where its predecessor has stopped, and only there. */
import fs from 'node:fs';
import { expect, it } from 'vitest';
import { startCollector } from '../../../../src/addons/collector/tail/collector.ts';
import type { CollectorOptions } from '../../../../src/addons/collector/tail/options.ts';
import { ClusterClient } from '../../../../src/client/cluster/cluster-client.ts';
import { nodeFollowedFiles } from '../../../../src/runtime/files/followed-files.ts';
import { nodeRuntime as runtime } from '../../../../src/runtime/node/node-runtime.ts';
import { read, useTopics } from '../../../client/support/topics.ts';
import { LogDirectory } from './log-directory.ts';

const filled = useTopics();

async function setUp() {
  const { broker, client, topic } = await filled([]);
  const logs = new LogDirectory();
  const positionTopic = `${topic}-positions`;
  const connect = () => new ClusterClient({ runtime, settings: { bootstrapServers: broker.bootstrapServers } });
  /** Runs a collector with the named position file, and returns the lines that it has sent. */
  const collect = async (
    state: string,
    { host = state, ...more }: Partial<CollectorOptions> & { host?: string } = {},
  ) => {
    const lines: string[] = [];
    const options: CollectorOptions = {
      ...{ files: [logs.at('*.log')], topic, positionTopic, positionFile: logs.at(`${state}/positions.json`) },
      once: true,
      warn: (message) => logs.warnings.push(message),
      route: (line) => {
        lines.push(line.toString());
        return { value: line };
      },
      ...more,
    };
    await startCollector(options, { runtime, files: nodeFollowedFiles, host, connect, producer: {} }).done;
    return lines.join('');
  };
  /** Gives the log the same content in another file, as on another machine. */
  const replace = (content: string) => {
    logs.append('new', content);
    logs.rename('new', 'app.log');
  };
  logs.append('app.log', 'a\n');
  return { client, topic, positionTopic, logs, collect, replace };
}

it('sends each line once while position files and host names alternate', async () => {
  const { logs, collect } = await setUp();
  const sent = [await collect('first')];
  for (const [line, state] of Object.entries({ b: 'second', c: 'first', d: 'third', e: 'second' })) {
    logs.append('app.log', `${line}\n`);
    sent.push(await collect(state), await collect(state));
  }
  expect([sent.join(), logs.warnings]).toEqual(['a,b,,c,,d,,e,', []]);
});

it.each([false, true])('reads what was rotated between two containers, with skipToEnd %s', async (skipToEnd) => {
  const { logs, collect } = await setUp();
  await collect('first', { skipToEnd });
  logs.append('app.log', 'b\n');
  logs.rename('app.log', 'app.log.2');
  logs.append('app.log.1', 'c\n');
  logs.append('app.log', 'd\n');
  expect(await collect('second', { skipToEnd })).toBe('bcd');
  expect(await collect('third', { skipToEnd })).toBe('');
});

it('recognizes a compressed file by the host name', async () => {
  const { logs, collect } = await setUp();
  await collect('first');
  logs.append('app.log', 'b\n');
  logs.append('next', 'c\n');
  logs.rename('app.log', 'app.log.1');
  logs.compress('app.log.1');
  logs.rename('next', 'app.log');
  expect(await collect('second', { host: 'first' })).toBe('bc');
});

it("does not take the position of another host's file with the same path and content", async () => {
  const { collect, replace } = await setUp();
  await collect('first');
  replace('a\nb\n');
  expect(await collect('second')).toBe('ab');
});

it('does not take the position of a cloned machine whose file has other lines', async () => {
  const { logs, collect } = await setUp();
  await collect('first');
  fs.writeFileSync(logs.at('app.log'), 'x\ny\n');
  expect(await collect('clone', { host: 'first' })).toBe('xy');
  fs.writeFileSync(logs.at('app.log'), 'a\nb\n');
  expect([await collect('first'), logs.warnings]).toEqual(['b', []]);
});

it('sends a file to another topic from its beginning', async () => {
  const { topic, collect } = await setUp();
  await collect('first');
  expect(await collect('second', { topic: `${topic}-other` })).toBe('a');
});

it('takes a position that names no topic only if its producer has written to the topic', async () => {
  const { client, topic, positionTopic, logs, collect } = await setUp();
  await collect('first');
  const stored = (await read(client, { topic: positionTopic, partition: 0 }, 3)).findLast(({ value }) => value);
  const { version, sequence, run, file } = JSON.parse(String(stored?.value));
  const target = `${topic}-target`;
  await client.producer({ transactionalId: topic }).transaction(async (transaction) => {
    await transaction.send({ topic: target, value: 'a' });
    await transaction.send({
      topic: positionTopic,
      key: 'id/epoch/file',
      value: JSON.stringify({ version, sequence, run, file }),
    });
  });
  await read(client, { topic: positionTopic, partition: 0 }, 4);
  await client.producer().send({ topic: `${topic}-used`, value: 'x' });
  logs.append('app.log', 'b\n');
  expect(await collect('second', { topic: target })).toBe('b');
  expect(await collect('third', { topic: `${topic}-empty` })).toBe('ab');
  await expect(collect('fourth', { topic: `${topic}-used` })).rejects.toThrow('app.log has a position in');
  expect(await collect('fourth', { topic: `${topic}-used`, fromBeginning: true })).toBe('ab');
});
