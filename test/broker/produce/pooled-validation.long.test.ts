/** Produce with a pool whose tasks end when the test says so. */
import { expect, it, onTestFinished, vi } from 'vitest';
import { validateBatches } from '../../../src/broker/produce/validate-batches.ts';
import { ApiKey } from '../../../src/protocol/apis.ts';
import { codecAt } from '../../../src/protocol/batch/batch.ts';
import { buildBatch } from '../../../src/protocol/batch/batch-builder.ts';
import { CODEC } from '../../../src/protocol/compression/compression.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import type { PoolTask } from '../../../src/runtime/runtime.ts';
import { BrokerHarness, configRecord, records, turn } from '../harness.ts';

const TOPIC_RESOURCE = 2;
const VALUES = Array.from({ length: 200 }, (_, index) => `value ${index}`);

const large = (options: Parameters<typeof records>[0] = {}) =>
  records({ compression: CODEC.zstd, ...options }, ...VALUES);

async function start(configs: Record<string, string> = {}, properties: Record<string, string> = {}) {
  const tasks = new Set<PoolTask<never, unknown>>();
  const pool = {
    minTaskMs: 0.02,
    start(task: PoolTask<never, unknown>) {
      tasks.add(task);
      return () => tasks.delete(task);
    },
    close() {},
  };
  const broker = await BrokerHarness.start({ properties, openPool: async () => pool as never });
  onTestFinished(() => broker.remove());
  broker.withTopics({ orders: { configs } });
  const produce = (batch: Buffer, { acks = 1, name = 'orders', transactionalId = null as string | null } = {}) => {
    const topicData = [{ name, partitionData: [{ index: 0, records: batch }] }];
    const asked = broker.ask(ApiKey.Produce, 9, { acks, timeoutMs: 1000, transactionalId, topicData });
    const result = async () => {
      await turn();
      broker.time.advance(0);
      return (await asked.answer).responses[0].partitionResponses[0];
    };
    return { ...asked, result };
  };
  const finish = (index = 0, hasOutput = true) => {
    const task = [...tasks][index] as PoolTask<never, unknown>;
    tasks.delete(task);
    const parts = task.parts.map((part) => Buffer.from(part));
    task.done(hasOutput ? structuredClone(validateBatches(task.input, parts)) : null, 1);
  };
  return { broker, pool, log: broker.partition('orders').log, tasks, produce, finish };
}

it('keeps small batches on the event loop', async () => {
  const { log, produce } = await start();
  await produce(records({ compression: CODEC.lz4 }, 'a')).result();
  await produce(large({ compression: CODEC.none })).result();
  expect(log.logEndOffset).toBe(201);
});

it('uses no thread with kts.compression.threads=0', async () => {
  const { produce } = await start({}, { 'kts.compression.threads': '0' });
  expect(await produce(large()).result()).toMatchObject({ errorCode: 0 });
});

it('appends in the order of arrival when tasks end out of order or fail', async () => {
  const { log, produce, finish } = await start();
  const producer = { producerId: 7, producerEpoch: 0 };
  const sent = [
    produce(large({ ...producer, baseSequence: 0 })),
    produce(records({ ...producer, baseSequence: 200 }, 'small')),
    produce(large({ ...producer, baseSequence: 201 })),
  ];
  finish(1);
  expect(log.logEndOffset).toBe(0);
  finish(0, false);
  const results = await Promise.all(sent.map(({ result }) => result()));
  expect(results.map(({ baseOffset }) => baseOffset)).toEqual([0, 200, 201]);
});

it('keeps later requests behind one that waits for the transaction coordinator', async () => {
  const { broker, log, produce, finish } = await start();
  const verified = Promise.withResolvers<() => number>();
  broker.transactions = { verifyOrAdd: () => verified.promise };
  const batch = large({ producerId: 7, producerEpoch: 0, baseSequence: 0, isTransactional: true });
  const sent = [produce(batch, { transactionalId: 't' }), produce(records({}, 'later'))];
  finish();
  await turn();
  broker.time.advance(0);
  expect(log.logEndOffset).toBe(0);
  verified.resolve(() => ErrorCode.NONE);
  const results = await Promise.all(sent.map(({ result }) => result()));
  expect(results.map(({ baseOffset }) => baseOffset)).toEqual([0, 200]);
});

it.each([
  ['a missing key', { 'cleanup.policy': 'compact' }, large(), ErrorCode.INVALID_RECORD],
  [
    'an old timestamp',
    { 'message.timestamp.before.max.ms': '1' },
    large({ timestamp: 5 }),
    ErrorCode.INVALID_TIMESTAMP,
  ],
  ['a wrong checksum', {}, large().fill(1, 70, 74), ErrorCode.CORRUPT_MESSAGE],
  [
    'a decompression bomb',
    {},
    buildBatch([{ value: Buffer.alloc(33 << 20) }], { compression: CODEC.zstd }),
    ErrorCode.MESSAGE_TOO_LARGE,
  ],
])('rejects %s as the event loop does', async (_name, configs, batch, errorCode) => {
  const { produce, finish } = await start(configs);
  const [pooled, inline] = [produce(batch), produce(batch)];
  finish();
  finish(0, false);
  expect(await pooled.result()).toMatchObject({ errorCode });
  expect(await pooled.result()).toEqual(await inline.result());
});

