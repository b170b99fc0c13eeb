/**
 * A transaction that the producer reports as committed is completely visible, and one that it reports as aborted is
 * invisible, whichever requests are lost or delayed. Like Kafka's, the coordinator here does not recognize late requests.
 */
import { describe, expect, it } from 'vitest';
import { Seeded } from '../../../src/base/seeded.ts';
import { Producer } from '../../../src/client/producer/producer.ts';
import { TransactionError } from '../../../src/client/producer/transaction/transaction-error.ts';
import type { Decision } from '../../../src/coordinator/transaction/decision.ts';
import { decideEnd, decideFence } from '../../../src/coordinator/transaction/end-transaction.ts';
import { decideInit } from '../../../src/coordinator/transaction/init-producer-id.ts';
import {
  completed,
  isEnding,
  NO_PARTITIONS,
  type TransactionMetadata,
  withPartitions,
} from '../../../src/coordinator/transaction/transaction-metadata.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { FakeCluster, type FakeRequest } from '../support/fake-cluster.ts';
import { FakeTransactions } from '../support/fake-transactions.ts';
import { outcome, type Started, start, write } from './transactional-producer.ts';

const SEED = process.env['KTS_TEST_SEED'] ?? '1';
const TRANSACTIONS = 150;

/** The coordinator's real decisions. A transaction's content is the offsets that it commits. */
class Coordinator {
  readonly visible = new Set<number>();
  readonly handlers = new Map<string, (request: FakeRequest) => object>([
    ['InitProducerId', (request) => this.#initialize(request)],
    ['AddOffsetsToTxn', (request) => ({ errorCode: this.#join(request, true) })],
    ['TxnOffsetCommit', (request) => this.#write(request)],
    ['EndTxn', (request) => this.#end(request)],
  ]);
  readonly #context: { nowMs: number; freshProducerId: number; serverVersion: number };
  readonly #known = { metadata: undefined as TransactionMetadata | undefined, isPending: false };
  #pending: number[] = [];

  constructor(serverVersion: number) {
    this.#context = { nowMs: 0, freshProducerId: 1, serverVersion };
  }

  /** Aborts the open transaction, or expires the idle transactional id. */
  timeOut(): void {
    const { metadata } = this.#known;
    if (metadata?.state === 'Ongoing') this.#apply(decideFence(metadata, this.#context) as TransactionMetadata);
    else this.#known.metadata = undefined;
    this.#context.freshProducerId++;
  }

  #initialize({ body }: FakeRequest): object {
    const request = { timeoutMs: 1, expected: body.producerId < 0 ? null : body };
    return this.#respond(decideInit(this.#known, request, this.#context) as Decision);
  }

  #end({ body, version }: FakeRequest): object {
    const request = { ...body, isCommit: body.committed, clientTransactionVersion: version >= 5 ? 2 : 0 };
    return this.#respond(decideEnd(this.#known, request, this.#context) as Decision);
  }

  #join({ body }: FakeRequest, mayBegin: boolean): number {
    const { metadata } = this.#known;
    if (metadata === undefined || metadata.producerId !== body.producerId) return ErrorCode.INVALID_PRODUCER_ID_MAPPING;
    if (metadata.producerEpoch !== body.producerEpoch) return ErrorCode.INVALID_PRODUCER_EPOCH;
    if (!mayBegin && metadata.state !== 'Ongoing') return ErrorCode.TRANSACTION_ABORTABLE;
    this.#apply(withPartitions(metadata, { partitions: NO_PARTITIONS, clientTransactionVersion: 0, nowMs: 0 }));
    return ErrorCode.NONE;
  }

  #write(request: FakeRequest): object {
    const errorCode = this.#join(request, request.version >= 5);
    if (errorCode === ErrorCode.NONE) this.#pending.push(request.body.topics[0].partitions[0].committedOffset);
    return { topics: [{ name: 't', partitions: [{ partitionIndex: 0, errorCode }] }] };
  }

  #respond({ next, response }: Decision): object {
    if (next !== null) this.#apply(next);
    return response;
  }

  #apply(next: TransactionMetadata): void {
    if (next.state === 'PrepareCommit') for (const offset of this.#pending) this.visible.add(offset);
    if (isEnding(next)) this.#pending = [];
    this.#known.metadata = isEnding(next) ? completed(next, 0) : next;
  }
}

function faultyCluster(coordinator: Coordinator, level: number, random: Seeded): FakeCluster {
  const cluster = new FakeCluster();
  new FakeTransactions(cluster, level);
  for (const [name, handle] of coordinator.handlers) {
    cluster.answers.set(name, (request) => {
      const response = handle(request);
      if (name !== 'EndTxn' || random.chance(0.8)) return response;
      return { errorCode: random.pick([ErrorCode.UNKNOWN_SERVER_ERROR, ErrorCode.NOT_COORDINATOR]) };
    });
  }
  const delayed: FakeRequest[] = [];
  cluster.fate = (request) => {
    if (!coordinator.handlers.has(request.name)) return 'answer';
    for (const late of delayed.splice(random.int(5), 1)) coordinator.handlers.get(late.name)?.(late);
    if (random.chance(request.name === 'EndTxn' ? 0.1 : 0.01)) coordinator.timeOut();
    if (random.chance(0.8)) return 'answer';
    if (random.chance(0.3)) return 'loseAnswer';
    delayed.push(request);
    return 'lose';
  };
  return cluster;
}

/** Repeats a commit or abort until its outcome is no longer `unknown`. */
async function resolve(end: () => Promise<void>): Promise<TransactionError | undefined> {
  for (;;) {
    try {
      await end();
      return undefined;
    } catch (error) {
      if (!(error instanceof TransactionError)) throw error;
      if (error.outcome !== 'unknown') return error;
    }
  }
}

/** Returns the outcome that the producer reports. */
async function transact(producer: Producer, offsets: readonly number[], isCommit: boolean) {
  for (const offset of offsets) {
    await producer.sendOffsetsToTransaction([{ topic: 't', partition: 0, offset }], { groupId: 'g' }).catch(() => {});
  }
  const commitError = isCommit ? await resolve(() => producer.commitTransaction()) : undefined;
  if (isCommit && commitError === undefined) return 'committed';
  const abortError = await resolve(() => producer.abortTransaction());
  return abortError?.mayBeCommitted ? 'inDoubt' : 'aborted';
}

it.each([
  [1, 1],
  [1, 2],
  [2, 2],
])(`reports true outcomes with protocol %i at transaction.version %i (seed ${SEED})`, async (protocol, level) => {
  const random = new Seeded(`${SEED}/${protocol}/${level}`);
  const coordinator = new Coordinator(level);
  const cluster = faultyCluster(coordinator, protocol, random);
  const view = cluster.view();
  const reported = { committed: [] as number[], aborted: [] as number[], inDoubt: [] as number[] };
  let count = 0;
  while (count < TRANSACTIONS) {
    const producer = new Producer(view, { transactionalId: 'tx', maxBlockMs: 1_000 });
    const runUntilFailure = async () => {
      await producer.initTransactions();
      while (count++ < TRANSACTIONS) {
        producer.beginTransaction();
        const offsets = [2 * count, 2 * count + 1];
        reported[await transact(producer, offsets, random.chance(0.6))].push(...offsets);
      }
    };
    await cluster.until(
      runUntilFailure().catch(() => {}),
      3_000_000,
      100,
    );
    producer.abort(new Error('replaced'));
  }
  expect(reported.committed.filter((offset) => !coordinator.visible.has(offset))).toEqual([]);
  expect(reported.aborted.filter((offset) => coordinator.visible.has(offset))).toEqual([]);
  expect(Math.min(reported.committed.length, reported.aborted.length)).toBeGreaterThan(reported.inDoubt.length);
});

describe('with the first protocol', () => {
  function loseFirstCommit(): Started {
    const started = start(1);
    const { cluster } = started;
    cluster.fate = ({ name }) => (name === 'EndTxn' && cluster.count(name) === 1 ? 'lose' : 'answer');
    return started;
  }

  it.each([
    [5, [0, 0, 1, 1]],
    [2, [0, 0, 0, 0]],
  ])('a lost request and InitProducerId v%i lead to commits in the epochs %j', async (version, epochs) => {
    const started = loseFirstCommit();
    started.cluster.newest.set('InitProducerId', version);
    for (const value of ['a', 'b', 'c']) expect(await write(started, value)).toBeUndefined();
    const commits = started.cluster.requests.filter(({ name }) => name === 'EndTxn');
    expect(commits.map(({ body }) => body.producerEpoch)).toEqual(epochs);
  });

  it('a commit succeeds even if the new epoch is rejected', async () => {
    const started = loseFirstCommit();
    started.transactions.isFenced = true;
    expect(await write(started, 'a')).toBeUndefined();
    expect(await write(started, 'b')).toMatchObject({ outcome: 'over', mayBeCommitted: false });
  });

  it('a rejected epoch does not hide the commit that the next transaction resolves', async () => {
    const started = start(1, { maxBlockMs: 1_000 });
    started.cluster.fate = ({ name }) => (name === 'EndTxn' ? 'lose' : 'answer');
    expect(await write(started, 'a')).toMatchObject({ outcome: 'unknown' });
    started.cluster.fate = () => 'answer';
    started.transactions.isFenced = true;
    expect(await write(started, 'b')).toMatchObject({ outcome: 'over', mayBeCommitted: true });
  });

  it('an abort fails if the coordinator has committed the transaction', async () => {
    const { cluster, producer, transactions } = start(1);
    transactions.refusals.set('EndTxn', [ErrorCode.INVALID_TXN_STATE]);
    const aborted = producer.transaction(async (tx) => {
      await tx.send({ topic: 't', value: 'a' });
      throw new Error('abort');
    });
    expect(await cluster.until(outcome(aborted))).toMatchObject({ outcome: 'over', mayBeCommitted: true });
  });

  it('no partition is added after the abort', async () => {
    const { cluster, producer, transactions } = start(1);
    transactions.refusals.set('AddPartitionsToTxn', Array(100).fill(ErrorCode.CONCURRENT_TRANSACTIONS));
    await cluster.until(producer.initTransactions());
    producer.beginTransaction();
    void outcome(producer.send({ topic: 't', value: 'never' }));
    await cluster.run(100);
    await cluster.until(producer.abortTransaction(), 200);
    await cluster.run(100);
    const names = cluster.requests.map(({ name }) => name);
    expect(names.slice(names.indexOf('EndTxn'))).not.toContain('AddPartitionsToTxn');
  });
});
