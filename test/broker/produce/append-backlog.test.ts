/** Wide Produce requests on a broker whose event-loop turns end when the test says so. */
import { expect, it, onTestFinished, vi } from 'vitest';
import { AppendBacklog } from '../../../src/broker/produce/append-backlog.ts';
import { MIN_WIDE_COST } from '../../../src/broker/produce/wide-request.ts';
import { writeTxnMarkers } from '../../../src/broker/transactions/txn-markers.ts';
import { handlerTable } from '../../../src/network/server/handler.ts';
import { RequestServer } from '../../../src/network/server/request-server.ts';
import { MAX_WAITING_REQUESTS } from '../../../src/network/server/server-connection.ts';
import { ApiKey } from '../../../src/protocol/apis.ts';
import { CODEC } from '../../../src/protocol/compression/compression.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { encodeRequestFrame } from '../../../src/protocol/frames.ts';
import { metadataRequest } from '../../../src/protocol/messages/metadata.ts';
import { produceRequest } from '../../../src/protocol/messages/produce.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import { Home } from '../../server/node-harness.ts';
import { MemorySockets } from '../../support/memory-sockets.ts';
import { BrokerHarness, partitionChange, records, removeTopic, topicId, topicRecords, turn } from '../harness.ts';

const ALL = [0, 1, 2];
const LZ4_BATCH = records({ compression: CODEC.lz4 }, 'a');

function request(partitions: number[], acks = 1, batch = records({}, 'a')) {
  const partitionData = partitions.map((index) => ({ index, records: batch }));
  return { acks, timeoutMs: 1000, topicData: [{ name: 'wide', partitionData }] };
}

/** Each append takes a millisecond, and so fills a slice. The validation thread never finishes a task. */
async function start(replicas = [1], minWideCost = ALL.length) {
  const pool = { minTaskMs: 0, start: () => () => {}, close() {} };
  const broker = await BrokerHarness.start({ openPool: async () => pool as never, minWideCost });
  onTestFinished(() => broker.remove());
  broker.withTopics({ wide: { partitions: ALL.length, replicas }, other: {} });
  const due: (() => void)[] = [];
  broker.time.soon = (run) => void due.push(run);
  for (const partition of ALL.map((index) => broker.partition('wide', index))) {
    const append = partition.append.bind(partition);
    partition.append = (...args) => {
      broker.time.sleep(1);
      return append(...args);
    };
  }
  const endTurn = () => {
    for (const run of due.splice(0)) run();
    return turn();
  };
  const produce = (partitions: number[], acks = 1) => {
    const { answer } = broker.ask(ApiKey.Produce, 9, request(partitions, acks));
    return async (field: string) => {
      while (due.length > 0) await endTurn();
      return (await answer).responses[0].partitionResponses.map((one: Record<string, number>) => one[field]);
    };
  };
  return { broker, endTurn, produce, ends: () => ALL.map((index) => broker.partition('wide', index).log.logEndOffset) };
}

it('slices the first writes to a few partitions, and later writes only to many', async () => {
  const { broker, produce } = await start([1], MIN_WIDE_COST);
  broker.withTopics({ many: { partitions: MIN_WIDE_COST } });
  const waits = async (length: number) => {
    const body = request(Array.from({ length }, (_, index) => index));
    const before = broker.partition('many').log.logEndOffset;
    broker.ask(ApiKey.Produce, 9, { ...body, topicData: [{ ...body.topicData[0], name: 'many' }] });
    broker.partition('many').writePending();
    const hasWaited = broker.partition('many').log.logEndOffset === before;
    await produce([0])('errorCode');
    return hasWaited;
  };
  const results = [];
  for (const partitions of [8, 8, MIN_WIDE_COST, MIN_WIDE_COST, MIN_WIDE_COST - 1])
    results.push(await waits(partitions));
  expect(results).toEqual([true, false, true, true, false]);
});

it('serves a narrow request between slices, after the earlier batches of its partition', async () => {
  const { endTurn, produce, ends } = await start();
  const wide = produce([...ALL, 7]);
  await endTurn();
  expect(ends()).toEqual([1, 0, 0]);
  const narrow = produce([2]);
  expect(ends()).toEqual([1, 0, 2]);
  expect(await wide('baseOffset')).toEqual([0, 0, 0, -1]);
  expect(await narrow('baseOffset')).toEqual([1]);
});

it('writes the batches that wait for a partition together', async () => {
  const { broker, produce } = await start();
  await produce(ALL)('errorCode');
  const writePending = vi.spyOn(broker.partition('wide'), 'writePending');
  produce(ALL);
  expect(await produce(ALL.toReversed())('baseOffset')).toEqual([2, 2, 2]);
  expect(writePending).toHaveBeenCalledOnce();
});

