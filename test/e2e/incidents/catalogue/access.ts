/** Incidents in which clients cannot reach a broker, write, join a group or commit. */
import { kafkajsConsumer, kafkajsProducer, keepsFailing } from '../clients.ts';
import { nextPort, type Scene } from '../scene.ts';
import type { Incident } from '../trial.ts';

async function writesFail(scene: Scene, error: RegExp, value = 'order'): Promise<() => boolean> {
  const producer = await kafkajsProducer(scene, { retry: { retries: 0 } });
  return keepsFailing(scene, error, () => producer.send({ topic: scene.name, messages: [{ value }] }));
}

/** Restarts broker 2, which has the topic, with another advertised address. */
async function advertise(scene: Scene, address: string): Promise<void> {
  await scene.topic([[2]]);
  await scene.restart(2, { 'advertised.listeners': `PLAINTEXT://${address}` });
}

export const ACCESS: readonly Incident[] = [
  {
    name: 'offsets-replication',
    source: 'https://github.com/spreedly/kaffe/issues/43',
    finding: { cause: 'internal-topic-missing', config: 'offsets.topic.replication.factor' },
    brokers: [{ 'offsets.topic.replication.factor': '3' }],
    async stage(scene) {
      await scene.topic();
      await scene.send(5);
      const seen = await kafkajsConsumer(scene);
      return () => seen.records === 0 && /coordinator/i.test(seen.errors);
    },
  },
  {
    name: 'transaction-replication',
    source: 'https://github.com/Apicurio/apicurio-registry/issues/1147',
    finding: { cause: 'internal-topic-missing', config: 'transaction.state.log.replication.factor' },
    brokers: [{ 'transaction.state.log.replication.factor': '3' }],
    async stage(scene) {
      await scene.topic();
      const producer = await kafkajsProducer(scene, { transactionalId: scene.name, retry: { retries: 1 } });
      return keepsFailing(scene, /coordinator/i, () => producer.transaction());
    },
  },
  {
    name: 'same-address',
    source: 'https://github.com/strimzi/strimzi-kafka-operator/issues/3720',
    finding: { cause: 'address-shared', brokers: [1, 2] },
    brokers: [{}, {}],
    async stage(scene) {
      await advertise(scene, scene.cluster.node(1).brokerAddress);
      return writesFail(scene, /not the leader/);
    },
  },
  {
    name: 'wrong-address',
    source: 'https://github.com/helm/charts/pull/12921',
    finding: { cause: 'broker-unreachable', broker: 2, likeliest: 'address-wrong' },
    brokers: [{}, {}],
    async stage(scene) {
      await advertise(scene, `127.0.0.1:${await nextPort()}`);
      return writesFail(scene, /ECONNREFUSED/);
    },
  },
  {
    name: 'coordinator-lost',
    source: 'https://github.com/confluentinc/librdkafka/issues/2136',
    finding: {
      cause: 'broker-down',
      symptoms: [{ symptom: 'offline', partitions: [{ topic: '__consumer_offsets' }] }],
    },
    // The offsets topic still has only one replica after the broker has returned.
    causes: 2,
    brokers: Array(3).fill({ 'offsets.topic.replication.factor': '1' }),
    async stage(scene) {
      await scene.topic([[1, 2, 3]]);
      await scene.commit(0);
      await scene.cluster.node((await scene.client.admin.describeGroup(scene.name)).coordinator).stop();
      await scene.send(5);
      const seen = await kafkajsConsumer(scene);
      return () => seen.records === 0 && /coordinator/i.test(seen.errors);
    },
  },
  {
    name: 'oversized-records',
    source: 'https://github.com/confluentinc/confluent-kafka-python/issues/860',
    finding: { cause: 'requests-rejected', repairs: [{ action: 'fit-record-size' }] },
    async stage(scene) {
      await scene.topic(1, { 'max.message.bytes': '50000' });
      return writesFail(scene, /larger than the max/, 'x'.repeat(60_000));
    },
  },
];
