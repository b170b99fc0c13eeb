/**
 * Transactional produce: partitions are first verified or added at the coordinator, with Kafka's errors for each
 * version.
 */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type {
  TransactionPartitions,
  TransactionSupport,
} from '../../../src/broker/transactions/transaction-verifier.ts';
import { COORDINATOR_ORIGIN } from '../../../src/protocol/batch/append-origin.ts';
import { encodeEndTxnMarker } from '../../../src/protocol/batch/control-batch.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { BrokerHarness, records, topicId, topicRecords, turn } from '../harness.ts';

const PRODUCER = { producerId: 4000, producerEpoch: 2 };
const VERIFYING = 11;
const ADDING = 12;

let broker: BrokerHarness;
let asked: [TransactionPartitions, TransactionSupport][];
/** The coordinator's successive error codes. The last one repeats. */
let codes: number[];
/** The coordinator responds when this resolves. */
let late: Promise<void>;

beforeEach(async () => {
  broker = await BrokerHarness.start();
  broker.withTopics({ t: { partitions: 2 }, u: {} });
  asked = [];
  codes = [ErrorCode.NONE];
  late = Promise.resolve();
  broker.transactions = {
    verifyOrAdd: async (...question) => {
      asked.push(question);
      await late;
      const code = (codes.length > 1 ? codes.shift() : codes[0]) as number;
      return () => code;
    },
  };
});

afterEach(() => broker.remove());

const batch = (baseSequence: number, ...values: string[]) =>
  records({ ...PRODUCER, baseSequence, isTransactional: true }, ...values);

function ask(batches: Readonly<Record<number, Buffer>>, version = VERIFYING) {
  const partitionData = Object.entries(batches).map(([index, bytes]) => ({ index: Number(index), records: bytes }));
  const request = { transactionalId: 'tx', acks: -1, timeoutMs: 1000, topicData: [{ name: 't', partitionData }] };
  return broker.ask(0, version, request);
}

async function produce(batches: Readonly<Record<number, Buffer>>, version?: number) {
  const { responses } = await ask(batches, version).answer;
  return responses[0].partitionResponses as { errorCode: number; errorMessage: string | null; baseOffset: number }[];
}

const codesOf = async (...args: Parameters<typeof produce>) => (await produce(...args)).map((each) => each.errorCode);

