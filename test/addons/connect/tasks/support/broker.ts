/** One embedded broker for all tests of a file. */
import { afterAll, beforeAll } from 'vitest';
import { boundOf, readRange } from '../../../../../src/addons/mirror/read-range.ts';
import { createTopics } from '../../../../../src/client/admin/topics.ts';
import { ClusterClient } from '../../../../../src/client/cluster/cluster-client.ts';
import { waitForTopics } from '../../../../../src/client/cluster/wait-for-topics.ts';
import type { ConsumerRecord } from '../../../../../src/client/consumer/record.ts';
import { type Broker, startBroker } from '../../../../../src/entry/broker.ts';
import { nodeRuntime } from '../../../../../src/runtime/node/node-runtime.ts';

export function sharedBroker() {
  let broker: Broker;
  let cluster: ClusterClient;
  beforeAll(async () => {
    broker = await startBroker({ properties: { 'group.initial.rebalance.delay.ms': 0 } });
    cluster = new ClusterClient({ runtime: nodeRuntime, settings: { bootstrapServers: broker.bootstrapServers } });
  });
  afterAll(async () => {
    cluster.close();
    await broker.stop();
  });
  const read = async (topic: string, partition = 0): Promise<ConsumerRecord[]> => {
    const place = { topic, partition };
    return (await Array.fromAsync(readRange(cluster, place, 0, await boundOf(cluster, place, 'stable')))).flat();
  };
  return {
    cluster: () => cluster,
    worker: () => ({ 'bootstrap.servers': broker.bootstrapServers }),
    read,
    values: async (topic: string) => (await read(topic)).map(({ value }) => String(value)),
    async create(name: string, partitions = 1, configs: Record<string, string> = {}): Promise<void> {
      await createTopics(cluster, [{ name, partitions, configs }]);
      await waitForTopics(cluster, [name]);
    },
  };
}
