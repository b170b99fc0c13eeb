import { describe, expect, it } from 'vitest';
import {
  type TransactionPartitions,
  type TransactionSupport,
  TransactionVerifier,
  type TransactionVerifierOptions,
} from '../../../src/broker/transactions/transaction-verifier.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { KafkaError } from '../../../src/protocol/kafka-error.ts';
import type {
  AddPartitionsToTxnRequest,
  AddPartitionsToTxnResponse,
} from '../../../src/protocol/messages/add-partitions-to-txn.ts';
import { LineLogger } from '../../storage/support.ts';

const LOCAL = 1;
const OTHER = 2;
const OLD: TransactionSupport = { addsPartitions: false, knowsAbortable: false };
const NEW: TransactionSupport = { addsPartitions: true, knowsAbortable: true };

const transaction = (transactionalId: string, partition = 0): TransactionPartitions => ({
  transactionalId,
  producerId: 7,
  producerEpoch: 3,
  partitions: new Map([['t', new Set([partition])]]),
});

/** Responds with the same code for every partition of every transaction. */
const response = (request: AddPartitionsToTxnRequest, code: number): AddPartitionsToTxnResponse => ({
  throttleTimeMs: 0,
  errorCode: 0,
  resultsByTopicV3AndBelow: [],
  resultsByTransaction: request.transactions.map(({ transactionalId, topics }) => ({
    transactionalId,
    topicResults: topics.map(({ name, partitions }) => ({
      name,
      resultsByPartition: partitions.map((partitionIndex) => ({ partitionIndex, partitionErrorCode: code })),
    })),
  })),
});

/** Ids starting with `here` have a local coordinator, and those starting with `lost` have none. */
function verifier(overrides: Partial<TransactionVerifierOptions> = {}) {
  const asked: AddPartitionsToTxnRequest[] = [];
  const answers: PromiseWithResolvers<AddPartitionsToTxnResponse>[] = [];
  const added: [TransactionPartitions, number][] = [];
  const options: TransactionVerifierOptions = {
    nodeId: LOCAL,
    coordinator: {
      addPartitions: async (...request) => {
        added.push(request);
        return ErrorCode.PRODUCER_FENCED;
      },
      verifyPartitions: () => (_topic, partition) => (partition === 0 ? 0 : ErrorCode.TRANSACTION_ABORTABLE),
    },
    coordinatorOf: (id) => (id.startsWith('here') ? LOCAL : id.startsWith('lost') ? undefined : OTHER),
    requests: {
      send: async (broker: number, _api: unknown, value: unknown) => {
        expect(broker).toBe(OTHER);
        asked.push(value as AddPartitionsToTxnRequest);
        answers.push(Promise.withResolvers());
        return (await answers.at(-1)?.promise) as never;
      },
    },
    logger: new LineLogger(),
    ...overrides,
  };
  return { verifier: new TransactionVerifier(options), asked, answers, added };
}

const settled = () => new Promise((resolve) => setImmediate(resolve));

describe('a transaction with a local coordinator', () => {
  it('is verified or added without a request, with errors that the client supports', async () => {
    const { verifier: local, asked, added } = verifier();
    expect((await local.verifyOrAdd(transaction('here'), OLD))('t', 0)).toBe(ErrorCode.NONE);
    expect((await local.verifyOrAdd(transaction('here', 1), OLD))('t', 1)).toBe(ErrorCode.INVALID_TXN_STATE);
    const knowing = { ...OLD, knowsAbortable: true };
    expect((await local.verifyOrAdd(transaction('here', 1), knowing))('t', 1)).toBe(ErrorCode.TRANSACTION_ABORTABLE);
    expect((await local.verifyOrAdd(transaction('here'), NEW))('t', 0)).toBe(ErrorCode.INVALID_PRODUCER_EPOCH);
    expect(added).toEqual([[transaction('here'), 2]]);
    expect(asked).toEqual([]);
  });
});