it('does not acknowledge a batch whose partition had another leader before the last slice', async () => {
  const { broker, endTurn, produce } = await start([1, 2]);
  const wide = produce(ALL, -1);
  await endTurn();
  broker.apply(partitionChange(topicId(0), 0, { leader: 2 }));
  for (const index of ALL) broker.apply(partitionChange(topicId(0), index, { leader: 1, isr: [1] }));
  expect(await wide('errorCode')).toEqual([ErrorCode.NOT_LEADER_OR_FOLLOWER, 0, 0]);
});

it('does not append to a topic that was recreated meanwhile', async () => {
  const { broker, produce, ends } = await start();
  const wide = produce(ALL);
  broker.apply(removeTopic(topicId(0)));
  broker.apply(...topicRecords('wide', { id: topicId(1), partitions: ALL.length }));
  expect(await wide('errorCode')).not.toContain(ErrorCode.NONE);
  expect(ends()).toEqual([0, 0, 0]);
});

it('appends at once while the backlog is full', async () => {
  const { broker, produce, ends } = await start();
  broker.services.backlog.add(broker.partition('wide'), { bytes: 64 << 20, append: () => null, written() {} });
  produce(ALL);
  expect(ends()).toEqual([1, 1, 1]);
  expect(broker.services.backlog.acceptsBatches).toBe(true);
});

it.each([
  ['one transaction', [ALL]],
  ['many transactions', [[0], [1], [2]]],
])('appends the markers of %s in slices', async (_name, indexes) => {
  const { broker, endTurn, ends } = await start();
  const transactions = indexes.map((some) => some.map((partition) => ({ topic: 'wide', partition })));
  const marker = { producerId: 7, producerEpoch: 1, coordinatorEpoch: 0, isCommit: true, transactionVersion: 2 };
  const writing = writeTxnMarkers(
    broker.services,
    transactions.map((partitions) => ({ ...marker, partitions })),
  );
  expect(ends()).toEqual([1, 0, 0]);
  for (const _ of ALL) await endTurn();
  expect(await writing).toEqual(transactions.map((some) => some.map((one) => ({ ...one, errorCode: 0 }))));
});

const HEADER = { correlationId: 1, clientId: 'p' };
const UNACKNOWLEDGED = encodeRequestFrame(produceRequest, 9, HEADER, request(ALL, 0));
const COMPRESSED = encodeRequestFrame(produceRequest, 9, HEADER, request(ALL, 0, LZ4_BATCH));
const METADATA = encodeRequestFrame(metadataRequest, 1, HEADER, { topics: [] });

it.each([
  ['one request', [UNACKNOWLEDGED]],
  ['a request after a Metadata request', [UNACKNOWLEDGED, METADATA, UNACKNOWLEDGED]],
  ['compressed requests around a Metadata request', [COMPRESSED, METADATA, COMPRESSED]],
  ['more requests than may wait', Array(MAX_WAITING_REQUESTS + 9).fill(UNACKNOWLEDGED)],
])('loses nothing when an acks=0 client sends %s and closes', async (_name, frames) => {
  const { broker, produce } = await start();
  const sockets = new MemorySockets();
  const server = new RequestServer({
    runtime: { clock: broker.time, timers: broker.time, sockets },
    logger: broker.logger,
    socketRequestMaxBytes: 1_000_000,
    features: () => ({ supported: [], finalizedEpoch: 0, finalized: [] }),
    onBug: (failure) => expect.fail(failure.message),
  });
  await server.listen({ name: 'PLAINTEXT', host: '', port: 9092, table: handlerTable([...broker.table.values()]) });
  const link = sockets.dial(9092);
  link.send(Buffer.concat(frames));
  await turn();
  link.server.destroy();
  await turn();
  const sent = frames.filter((frame) => frame !== METADATA).length;
  expect(await produce(ALL)('baseOffset')).toEqual([sent, sent, sent]);
});

it('appends the waiting batches of a closed connection before the node stops', async () => {
  const home = new Home();
  onTestFinished(() => home.remove());
  const node = await home.start();
  // The first writes to this many partitions make a request wide.
  const partitions = Array.from({ length: 8 }, (_, index) => index);
  await node.createTopic('wide', {}, partitions.length);
  const { add } = AppendBacklog.prototype;
  const added = Promise.withResolvers<void>();
  // No slice runs, as if the backlog took longer than the shutdown.
  const adding = vi.spyOn(AppendBacklog.prototype, 'add').mockImplementation(function (this: AppendBacklog, ...args) {
    const soon = vi.spyOn(nodeRuntime.timers, 'soon').mockImplementation(() => {});
    add.apply(this, args);
    soon.mockRestore();
    added.resolve();
  });
  onTestFinished(() => adding.mockRestore());
  const connection = await node.connect();
  connection.sendBytes(encodeRequestFrame(produceRequest, 9, HEADER, request(partitions, 0)));
  await added.promise;
  connection.close();
  await node.stop();
  const restarted = await home.start();
  expect(await restarted.read('wide', 2)).toEqual({ errorCode: 0, values: ['a'] });
});
