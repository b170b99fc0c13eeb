/** A kts consumer and a Java consumer share a group. Either can lead, and together they read each record once. */
import { spawn } from 'node:child_process';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { type Client, type Consumer, connect } from '../../../src/entry/client.ts';
import { type Home, kts, makeHome, type RunningNode, startNode, TARGET } from './support/node.ts';
import { javaArguments, KAFKA_JARS } from './support/tools.ts';

let home: Home;
let node: RunningNode;
let client: Client;
const ends: (() => Promise<void>)[] = [];

beforeAll(async () => {
  if (KAFKA_JARS === undefined) return;
  home = await makeHome(TARGET === 'kts' ? { 'kts.client.metrics': 'true' } : {});
  node = await startNode(home);
  client = connect({ bootstrapServers: home.bootstrap });
});

afterEach(async () => {
  for (const end of ends.splice(0)) await end();
});

afterAll(async () => {
  await client?.close();
  await node?.stop();
  home?.remove();
});

const CLASS = 'org.apache.kafka.clients.consumer';

/** Java's console consumer; its lines are the values. */
function javaMember(group: string, topic: string, assignor: string) {
  const properties = [
    `partition.assignment.strategy=${CLASS}.${assignor}`,
    'auto.offset.reset=earliest',
    'heartbeat.interval.ms=300',
    'session.timeout.ms=6000',
  ];
  const words = ['--bootstrap-server', home.bootstrap, '--topic', topic, '--group', group];
  for (const property of properties) words.push('--command-property', property);
  const child = spawn('java', javaArguments('console-consumer', words), { stdio: ['ignore', 'pipe', 'ignore'] });
  let output = '';
  child.stdout.on('data', (bytes: Buffer) => {
    output += bytes.toString();
  });
  const gone = new Promise<void>((resolve) => child.once('close', () => resolve()));
  const stop = () => {
    child.kill('SIGTERM');
    return gone;
  };
  ends.push(stop);
  // A chunk of output can end in the middle of a line.
  return { values: () => output.split('\n').slice(0, -1), stop };
}

function ownMember(group: string, topic: string, assignor: string): Consumer {
  const consumer = client.consumer({
    groupId: group,
    assignors: [assignor],
    offsetReset: 'earliest',
    heartbeatIntervalMs: 300,
    sessionTimeoutMs: 6_000,
  });
  consumer.subscribe([topic]);
  ends.push(() => consumer.close());
  return consumer;
}

/** Apache Kafka needs a plugin for it. */
it.skipIf(KAFKA_JARS === undefined || TARGET === 'kafka')('a Java member pushes its metrics to the node', async () => {
  const ask = (...words: string[]) => kts(['client-metrics', ...words, '--bootstrap-server', home.bootstrap]);
  await client.createTopics([{ name: 'told', partitions: 4 }]);
  await ask('--alter', 'all', '--metrics', 'org.apache.kafka.consumer.coordinator.', '--interval', '500');
  const { stop } = javaMember('told', 'told', 'RangeAssignor');
  const deadline = Date.now() + 60_000;
  const owned = /^consumer\.coordinator\.assigned\.partitions .* 4$/m;
  let told = '';
  while (!owned.test(told) && Date.now() < deadline) told = (await ask('--clients', 'console-consumer')).stdout;
  expect(told).toMatch(owned);
  expect(told).toContain('group_id=told');
  await stop();
  const last = async () => (await ask('--clients')).stdout;
  await expect.poll(last, { timeout: 30_000, message: 'its last words' }).toMatch(/^console-consumer .* ago, ended/m);
});

describe.skipIf(KAFKA_JARS === undefined)('a group of both', () => {
  it.each([
    ['range', 'RangeAssignor'],
    ['roundrobin', 'RoundRobinAssignor'],
    ['sticky', 'StickyAssignor'],
    ['cooperative-sticky', 'CooperativeStickyAssignor'],
  ])('shares by %s, led by either', async (own, java) => {
    for (const first of ['own', 'java']) {
      const topic = `${own}-${first}`;
      await client.createTopics([{ name: topic, partitions: 4 }]);
      const producer = client.producer();
      const seen: string[] = [];
      const poll = async (consumer: Consumer, until: () => boolean) => {
        const deadline = Date.now() + 60_000;
        while (!until() && Date.now() < deadline) {
          seen.push(...(await consumer.poll(200)).map(({ value }) => `${value}`));
        }
        expect(until(), `${topic}: ${consumer.assignment.length} partitions, ${seen.length} records`).toBe(true);
      };
      const write = (count: number, name: string) =>
        producer.sendAll(
          topic,
          Array.from({ length: count }, (_, i) => ({ partition: i % 4, value: `${name}${i}` })),
        );

      let foreign = first === 'java' ? javaMember(topic, topic, java) : undefined;
      if (foreign !== undefined) {
        await write(4, 'warm');
        const deadline = Date.now() + 60_000;
        while (foreign.values().length < 4 && Date.now() < deadline)
          await new Promise((resolve) => setTimeout(resolve, 100));
      }
      const consumer = ownMember(topic, topic, own);
      if (foreign === undefined) {
        await poll(consumer, () => consumer.assignment.length === 4);
        foreign = javaMember(topic, topic, java);
      }
      const other = foreign;
      await poll(consumer, () => consumer.assignment.length === 2);
      // The second round of Java's cooperative rebalance may still be in progress. The records arrive after it.
      await write(400, 'r');
      await poll(consumer, () => seen.length + other.values().length >= (first === 'java' ? 404 : 400));
      const all = [...seen, ...other.values()].filter((value) => value.startsWith('r'));
      expect(new Set(all).size).toBe(400);
      expect(all.length, 'each once').toBe(400);
      expect(Math.min(seen.length, other.values().length)).toBeGreaterThan(150);
      await other.stop();
      await poll(consumer, () => consumer.assignment.length === 4);
      await consumer.close();
    }
  });
});