describe('a transactional batch', () => {
  it('is verified once per transaction and partition before the append', async () => {
    expect(await codesOf({ 0: batch(0, 'a'), 1: batch(0, 'b') })).toEqual([0, 0]);
    expect(await codesOf({ 0: batch(1, 'c') })).toEqual([0]);
    const marker = { ...PRODUCER, coordinatorEpoch: 0, isCommit: true, timestampMs: 1 };
    broker.partition('t').append(encodeEndTxnMarker(marker), true, COORDINATOR_ORIGIN);
    expect(await codesOf({ 0: batch(2, 'd') })).toEqual([0]);
    const partitions = asked.map(([transaction]) => [...(transaction.partitions.get('t') ?? [])]);
    expect(partitions).toEqual([[0, 1], [0]]);
    expect(asked[0]).toMatchObject([
      { transactionalId: 'tx', ...PRODUCER },
      { addsPartitions: false, knowsAbortable: true },
    ]);
  });

  it('is added to the transaction by the broker from version 12', async () => {
    expect(await codesOf({ 0: batch(0, 'a') }, ADDING)).toEqual([0]);
    expect(asked[0]?.[1]).toEqual({ addsPartitions: true, knowsAbortable: true });
  });

  it('skips verification when it is disabled, unless the broker must add the partition', async () => {
    broker.remove();
    const transactions = broker.transactions;
    broker = await BrokerHarness.start({ properties: { 'transaction.partition.verification.enable': 'false' } });
    broker.transactions = transactions;
    broker.withTopics({ t: { partitions: 2 } });
    expect(await codesOf({ 0: batch(0, 'a') })).toEqual([0]);
    expect(asked).toEqual([]);
    expect(await codesOf({ 1: batch(0, 'a') }, ADDING)).toEqual([0]);
    expect(asked).toHaveLength(1);
  });

  it('blocks its connection until it is appended', async () => {
    const { promise, resolve } = Promise.withResolvers<void>();
    late = promise;
    const first = ask({ 0: batch(0, 'a') });
    await turn();
    expect(first.isHeld()).toBe(true);
    resolve();
    await first.answer;
    expect(first.isHeld()).toBe(false);
    const second = ask({ 0: batch(1, 'b') });
    expect(second.isHeld()).toBe(false);
    expect((await second.answer).responses[0].partitionResponses[0].baseOffset).toBe(1);
  });

  it('does not affect the rest of the request when it is rejected', async () => {
    await produce({ 1: batch(0, 'a') });
    codes = [ErrorCode.INVALID_TXN_STATE];
    expect(await codesOf({ 0: batch(0, 'b'), 1: batch(1, 'c') })).toEqual([ErrorCode.INVALID_TXN_STATE, 0]);
    expect(broker.partition('t').log.logEndOffset).toBe(0);
  });

  it('is retriable if the broker learns of its topic during verification', async () => {
    const { promise, resolve } = Promise.withResolvers<void>();
    late = promise;
    const id = topicId(9);
    const partitionData = [{ index: 0, records: batch(0, 'a') }];
    const topicData = [topicId(0), id].map((each) => ({ topicId: each, partitionData }));
    const asking = broker.ask(0, 13, { transactionalId: 'tx', acks: -1, timeoutMs: 1000, topicData });
    await turn();
    broker.apply(...topicRecords('new', { id }));
    resolve();
    const { responses } = await asking.answer;
    const found = responses.map((topic: typeof responses) => topic.partitionResponses[0].errorCode);
    expect(found).toEqual([ErrorCode.NONE, ErrorCode.UNKNOWN_TOPIC_ID]);
  });

  it('from a fenced producer is rejected without verification', async () => {
    await produce({ 0: records({ ...PRODUCER, producerEpoch: 3, baseSequence: 0, isTransactional: true }, 'a') });
    expect(await codesOf({ 0: batch(0, 'b') })).toEqual([ErrorCode.INVALID_PRODUCER_EPOCH]);
    expect(asked).toHaveLength(1);
  });

  it('is rejected if the request has two producer ids', async () => {
    const other = records({ producerId: 1, producerEpoch: 0, baseSequence: 0, isTransactional: true }, 'a');
    expect(await codesOf({ 0: batch(0, 'a'), 1: other })).toEqual([49, 49]);
  });

  it('is rejected without a transactional id, while plain batches with one are appended', async () => {
    const topicData = [{ name: 't', partitionData: [{ index: 0, records: batch(0, 'a') }] }];
    const { responses } = await broker.ask(0, ADDING, { acks: -1, timeoutMs: 1000, topicData }).answer;
    expect(responses[0].partitionResponses[0].errorCode).toBe(ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
    expect(await codesOf({ 0: records({}, 'a') })).toEqual([0]);
    expect(asked).toEqual([]);
  });
});

describe('coordinator errors', () => {
  const undecided = [
    ErrorCode.NETWORK_EXCEPTION,
    ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
    ErrorCode.COORDINATOR_NOT_AVAILABLE,
    ErrorCode.NOT_COORDINATOR,
  ];

  it.each(undecided)('%i maps to an error that clients of all versions retry', async (code) => {
    codes = [code];
    for (const version of [VERIFYING, ADDING]) {
      const [answer] = await produce({ 0: batch(0, 'a') }, version);
      expect(answer).toMatchObject({
        errorCode: ErrorCode.NOT_ENOUGH_REPLICAS,
        errorMessage: expect.stringMatching(/^Unable to verify the partition .* Underlying error: [A-Z_]+$/),
      });
    }
  });

  it.each([
    ErrorCode.INVALID_PRODUCER_EPOCH,
    ErrorCode.INVALID_PRODUCER_ID_MAPPING,
    ErrorCode.INVALID_TXN_STATE,
    ErrorCode.TRANSACTION_ABORTABLE,
  ])('%i is passed through', async (code) => {
    codes = [code];
    expect(await codesOf({ 0: batch(0, 'a') })).toEqual([code]);
  });

  it('a concurrent transaction is harmless if its marker arrives while the next batch waits', async () => {
    await produce({ 0: batch(0, 'a') }, ADDING);
    codes = [ErrorCode.CONCURRENT_TRANSACTIONS, ErrorCode.NONE];
    const next = { ...PRODUCER, producerEpoch: PRODUCER.producerEpoch + 1, baseSequence: 0, isTransactional: true };
    const { answer } = ask({ 0: records(next, 'b') }, ADDING);
    await turn();
    const marker = { ...next, coordinatorEpoch: 0, isCommit: true, timestampMs: 1 };
    broker.partition('t').append(encodeEndTxnMarker(marker), true, { ...COORDINATOR_ORIGIN, transactionVersion: 2 });
    broker.time.advance(20);
    expect((await answer).responses[0].partitionResponses[0]).toMatchObject({ errorCode: 0, baseOffset: 2 });
  });

  it('a concurrent transaction is retried for a short time', async () => {
    codes = [ErrorCode.CONCURRENT_TRANSACTIONS, ErrorCode.CONCURRENT_TRANSACTIONS, ErrorCode.NONE];
    const { answer } = ask({ 0: batch(0, 'a') }, ADDING);
    for (let i = 0; i < 2; i++) {
      await turn();
      broker.time.advance(20);
    }
    expect((await answer).responses[0].partitionResponses[0].errorCode).toBe(0);
    expect(asked).toHaveLength(3);
    codes = [ErrorCode.CONCURRENT_TRANSACTIONS];
    expect(await codesOf({ 1: batch(0, 'a') })).toEqual([ErrorCode.NOT_ENOUGH_REPLICAS]);
    const late = ask({ 1: batch(0, 'a') }, ADDING);
    for (let i = 0; i < 6; i++) {
      await turn();
      broker.time.advance(20);
    }
    expect((await late.answer).responses[0].partitionResponses[0].errorCode).toBe(ErrorCode.CONCURRENT_TRANSACTIONS);
  });
});
