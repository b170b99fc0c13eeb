/**
 * All services agree on their state topics: retention never deletes state unnoticed, and a read returns everything that
 * was committed before it began, or fails.
 */

import { afterAll, afterEach, describe, expect, it, onTestFinished } from 'vitest';
import { preparePositionTopic } from '../../src/addons/collector/tail/position-topic.ts';
import { OffsetTopic } from '../../src/addons/connect/tasks/offsets/offset-topic.ts';
import { SourceOffsets } from '../../src/addons/connect/tasks/offsets/source-offsets.ts';
import type { TaskHost } from '../../src/addons/connect/tasks/task.ts';
import { prepareInternalTopic } from '../../src/addons/connect/worker/state/internal-topics.ts';
import type { Flow } from '../../src/addons/mirror/mirror-maker/flow.ts';
import { positionRecord } from '../../src/addons/mirror/mirror-maker/records.ts';
import { readPositions } from '../../src/addons/mirror/mirror-maker/takeover.ts';
import { createStateTopic, stateTopicOf } from '../../src/addons/mirror/state/state-topic.ts';
import { prepareTopic } from '../../src/addons/registry/store/topic.ts';
import { readCommitted, stateEnds } from '../../src/admin/state-topic/read.ts';
import { SILENT_LOGGER } from '../../src/base/logger.ts';
import { Admin } from '../../src/client/admin/admin.ts';
import { describeConfigs, ResourceType } from '../../src/client/admin/configs.ts';
import { ClusterClient } from '../../src/client/cluster/cluster-client.ts';
import { readUserZnodes, USER_ZNODES_TOPIC, writeUserZnodes } from '../../src/commands/zk-cli/user-znodes.ts';
import { startBroker } from '../../src/entry/broker.ts';
import { createAdmin, describeMirror, startMirror } from '../../src/entry/client.ts';
import { startCluster } from '../../src/entry/testing.ts';
import { nodeRuntime as runtime } from '../../src/runtime/node/node-runtime.ts';
import { startChangeApi } from '../addons/dashboard/server/changes/support.ts';
import { runTool } from '../support/run-tool.ts';

const cluster = await startCluster({ brokers: 3, timeoutMs: 60_000 });
const { bootstrapServers } = cluster;
const clients: ClusterClient[] = [];
afterEach(async () => {
  for (const one of clients.splice(0)) one.close();
  await cluster.reset();
});
afterAll(() => cluster.stop());

function client(apiTimeoutMs = 60_000): ClusterClient {
  const opened = new ClusterClient({ runtime, settings: { bootstrapServers, apiTimeoutMs } });
  clients.push(opened);
  return opened;
}

type Warn = (message: string) => void;

async function openSourceOffsets(warn: Warn): Promise<void> {
  const worker = { 'bootstrap.servers': bootstrapServers, 'offset.storage.partitions': '1' };
  // The clients warn about a stopped broker through the same logger.
  const logger = { ...SILENT_LOGGER, warn: (line: string) => line.startsWith('kts client') || warn(line) };
  const host = { runtime, env: {}, worker, logger, offsets: { topic: 'other' } };
  const offsets = new SourceOffsets(host as unknown as TaskHost, 'c', { 'offsets.storage.topic': 'offsets' });
  await offsets.open().finally(() => offsets.close());
}

const MIRROR = stateTopicOf('m');
/** How each service prepares its topic, by topic name. */
const SERVICES: Record<string, (warn: Warn) => Promise<unknown>> = {
  schemas: () => prepareTopic(client(), { topic: 'schemas', replicationFactor: 3 }),
  configs: () => prepareInternalTopic(client(), { kind: 'config', name: 'configs', partitions: 1 }),
  offsets: openSourceOffsets,
  positions: (warn) => preparePositionTopic(client(), 'positions', warn),
  [MIRROR]: (warn) => createStateTopic(client(), 'm', undefined, warn),
  [USER_ZNODES_TOPIC]: (warn) => writeUserZnodes(new Admin(client()), [['/a', null]], warn),
};
const NAMES = Object.keys(SERVICES);
/** Like the programs that they replace, these services reject an unsafe topic. */
const STRICT = ['schemas', 'configs'];

/** Returns the error or warning of each service, or `ok`. */
function prepareAll(): Promise<string[]> {
  const outcomes = Object.values(SERVICES).map(async (prepare) => {
    const lines: string[] = [];
    await prepare((line) => lines.push(`warning: ${line}`)).catch((error) => lines.push(`error: ${error.message}`));
    return lines.join('\n') || 'ok';
  });
  return Promise.all(outcomes);
}

function existing(policy: string): Promise<void> {
  const configs = { 'cleanup.policy': policy };
  return cluster.createTopics(
    Object.fromEntries(NAMES.map((name) => [name, { partitions: name === MIRROR ? 2 : 1, configs }])),
  );
}

const fail = (api: string, error: string, more = {}) => cluster.addFault({ api, error, ...more });
const failFirstCreation = (error: string) =>
  Promise.all(NAMES.map((topic) => fail('CreateTopics', error, { topic, times: 1 })));
const DENIED = 'TOPIC_AUTHORIZATION_FAILED';
const ALL_OK = NAMES.map(() => 'ok');