describe('a transaction with a remote coordinator', () => {
  it('is verified remotely, and later transactions are batched into the next request', async () => {
    const { verifier: remote, asked, answers } = verifier();
    const first = remote.verifyOrAdd(transaction('a'), OLD);
    const rest = [transaction('a', 1), transaction('b'), transaction('a', 2)].map((t) => remote.verifyOrAdd(t, NEW));
    expect(asked).toMatchObject([
      {
        transactions: [
          {
            transactionalId: 'a',
            producerId: 7,
            producerEpoch: 3,
            verifyOnly: true,
            topics: [{ name: 't', partitions: [0] }],
          },
        ],
      },
    ]);
    for (const request of [0, 1, 2]) {
      answers[request]?.resolve(response(asked[request] as AddPartitionsToTxnRequest, request));
      await settled();
    }
    const ids = asked.map(({ transactions }) => transactions.map(({ transactionalId }) => transactionalId));
    expect(ids).toEqual([['a'], ['a', 'b'], ['a']]);
    expect(asked[1]?.transactions.every(({ verifyOnly }) => !verifyOnly)).toBe(true);
    expect((await first)('t', 0)).toBe(0);
    const codes = (await Promise.all(rest)).map((errors, i) => errors('t', [1, 0, 2][i] as number));
    expect(codes).toEqual([1, 1, 2]);
  });

  it.each([
    ['has no address', ErrorCode.BROKER_NOT_AVAILABLE, ErrorCode.COORDINATOR_NOT_AVAILABLE],
    ['does not respond', ErrorCode.NETWORK_EXCEPTION, ErrorCode.NETWORK_EXCEPTION],
    ['is too old to verify', ErrorCode.UNSUPPORTED_VERSION, ErrorCode.NONE],
  ])('that %s', async (_name, thrown, told) => {
    const { verifier: remote } = verifier({
      requests: { send: () => Promise.reject(new KafkaError(thrown, 'by the test')) },
    });
    expect((await remote.verifyOrAdd(transaction('a'), NEW))('t', 0)).toBe(told);
    expect((await remote.verifyOrAdd(transaction('b'), NEW))('t', 0)).toBe(told);
  });

  it('that rejects this broker gives the client a non-retriable error', async () => {
    const rejected = { throttleTimeMs: 0, errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED, resultsByTransaction: [] };
    const { verifier: remote } = verifier({ requests: { send: async () => rejected as never } });
    expect((await remote.verifyOrAdd(transaction('a'), NEW))('t', 0)).toBe(ErrorCode.INVALID_TXN_STATE);
  });

  it('that does not exist is reported', async () => {
    const { verifier: remote } = verifier();
    expect((await remote.verifyOrAdd(transaction('lost'), NEW))('t', 0)).toBe(ErrorCode.COORDINATOR_NOT_AVAILABLE);
  });
});

it('reads each result of a wide response once', async () => {
  const { verifier: remote, answers } = verifier();
  const ids = Array.from({ length: 100 }, (_, id) => id);
  const verifying = remote.verifyOrAdd({ ...transaction('a'), partitions: new Map([['t', new Set(ids)]]) }, NEW);
  let reads = 0;
  const resultsByPartition = ids.map((id) => ({
    partitionErrorCode: id % 2,
    get partitionIndex() {
      reads++;
      return id;
    },
  }));
  const resultsByTransaction = [{ transactionalId: 'a', topicResults: [{ name: 't', resultsByPartition }] }];
  answers[0]?.resolve({ throttleTimeMs: 0, errorCode: 0, resultsByTopicV3AndBelow: [], resultsByTransaction });
  const errors = await verifying;
  expect(ids.map((id) => errors('t', id))).toEqual(ids.map((id) => id % 2));
  expect([errors('u', 0), reads]).toEqual([ErrorCode.INVALID_TXN_STATE, ids.length]);
});
