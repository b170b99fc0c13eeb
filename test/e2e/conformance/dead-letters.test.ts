/** Share groups write rejected records to their dead-letter topic (KIP-1191), in the same form as Apache Kafka. */
import { describe, expect, it } from 'vitest';
import { alterConfigs, ResourceType } from '../../../src/client/admin/configs.ts';
import { createTopics } from '../../../src/client/admin/topics.ts';
import { ClusterClient } from '../../../src/client/cluster/cluster-client.ts';
import { Consumer } from '../../../src/client/consumer/consumer.ts';
import { Producer } from '../../../src/client/producer/producer.ts';
import { ShareConsumer } from '../../../src/client/share-consumer/share-consumer.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import { makeHome, startNode, TARGET } from './support/node.ts';

const SET = 0;
const GROUP = {
  'share.auto.offset.reset': 'earliest',
  'share.delivery.count.limit': '2',
  'errors.deadletterqueue.topic.name': 'dlq.orders',
  'errors.deadletterqueue.copy.record.enable': 'true',
};

async function deadLetters(cluster: ClusterClient): Promise<string[]> {
  const producer = new Producer(cluster, { lingerMs: 0 });
  await createTopics(cluster, [{ name: 'orders', partitions: 1 }]);
  for (let i = 0; i < 4; i++) await producer.send({ topic: 'orders', key: `key ${i}`, value: `order ${i}` });
  const resource = { type: ResourceType.group, name: 'shop' };
  await alterConfigs(
    cluster,
    Object.entries(GROUP).map(([name, value]) => ({ resource, name, operation: SET, value })),
  );
  const member = new ShareConsumer(cluster, { groupId: 'shop', acknowledgement: 'explicit' });
  member.subscribe(['orders']);
  let finished = 0;
  while (finished < 4) {
    for (const record of await member.poll(1000)) {
      const type = record.offset === 1 ? 'reject' : record.offset === 2 ? 'release' : 'accept';
      member.acknowledge(record, type);
      if (type !== 'release' || record.deliveryCount === 2) finished++;
    }
  }
  await member.close();
  const reader = new Consumer(cluster, { offsetReset: 'earliest' });
  reader.assign([{ topic: 'dlq.orders', partition: 0 }]);
  const letters: string[] = [];
  while (letters.length < 2) {
    for (const { key, value, headers } of await reader.poll(500)) {
      const named = headers.map((header) => `${header.key}=${header.value}`);
      letters.push([String(key), String(value), ...named].join(' '));
    }
  }
  await reader.close();
  await producer.close();
  return letters.sort();
}

describe('a share group with a dead-letter topic', () => {
  it('writes dead letters that identify the record and the cause', async () => {
    const home = await makeHome({ 'errors.deadletterqueue.auto.create.topics.enable': 'true' }, TARGET, 'static');
    const node = await startNode(home);
    const cluster = new ClusterClient({ runtime: nodeRuntime, settings: { bootstrapServers: home.bootstrap } });
    try {
      const of = (offset: number) => `__dlq.errors.topic=orders __dlq.errors.partition=0 __dlq.errors.offset=${offset}`;
      const rest = (count: number) => `__dlq.errors.group=shop __dlq.errors.delivery.count=${count}`;
      expect(await deadLetters(cluster)).toEqual([
        `key 1 order 1 ${of(1)} ${rest(1)} __dlq.errors.message=Offset rejected by client.`,
        `key 2 order 2 ${of(2)} ${rest(2)} __dlq.errors.message=Offset delivery count exceeded the threshold.`,
      ]);
    } finally {
      cluster.close();
      await node.stop();
      home.remove();
    }
  });
});
