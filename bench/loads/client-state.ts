/** How many producers, groups and transactional ids a broker holds in 512 MiB, before it rejects more or runs out of memory. */
import { randomUUID } from 'node:crypto';
import { buildBatch } from '../../src/protocol/batch/batch-builder.ts';
import { decodeResponseFrame, encodeRequestFrame } from '../../src/protocol/frames.ts';
import { FIND_COORDINATOR, INIT_PRODUCER_ID, OFFSET_COMMIT, PRODUCE } from '../../test/e2e/cluster/support/apis.ts';
import type { Broker } from '../harness/broker.ts';
import { peakMegabytes, sleep, within } from '../harness/programs.ts';
import type { Row } from '../harness/rows.ts';
import type { Session } from '../harness/session.ts';
import { type Api, WireConnection } from '../harness/wire.ts';

const MIB = 2 ** 20;
/** The JVM takes the rest of the 512 MiB. */
const JAVA_OPTIONS = '-Xms320m -Xmx320m -XX:+ExitOnOutOfMemoryError';
/** Kafka's default would take 128 MiB of that heap. This is the share of kts. */
const KAFKA_PROPERTIES = { 'log.cleaner.dedupe.buffer.size': 52 * MIB };
const TOPIC = 'events';
const PARTITIONS = Array.from({ length: 24 }, (_, index) => index);
const CONNECTIONS = 32;
/** A JVM that is short of memory collects garbage for a long time before it gives up. */
const STALL_MS = 30_000;
/** A default client id identifies no owner, so the load may fill the whole pool of kts. */
const HEADER = { correlationId: 1, clientId: 'rdkafka' };

interface StateLoad {
  readonly key: string;
  readonly title: string;
  /** Sends request number `index`, and returns the number of entries that it has created. */
  readonly create: (connection: WireConnection, index: number) => Promise<number>;
}

function call<In, Out>(connection: WireConnection, { request, response, version }: Api<In, Out>, body: NoInfer<In>) {
  const frame = encodeRequestFrame(request, version, HEADER, body);
  return connection.exchange(frame, (bytes) => decodeResponseFrame(response, version, bytes).body);
}

async function createProducers(connection: WireConnection, request: number): Promise<number> {
  const partitionData = PARTITIONS.map((index) => {
    const producer = { producerId: request * PARTITIONS.length + index, producerEpoch: 0, baseSequence: 0 };
    return { index, records: buildBatch([{ value: null, timestamp: Date.now() }], producer) };
  });
  const topicData = [{ name: TOPIC, partitionData }];
  const { responses } = await call(connection, PRODUCE, {
    transactionalId: null,
    acks: -1,
    timeoutMs: STALL_MS,
    topicData,
  });
  return responses[0]?.partitionResponses.filter(({ errorCode }) => errorCode === 0).length ?? 0;
}

async function createGroup(connection: WireConnection, request: number): Promise<number> {
  const partitions = PARTITIONS.map((partitionIndex) => {
    return { partitionIndex, committedOffset: 1_000_003 * partitionIndex + request, committedMetadata: null };
  });
  const body = { groupId: `report-${randomUUID()}`, memberId: '', topics: [{ name: TOPIC, partitions }] };
  return Number((await call(connection, OFFSET_COMMIT, body)).topics[0]?.partitions[0]?.errorCode === 0);
}

async function createTransactionalId(connection: WireConnection, request: number): Promise<number> {
  const transactionalId = `orders-sink-${request % 8}-${Math.floor(request / 8)}`;
  return Number(
    (await call(connection, INIT_PRODUCER_ID, { transactionalId, transactionTimeoutMs: 60_000 })).errorCode === 0,
  );
}

const LOADS: readonly StateLoad[] = [
  { key: 'state-producers', title: 'producers with one batch', create: createProducers },
  { key: 'state-groups', title: 'empty groups with 24 offsets', create: createGroup },
  { key: 'state-transactions', title: 'transactional ids', create: createTransactionalId },
];

/** Waits until the coordinators have loaded their topics. */
async function prepare(broker: Broker, { create }: StateLoad): Promise<void> {
  await broker.createTopic(TOPIC, PARTITIONS.length);
  const connection = await WireConnection.connect(broker.port);
  for (const keyType of [0, 1]) {
    while ((await call(connection, FIND_COORDINATOR, { key: 'any', keyType })).errorCode !== 0) await sleep(100);
  }
  for (let index = 0; index < 1000; index++) while ((await create(connection, index)) === 0) await sleep(100);
  connection.close();
}

/** Continues until nothing has been created for a while, because Kafka also rejects requests while it fetches producer ids. */
async function fill(broker: Broker, { create }: StateLoad): Promise<{ count: number; megabytes: number }> {
  let next = 1000;
  let count = 0;
  let megabytes = 0;
  let createdMs = performance.now();
  const run = async (): Promise<void> => {
    const connection = await WireConnection.connect(broker.port);
    while (performance.now() - createdMs < STALL_MS) {
      const created = await within(STALL_MS, 'a request', create(connection, next++)).catch(() => null);
      if (created === null) break;
      count += created;
      if (created > 0) createdMs = performance.now();
      else await sleep(100);
    }
    connection.close();
  };
  const sampler = setInterval(() => {
    if (broker.isRunning) megabytes = peakMegabytes(broker.pid) || megabytes;
  }, 200);
  await Promise.all(Array.from({ length: CONNECTIONS }, run)).finally(() => clearInterval(sampler));
  return { count, megabytes };
}

export async function clientState(session: Session): Promise<void> {
  for (const load of LOADS) {
    const { key, title } = load;
    const measure = async (broker: Broker): Promise<void> => {
      broker.addProperties(broker.name === 'kafka' ? KAFKA_PROPERTIES : { 'kts.memory.bytes': 512 * MIB });
      await broker.start({ _JAVA_OPTIONS: JAVA_OPTIONS });
      await prepare(broker, load);
      const { count, megabytes } = await fill(broker, load);
      await broker.kill();
      session.record(broker.name, { [key]: count, [`${key}-memory`]: megabytes });
    };
    await session.eachEngine(title, (engine) => session.withBroker(engine, measure));
    const rows: Row[] = [
      { key, title: `${title} in 512 MiB`, better: 'more', ratio: 'times', must: { ratio: 1 }, aim: { ratio: 10 } },
      {
        key: `${key}-memory`,
        title: `peak memory for those, MB`,
        better: 'less',
        ratio: 'times',
        must: { value: 512 },
      },
    ];
    session.report(rows);
  }
}
