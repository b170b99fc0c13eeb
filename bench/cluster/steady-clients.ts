/** A keyed producer that sends at a steady rate with acks=all to three replicas, and a consumer group that times it. */
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '../../src/entry/client.ts';
import { range, sum } from '../harness/offsets.ts';
import { cpuSeconds } from '../harness/programs.ts';
import type { ClusterBench } from './loads.ts';

const RECORD_BYTES = 1_000;
const CREATE_TIMEOUT_MS = 300_000;

/** Other loads would leave their topics behind, so a steady load gets a cluster of its own. */
export const OWN_CLUSTER = { runs: 1, configure: async () => {} };

/** A new topic with a producer, and a consumer that notes each record's time from send to receive. */
export async function openTopic({ cluster, topicName }: ClusterBench, partitions: number) {
  const topic = topicName();
  await cluster.probe.createTopics([{ name: topic, partitions, replicas: 3 }]);
  await cluster.probe.until(
    `${topic} is fully replicated`,
    (all) => all.length === partitions && all.every(({ isr, leader }) => leader > 0 && isr.length === 3),
    [topic],
    CREATE_TIMEOUT_MS,
  );
  const client = connect({ bootstrapServers: cluster.bootstrap() });
  const producer = client.producer({ lingerMs: 1 });
  const consumer = client.consumer({ groupId: topic, offsetReset: 'earliest' });
  consumer.subscribe([topic]);
  const latencies: number[] = [];
  const consuming = (async () => {
    for await (const { value } of consumer) latencies.push(performance.now() - (value as Buffer).readDoubleBE(0));
  })();
  let keys = 0;
  const send = (partition?: number): Promise<unknown> => {
    const value = Buffer.alloc(RECORD_BYTES);
    value.writeDoubleBE(performance.now());
    return producer.send({ topic, partition, key: `k${keys++}`, value });
  };
  /** Returns the latencies of the records. */
  const receive = async (sent: readonly Promise<unknown>[]): Promise<number[]> => {
    await Promise.all(sent);
    while (latencies.length < sent.length) await Promise.race([sleep(10), consuming]);
    return latencies.splice(0);
  };
  // The first write to a partition creates its files.
  await receive(range(partitions).map(send));
  return {
    sendSteadily: async (perSecond: number, durationMs: number): Promise<number[]> => {
      const sent: Promise<unknown>[] = [];
      for (const startMs = performance.now(); performance.now() - startMs < durationMs; await sleep(1)) {
        while (sent.length < ((performance.now() - startMs) * perSecond) / 1000) sent.push(send());
      }
      return receive(sent);
    },
    close: () => client.close(),
  };
}

/** Returns the result of `work`, and the cores that the three nodes have used meanwhile. */
export async function withCores<T>({ cluster }: ClusterBench, work: () => Promise<T>): Promise<[T, number]> {
  const cpu = () => sum(cluster.nodes.map(({ pid }) => cpuSeconds(pid)));
  const [cpuBefore, startMs] = [cpu(), performance.now()];
  const result = await work();
  return [result, (cpu() - cpuBefore) / ((performance.now() - startMs) / 1000)];
}
