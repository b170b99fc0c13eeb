/** A cluster that the tests of one file share, and kafkajs clients for it, which are independent of kts's own. */
import { type Consumer, type ConsumerConfig, Kafka, logLevel, Partitioners, type ProducerConfig } from 'kafkajs';
import { afterAll, afterEach, expect } from 'vitest';
import { type ClusterOptions, startCluster } from '../../../../src/entry/testing.ts';

/** Long enough for a heavily loaded machine. */
export const TIMEOUT_MS = 60_000;
/** For a wait that is expected to time out. */
export const BRIEFLY = { timeoutMs: 200 };
const RETRY = { initialRetryTime: 20, maxRetryTime: 200, retries: 100 };

export const eventually = <T>(read: () => T) => expect.poll(() => read(), { timeout: TIMEOUT_MS, interval: 10 });
export const valuesOf = (records: readonly { value: string | null }[]) => records.map(({ value }) => value);

export async function sharedCluster(options: ClusterOptions) {
  const cluster = await startCluster({ timeoutMs: TIMEOUT_MS, ...options });
  const open: { disconnect(): Promise<void> }[] = [];
  afterEach(async () => {
    await cluster.healNetwork();
    await Promise.all(open.splice(0).map((client) => client.disconnect()));
    await cluster.reset();
  });
  afterAll(() => cluster.stop());

  const kafka = (clientId = 'app', more = {}) =>
    new Kafka({ ...cluster.clientSettings().kafkajs, clientId, logLevel: logLevel.NOTHING, retry: RETRY, ...more });

  async function connected<Client extends { connect(): Promise<void>; disconnect(): Promise<void> }>(client: Client) {
    open.push(client);
    await client.connect();
    return client;
  }

  async function producer(config: ProducerConfig = {}, client = kafka()) {
    const own = await connected(client.producer({ createPartitioner: Partitioners.DefaultPartitioner, ...config }));
    const send = (value: string, more: { acks?: number; partition?: number; topic?: string } = {}) =>
      own.send({
        topic: more.topic ?? 'orders',
        acks: more.acks ?? -1,
        messages: [{ value, partition: more.partition ?? 0 }],
      });
    return { own, send };
  }

  /** Resolves once the consumer has joined. */
  async function consumer(clientId = 'app', config: Partial<ConsumerConfig> = {}) {
    const settings = { groupId: 'billing', heartbeatInterval: 50, maxWaitTimeInMs: 50, retry: RETRY, ...config };
    const own: Consumer = await connected(kafka(clientId).consumer(settings));
    const seen = { values: [] as string[], memberIds: [] as string[], own };
    own.on(own.events.GROUP_JOIN, ({ payload }) => seen.memberIds.push(payload.memberId));
    await own.subscribe({ topics: ['orders'], fromBeginning: true });
    await own.run({ eachMessage: async ({ message }) => void seen.values.push(String(message.value)) });
    return seen;
  }

  return { cluster, kafka, producer, consumer, admin: () => connected(kafka('admin').admin()) };
}

/** Settings under which kafkajs reports the first failure. */
export const NO_RETRIES = { retry: { retries: 0 } };