it("recompresses with the topic's codec", async () => {
  const { broker, log, produce, finish } = await start({ 'compression.type': 'gzip' });
  // The first batch shows that the node has a topic with its own codec.
  await produce(records({}, 'first')).result();
  const sent = produce(large({ compression: CODEC.none }));
  finish();
  await sent.result();
  expect(codecAt(log.read(1, 1 << 20, { maxOffset: 201, minOneBatch: true }).toBuffer(), 0)).toBe(CODEC.gzip);
  expect(broker.partition('orders').metrics.produceConversions).toBe(201);
});

it('does not keep a rebuilt batch that is far larger than the request, and rebuilds it for the append', async () => {
  const { log, tasks, produce, finish } = await start({ 'compression.type': 'uncompressed' });
  const batch = records({ compression: CODEC.zstd }, ...VALUES.map(() => 'x'.repeat(1000)));
  const sent = produce(batch);
  const [task] = tasks;
  expect(validateBatches(task?.input ?? [], [batch])[0]?.recompressed?.length).toBeUndefined();
  finish();
  expect(await sent.result()).toMatchObject({ errorCode: ErrorCode.NONE });
  expect(log.sizeInBytes).toBeGreaterThan(200_000);
});

it('does not copy a batch above max.message.bytes to a thread', async () => {
  const { tasks, produce } = await start({ 'max.message.bytes': '100' });
  const sent = produce(large());
  expect(tasks.size).toBe(0);
  expect(await sent.result()).toMatchObject({ errorCode: ErrorCode.MESSAGE_TOO_LARGE });
});

it("discards a result if the topic's configuration has changed", async () => {
  const { broker, produce, finish } = await start();
  const sent = produce(large());
  broker.apply(configRecord(TOPIC_RESOURCE, 'orders', 'cleanup.policy', 'compact'));
  finish();
  expect(await sent.result()).toMatchObject({ errorCode: ErrorCode.INVALID_RECORD });
});

it('lets few acks=0 requests wait, and appends one per turn when the connection closes', async () => {
  const { log, tasks, produce } = await start();
  const [first] = Array.from({ length: 10 }, () => produce(large(), { acks: 0 }));
  expect([log.logEndOffset, tasks.size]).toEqual([400, 8]);
  first?.closeConnection();
  expect([log.logEndOffset, tasks.size]).toEqual([600, 7]);
  await expect.poll(() => tasks.size, { interval: 1 }).toBe(0);
  expect(log.logEndOffset).toBe(2000);
});

const expanding = (compression: number) => buildBatch([{ value: Buffer.alloc(300_000) }], { compression });

it.each(['gzip', 'lz4', 'zstd'] as const)('leaves a small %s batch with large records to a thread', async (codec) => {
  const { pool, log, tasks, produce, finish } = await start();
  pool.minTaskMs = 1;
  const sent = [produce(large({ compression: CODEC[codec] })), produce(expanding(CODEC[codec]))];
  expect([log.logEndOffset, tasks.size]).toEqual([200, 1]);
  finish();
  expect(await sent[1]?.result()).toMatchObject({ errorCode: ErrorCode.NONE, baseOffset: 200 });
});

it('lets such a batch wait for a thread that is starting, but not an ordinary one', async () => {
  const { pool, log, tasks, produce } = await start();
  const { start: startTask } = pool;
  pool.start = (task) => (task.isLong ? startTask(task) : (null as never));
  produce(large());
  produce(expanding(CODEC.zstd));
  expect([log.logEndOffset, tasks.size]).toEqual([200, 1]);
});

it('does not take such a batch back from its thread when many acks=0 requests wait', async () => {
  const { log, tasks, produce } = await start();
  for (let count = 0; count < 10; count++) produce(expanding(CODEC.zstd), { acks: 0 });
  expect([log.logEndOffset, tasks.size]).toEqual([0, 10]);
});

it('looks up the partition of an uncompressed batch only for its append', async () => {
  const { broker, produce } = await start();
  const get = vi.spyOn(broker.services.replicas, 'get');
  await produce(large({ compression: CODEC.none })).result();
  expect(get).toHaveBeenCalledOnce();
});

it('gives the batches of a wide request to the pool in several tasks', async () => {
  const { broker, log, tasks, finish } = await start();
  const partitionData = Array.from({ length: 130 }, () => ({ index: 0, records: large() }));
  partitionData[129]?.records.fill(1, 70, 74);
  const topicData = [{ name: 'orders', partitionData }];
  const { answer } = broker.ask(ApiKey.Produce, 9, { acks: 1, timeoutMs: 1000, topicData });
  for (const size of [128, 2]) {
    expect([...tasks].map(({ parts }) => parts.length)).toEqual([size]);
    finish();
  }
  expect((await answer).responses[0].partitionResponses[129].errorCode).toBe(ErrorCode.CORRUPT_MESSAGE);
  expect(log.logEndOffset).toBe(129 * VALUES.length);
});
