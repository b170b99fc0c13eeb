/**
 * A Kafka Streams word count with group.protocol=streams is scaled from one instance to three and back under load.
 * Every word must get each count once, in order.
 */
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { connect } from '../../../src/entry/client.ts';
import {
  streamsGroupDescribeRequest,
  streamsGroupDescribeResponse,
} from '../../../src/protocol/messages/streams-group-describe.ts';
import { RawConnection } from '../../support/raw-connection.ts';
import { Application, classPathOf } from './support/application.ts';
import { type Home, kts, makeHome, type RunningNode, startNode, TARGET } from './support/node.ts';
import { RawProducer } from './support/raw-producer.ts';

const CLASS_PATH = classPathOf('streams');
const GROUP = 'word-count';
const TIMEOUT_MS = 120_000;
const WORDS = 20;
/** The number of lines processed between two changes. */
const STEP = 60;
const PROPERTIES = {
  'transaction.state.log.num.partitions': '3',
  'group.streams.initial.rebalance.delay.ms': '0',
  'group.streams.min.heartbeat.interval.ms': '500',
  'group.streams.heartbeat.interval.ms': '500',
  // Kafka needs a plugin for that.
  ...(TARGET === 'kts' ? { 'kts.streams.topology.descriptions': 'true' } : {}),
};

const lineOf = (n: number) => `w${n % WORDS} w${(n * 7) % WORDS}`;

describe.skipIf(CLASS_PATH === undefined)('Kafka Streams in a streams group', () => {
  const state = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-streams-'));
  let home: Home;
  let node: RunningNode;
  const instances: Application[] = [];

  beforeAll(async () => {
    home = await makeHome(PROPERTIES);
    node = await startNode(home);
    await using client = connect({ bootstrapServers: home.bootstrap, logger: null });
    await client.createTopics([
      { name: 'lines', partitions: 1 },
      { name: 'counts', partitions: 2 },
    ]);
  });

  afterAll(async () => {
    for (const instance of instances) await instance.kill();
    await node?.kill();
    home?.remove();
    fs.rmSync(state, { recursive: true, force: true });
  });

  const start = () => {
    const args = [home.bootstrap, path.join(state, String(instances.length)), 'streams'];
    instances.push(new Application(CLASS_PATH as string, 'WordCount', args));
  };

  async function until(what: string, condition: () => Promise<boolean>): Promise<void> {
    const deadline = Date.now() + TIMEOUT_MS;
    while (!(await condition())) {
      const output = () => instances.map((instance) => instance.output.slice(-1500)).join('\n');
      if (Date.now() > deadline) throw new Error(`waited in vain for ${what}: ${output()}`);
      await sleep(100);
    }
  }

  async function lines(): Promise<number> {
    await using client = connect({ bootstrapServers: home.bootstrap, logger: null });
    const offsets = await client.admin.groupOffsets(GROUP).catch(() => null);
    return offsets?.get('lines-0')?.offset ?? 0;
  }

  /** Whether `among` members have tasks and have reached their target assignment. */
  async function isShared(among: number): Promise<boolean> {
    const connection = await RawConnection.open(home.bootstrap);
    const request = { groupIds: [GROUP], includeAuthorizedOperations: false };
    const response = await connection.send(streamsGroupDescribeRequest, streamsGroupDescribeResponse, 1, request);
    connection.close();
    const group = response.groups[0];
    const working = group?.members.filter(({ assignment }) => assignment.activeTasks.length > 0).length;
    return group?.groupState === 'Stable' && group.members.length === among && working === among;
  }

  it('counts every word exactly while it is scaled', { timeout: 4 * TIMEOUT_MS }, async () => {
    const producer = new RawProducer({
      ...{ bootstrap: home.bootstrap, topic: 'lines', pauseMs: 20 },
      batchSize: () => 3,
      value: (record) => Buffer.from(lineOf(record)),
    });
    const producing = producer.run();
    producing.catch(() => {});
    start();
    for (const change of [() => [start(), start()], () => instances.splice(1).map((one) => one.kill('SIGTERM'))]) {
      await until('progress', async () => (await lines()) >= STEP);
      await Promise.all(change());
      await until(`${instances.length} instances with tasks`, () => isShared(instances.length));
      const sofar = await lines();
      await until('progress after a change', async () => (await lines()) >= sofar + STEP);
    }
    producer.stop();
    await producing;
    await until('all lines', async () => (await lines()) >= producer.acknowledged);
    const read = [
      '--topic',
      'counts',
      '--from-beginning',
      '--isolation-level',
      'read_committed',
      '--timeout-ms',
      '5000',
    ];
    const how = ['--bootstrap-server', home.bootstrap, '--formatter-property', 'print.key=true'];
    let printed: string[] = [];
    // The offsets of the last transaction can be visible before its records.
    await until('all counts', async () => {
      printed = (await kts(['console-consumer', ...how, ...read])).stdout.trim().split('\n');
      return printed.length >= 2 * producer.acknowledged;
    });
    const counts = new Map<string, number[]>();
    for (const [word = '', count] of printed.map((line) => line.split('\t')))
      counts.set(word, [...(counts.get(word) ?? []), Number(count)]);
    const expected = new Map<string, number>();
    for (let n = 0; n < producer.acknowledged; n++)
      for (const word of lineOf(n).split(' ')) expected.set(word, (expected.get(word) ?? 0) + 1);
    expect(new Map([...counts].map(([word, each]) => [word, each.length]))).toEqual(expected);
    for (const [word, each] of counts) expect(each, word).toEqual(each.map((_, at) => at + 1));
  });

  it.skipIf(TARGET === 'kafka')('reports its topology', async () => {
    const how = ['--bootstrap-server', home.bootstrap, '--group', GROUP];
    const { stdout } = await kts(['streams-groups', '--describe', '--topology', ...how]);
    expect(stdout).toContain('(topic: counts)');
  });
});