describe('preparing', () => {
  it.each<[string, number, () => Promise<unknown>]>([
    ['one broker is down', 3, () => cluster.stopBroker(3)],
    [
      'one broker is down and cannot get replicas',
      2,
      () => cluster.stopBroker(3).then(() => failFirstCreation('INVALID_REPLICATION_FACTOR')),
    ],
    ["a policy allows only the brokers' defaults", 3, () => failFirstCreation('POLICY_VIOLATION')],
  ])('creates a compacted topic if %s, with %i replicas', async (_, replicas, arrange) => {
    await arrange();
    expect(await prepareAll()).toEqual(ALL_OK);
    const admin = client();
    const factors = async () =>
      (await admin.refresh(NAMES)).topics.map(({ partitions }) => partitions[0]?.replicaNodes.length);
    await expect.poll(factors, { timeout: 30_000 }).toEqual(NAMES.map(() => replicas));
    const configs = await describeConfigs(
      admin,
      NAMES.map((name) => ({ type: ResourceType.topic, name })),
    );
    const policies = configs.map(({ entries }) => entries.find(({ name }) => name === 'cleanup.policy')?.value);
    expect(policies).toEqual(NAMES.map(() => 'compact'));
  });

  it('lets two instances create the topic at the same time', async () => {
    expect(await Promise.all([prepareAll(), prepareAll()])).toEqual([ALL_OK, ALL_OK]);
  });

  it.each(['delete', 'compact,delete'])('reports an existing topic with cleanup.policy=%s', async (policy) => {
    await existing(policy);
    const lines = NAMES.map(
      (name) => `${STRICT.includes(name) ? 'error' : 'warning'}: the topic ${name} has cleanup.policy=${policy},`,
    );
    expect(await prepareAll()).toEqual(lines.map((line) => expect.stringContaining(line)));
  });

  it('uses an existing topic if CreateTopics and DescribeConfigs are denied', async () => {
    await existing('compact');
    await fail('CreateTopics', DENIED, { optional: true });
    await fail('DescribeConfigs', DENIED);
    expect(await prepareAll()).toEqual(ALL_OK);
  });

  it('names a topic that it may not create, and does not auto-create it', async () => {
    await fail('CreateTopics', DENIED);
    expect(await prepareAll()).toEqual(
      NAMES.map((name) => expect.stringContaining(`error: cannot create the topic ${name}: `)),
    );
    expect((await client().refresh(NAMES)).topics.flatMap(({ partitions }) => partitions)).toEqual([]);
  });
});

describe('reading', () => {
  // All readers accept these records, and only the shell's topic has a fixed name.
  const topic = USER_ZNODES_TOPIC;
  const record = (partition: number) => positionRecord('a', { topic: 'orders', partition }, 1);
  const flow = { offsets: { name: topic }, sourceAlias: 'a' } as Flow;
  /** Each returns the number of keys. */
  const READERS: ((reader: ClusterClient) => Promise<number>)[] = [
    async (reader) => (await readUserZnodes(new Admin(reader))).size,
    async (reader) => (await new OffsetTopic(topic, reader).read('MirrorSourceConnector')).length,
    async (reader) => (await readPositions(reader, flow)).size,
  ];
  const readAll = (timeoutMs?: number) =>
    Promise.all(READERS.map((read) => read(client(timeoutMs)).catch(() => 'failed')));

  it('never stops at an open transaction, and skips an aborted one', async () => {
    await cluster.createTopics({ [topic]: { records: [record(0)] } });
    await cluster.produce(topic, [record(1)], { transaction: 'open', transactionalId: 'crashed' });
    await cluster.produce(topic, [record(2)]);
    const patient = client();
    const waiting = Array.fromAsync(readCommitted(patient, topic, await stateEnds(patient, topic)));
    expect(await readAll(300)).toEqual(['failed', 'failed', 'failed']);
    await cluster.timeOutTransaction('crashed');
    expect((await waiting).flat().map(({ offset }) => offset)).toEqual([0, 2]);
    expect(await readAll()).toEqual([2, 2, 2]);
  });

  it.each<[string, () => Promise<unknown>]>([
    ['has no leader', async () => cluster.stopBroker(await cluster.leaderOf(topic))],
    ['loses its leader during the read', () => fail('Fetch', 'NOT_LEADER_OR_FOLLOWER', { optional: true })],
  ])('fails if the partition %s', async (_, arrange) => {
    await cluster.createTopics({ [topic]: { replicationFactor: 1, records: [record(0)] } });
    await arrange();
    expect(await readAll(300)).toEqual(['failed', 'failed', 'failed']);
  });
});

// The dashboard creates no state topic, and reads only those of mirrors.
it("checks and reads a mirror's state alike through every entry point", async () => {
  await using broker = await startBroker();
  const api = await startChangeApi(broker.bootstrapServers);
  onTestFinished(api.close);
  await api.kts(['topics', '--create', MIRROR, '--partitions', '2']);
  const from = new Admin(client());
  await using to = createAdmin({ 'bootstrap.servers': broker.bootstrapServers });
  const args = [
    '--name',
    'm',
    '--bootstrap-server',
    bootstrapServers,
    '--to-bootstrap-server',
    broker.bootstrapServers,
  ];
  const warning = expect.stringContaining(`the topic ${MIRROR} has cleanup.policy=delete`);
  const lines: string[] = [];
  await (await startMirror(from, to, { name: 'm', log: (line) => lines.push(line) })).stop();
  expect(lines).toContainEqual(warning);
  const phase = async () => (await describeMirror(from, to, { name: 'm' })).phase;
  await expect.poll(phase).toBe('stopped');

  const started = Promise.withResolvers<(reason: 'SIGTERM') => void>();
  const ended = runTool(['mirror', 'run', ...args], { onStart: started.resolve });
  try {
    await expect.poll(phase).toBe('running');
    expect((await runTool(['mirror', 'status', ...args])).stdout).toContain('running');
    await expect.poll(() => api.get('mirrors')).toMatchObject({ mirrors: [{ name: 'm', phase: 'running' }] });
  } finally {
    (await started.promise)('SIGTERM');
  }
  expect((await ended).stderr).toEqual(warning);
});
