/** The kts consumer in consumer-protocol groups (KIP-848), against Apache Kafka and kts. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createTopics } from '../../../src/client/admin/topics.ts';
import { ClusterClient } from '../../../src/client/cluster/cluster-client.ts';
import { Consumer } from '../../../src/client/consumer/consumer.ts';
import { Producer } from '../../../src/client/producer/producer.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import { makeHome, startNode } from './support/node.ts';
import { KAFKA_JARS } from './support/tools.ts';

const QUICK = { 'group.consumer.min.heartbeat.interval.ms': '500', 'group.consumer.heartbeat.interval.ms': '500' };

describe.each(KAFKA_JARS === undefined ? (['kts'] as const) : (['kts', 'kafka'] as const))(
  'groups whose partitions a broker of %s assigns',
  (software) => {
    let home: Awaited<ReturnType<typeof makeHome>>;
    let node: Awaited<ReturnType<typeof startNode>>;
    let cluster: ClusterClient;
    let producer: Producer;

    beforeAll(async () => {
      home = await makeHome(QUICK, software, 'static');
      node = await startNode(home, software);
      cluster = new ClusterClient({ runtime: nodeRuntime, settings: { bootstrapServers: home.bootstrap } });
      producer = new Producer(cluster, { lingerMs: 0 });
    });

    afterAll(async () => {
      await producer?.close();
      cluster?.close();
      await node?.stop();
      home?.remove();
    });

    function member(groupId: string, topic: string): Consumer {
      const consumer = new Consumer(cluster, { groupId, groupProtocol: 'consumer', offsetReset: 'earliest' });
      consumer.subscribe([topic]);
      return consumer;
    }

    it('hands partitions over to a second member and back, and reads each record once', async () => {
      await createTopics(cluster, [{ name: 'shared', partitions: 4 }]);
      const values: string[] = [];
      const send = async (from: number, to: number) => {
        for (let i = from; i < to; i++) await producer.send({ topic: 'shared', partition: i % 4, value: `${i}` });
      };
      const read = async (consumers: readonly Consumer[], isOver: () => boolean) => {
        while (!isOver()) {
          for (const consumer of consumers) for (const { value } of await consumer.poll(50)) values.push(String(value));
        }
      };
      const first = member('handover', 'shared');
      await send(0, 100);
      await read([first], () => values.length >= 100);
      const second = member('handover', 'shared');
      await read([first, second], () => first.assignment.length === 2 && second.assignment.length === 2);
      await send(100, 200);
      await read([first, second], () => values.length >= 200);
      // Records count as consumed with the next poll.
      expect(await first.poll(0)).toEqual([]);
      await first.close();
      await read([second], () => second.assignment.length === 4);
      await send(200, 300);
      await read([second], () => values.length >= 300);
      await second.close();
      expect(values.map(Number).sort((a, b) => a - b)).toEqual(Array.from({ length: 300 }, (_, i) => i));
    });
  },
);
