/** A share group on three real nodes, each of which is killed in turn. */
import process from 'node:process';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { alterConfigs, ResourceType } from '../../../src/client/admin/configs.ts';
import { ClusterClient } from '../../../src/client/cluster/cluster-client.ts';
import { Producer } from '../../../src/client/producer/producer.ts';
import { ShareConsumer } from '../../../src/client/share-consumer/share-consumer.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import { KTS_SOURCE } from '../../support/kts-source.ts';
import { TestCluster } from './support/nodes.ts';

const SET = 0;
const PARTITIONS = 6;
const ROUND = 600;

let cluster: TestCluster;
const clients: ClusterClient[] = [];

beforeAll(async () => {
  process.env['KTS_SOURCE'] = KTS_SOURCE;
  cluster = await TestCluster.start({
    nodes: [1, 2, 3].map((id) => ({ id, engine: 'kts' as const })),
    properties: {
      'min.insync.replicas': '2',
      'share.coordinator.state.topic.num.partitions': String(PARTITIONS),
      'share.coordinator.state.topic.replication.factor': '3',
      'share.coordinator.state.topic.min.isr': '2',
      'group.share.record.lock.duration.ms': '15000',
    },
  });
}, 60_000);

afterAll(async () => {
  for (const client of clients) client.close();
  await cluster?.close();
});

function connect(): ClusterClient {
  const client = new ClusterClient({
    runtime: nodeRuntime,
    settings: { bootstrapServers: cluster.bootstrap().join(',') },
  });
  clients.push(client);
  return client;
}

/** Consumes until stopped, and counts the deliveries of each value. */
async function read(seen: Map<string, number>, isOver: () => boolean): Promise<void> {
  const member = new ShareConsumer(connect(), { groupId: 'shared' });
  member.subscribe(['shared']);
  while (!isOver()) {
    for (const { value } of await member.poll(200)) seen.set(String(value), (seen.get(String(value)) ?? 0) + 1);
  }
  await member.close();
}

it('delivers every record while one broker after the other is killed', { timeout: 120_000 }, async () => {
  const { probe } = cluster;
  await probe.createTopics([{ name: 'shared', partitions: PARTITIONS, replicas: 3 }]);
  const client = connect();
  const resource = { type: ResourceType.group, name: 'shared' };
  await alterConfigs(client, [{ resource, name: 'share.auto.offset.reset', operation: SET, value: 'earliest' }]);
  const producer = new Producer(client, { lingerMs: 5 });
  let sent = 0;
  const produce = () => {
    const values = Array.from({ length: ROUND }, () => sent++);
    return Promise.all(
      values.map((value) => producer.send({ topic: 'shared', partition: value % PARTITIONS, value: String(value) })),
    );
  };
  const seen = new Map<string, number>();
  let isOver = false;
  const members = [read(seen, () => isOver), read(seen, () => isOver)];
  const untilSeen = () => expect.poll(() => seen.size, { timeout: 60_000 }).toBe(sent);
  await produce();
  await untilSeen();
  for (const node of [...cluster.nodes]) {
    const producing = produce();
    await node.kill();
    await producing;
    await untilSeen();
    node.start();
    await node.untilReady();
    await probe.untilHealthy(3);
  }
  isOver = true;
  await Promise.all(members);
  await producer.close();
});
