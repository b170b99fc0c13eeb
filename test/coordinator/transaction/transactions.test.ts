/** The transaction lifecycle as clients see it, and the resulting log. */
import { describe, expect, it } from 'vitest';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { settled } from '../group/harness.ts';
import { add, end, ID, init, logsWith, records, restart, startCoordinator, states, topic } from './harness.ts';

const OK = { errorCode: 0 };

describe('a transactional id', () => {
  it('gets a producer id, and a higher epoch for each producer that takes over', async () => {
    const harness = await startCoordinator();
    expect(await init(harness)).toEqual({ errorCode: 0, producerId: 1000, producerEpoch: 0 });
    expect(await init(harness)).toEqual({ errorCode: 0, producerId: 1000, producerEpoch: 1 });
    const [first] = records(harness);
    expect(first?.metadata).toMatchObject({
      state: 'Empty',
      producerEpoch: 0,
      timeoutMs: 60_000,
      startTimestampMs: -1,
    });
  });

  it('distinguishes a resuming producer from a fenced one (KIP-360)', async () => {
    const harness = await startCoordinator();
    const producer = await init(harness);
    const next = await init(harness, { expected: producer });
    expect(next).toMatchObject({ errorCode: 0, producerEpoch: 1 });
    // The response was lost, so the producer retries.
    expect(await init(harness, { expected: producer })).toEqual(next);
    await init(harness);
    expect(await init(harness, { expected: next })).toMatchObject({ errorCode: ErrorCode.PRODUCER_FENCED });
  });

  it('rejects the same requests as Kafka', async () => {
    const harness = await startCoordinator();
    const rejections = [
      [await init(harness, { id: '' }), ErrorCode.INVALID_REQUEST],
      [await init(harness, { timeoutMs: 0 }), ErrorCode.INVALID_TRANSACTION_TIMEOUT],
      [await init(harness, { timeoutMs: 900_001 }), ErrorCode.INVALID_TRANSACTION_TIMEOUT],
      [await init(harness, { twoPhase: true }), ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED],
      [await init(harness, { keep: true }), ErrorCode.UNSUPPORTED_VERSION],
    ] as const;
    for (const [response, errorCode] of rejections) {
      expect(response).toEqual({ errorCode, producerId: -1, producerEpoch: -1 });
    }
    expect(records(harness)).toEqual([]);
  });
});

describe('a transaction', () => {
  it('commits with one marker per partition and bumps the epoch', async () => {
    const harness = await startCoordinator();
    const producer = await init(harness);
    expect(await add(harness, producer, topic('t', 0, 1))).toBe(0);
    expect(await add(harness, producer, topic('t', 1))).toBe(0);
    expect(await end(harness, producer, true)).toEqual({ errorCode: 0, producerId: 1000, producerEpoch: 1 });
    await settled();
    expect(states(harness)).toEqual(['Empty', 'Ongoing', 'PrepareCommit', 'CompleteCommit']);
    const marker = { producerId: 1000, producerEpoch: 1, coordinatorEpoch: 0, isCommit: true, transactionVersion: 2 };
    expect(harness.partitions.written).toEqual([
      { ...marker, partition: 't-0' },
      { ...marker, partition: 't-1' },
    ]);
  });

  it('keeps its epoch for a client that does not support bumps', async () => {
    const harness = await startCoordinator();
    const producer = await init(harness);
    await add(harness, producer, topic('t', 0), 0);
    expect(await end(harness, producer, false, 0)).toMatchObject(OK);
    await settled();
    expect(await end(harness, producer, false, 0)).toMatchObject(OK);
    expect(await end(harness, producer, true, 0)).toMatchObject({ errorCode: ErrorCode.INVALID_TXN_STATE });
    expect(harness.partitions.written).toMatchObject([{ producerEpoch: 0, isCommit: false, transactionVersion: 0 }]);
    expect(await add(harness, producer, topic('t', 0), 0)).toBe(0);
  });

  it('handles a repeated EndTxn idempotently and rejects a conflicting one', async () => {
    const harness = await startCoordinator();
    const producer = await init(harness);
    await add(harness, producer);
    const ended = await end(harness, producer, true);
    await settled();
    expect(await end(harness, producer, true)).toEqual(ended);
    expect(await end(harness, producer, false)).toMatchObject({ errorCode: ErrorCode.INVALID_TXN_STATE });
    expect(await end(harness, { ...producer, producerEpoch: 7 }, true)).toMatchObject({
      errorCode: ErrorCode.PRODUCER_FENCED,
    });
    expect(states(harness)).toHaveLength(4);
  });

  it('accepts nothing new until its markers are written, and retries failed ones', async () => {
    const harness = await startCoordinator();
    const producer = await init(harness);
    await add(harness, producer, topic('t', 0, 1));
    harness.partitions.refusals.set('t-1', ErrorCode.NOT_LEADER_OR_FOLLOWER);
    const next = await end(harness, producer, true);
    expect(next).toMatchObject(OK);
    await settled();
    expect(await add(harness, next)).toBe(ErrorCode.CONCURRENT_TRANSACTIONS);
    expect(harness.coordinator.describe(ID)).toMatchObject({ state: 'PrepareCommit', partitions: topic('t', 1) });
    harness.partitions.refusals.clear();
    await harness.time.advance(1_000);
    expect(harness.partitions.written.map(({ partition }) => partition)).toEqual(['t-0', 't-1']);
    expect(await add(harness, next)).toBe(0);
  });

  it('leaves the markers to a newer coordinator that has fenced this one', async () => {
    const harness = await startCoordinator();
    const producer = await init(harness);
    await add(harness, producer);
    harness.partitions.refusals.set('t-0', ErrorCode.TRANSACTION_COORDINATOR_FENCED);
    await end(harness, producer, true);
    harness.partitions.refusals.clear();
    await harness.time.advance(60_000);
    expect(harness.partitions.written).toEqual([]);
    expect(states(harness).at(-1)).toBe('PrepareCommit');
  });

  it('is aborted when another producer takes over', async () => {
    const harness = await startCoordinator();
    const zombie = await init(harness);
    await add(harness, zombie);
    expect(await init(harness)).toEqual({ errorCode: 0, producerId: 1000, producerEpoch: 2 });
    expect(harness.partitions.written).toMatchObject([{ producerEpoch: 1, isCommit: false }]);
    expect(await add(harness, zombie)).toBe(ErrorCode.PRODUCER_FENCED);
    expect(await end(harness, zombie, true)).toMatchObject({ errorCode: ErrorCode.PRODUCER_FENCED });
  });

  it('blocks the next producer only briefly when aborting is slow', async () => {
    const harness = await startCoordinator();
    await add(harness, await init(harness));
    harness.partitions.isHolding = true;
    const quick = init(harness);
    await harness.time.advance(10);
    await harness.partitions.release();
    expect(await quick).toMatchObject({ errorCode: 0, producerEpoch: 2 });
    await add(harness, await quick);
    const slow = init(harness);
    await harness.time.advance(20);
    expect(await slow).toMatchObject({ errorCode: ErrorCode.CONCURRENT_TRANSACTIONS });
    harness.coordinator.shutdown();
  });

  it('is aborted when it times out', async () => {
    const harness = await startCoordinator();
    const producer = await init(harness, { timeoutMs: 25_000 });
    await add(harness, producer);
    await harness.time.advance(25_000);
    expect(harness.partitions.written).toEqual([]);
    await harness.time.advance(10_000);
    expect(harness.partitions.written).toMatchObject([{ isCommit: false, producerEpoch: 1 }]);
    expect(states(harness).slice(-2)).toEqual(['PrepareAbort', 'CompleteAbort']);
    expect(await end(harness, producer, true)).toMatchObject({ errorCode: ErrorCode.INVALID_TXN_STATE });
  });

  it('never times out with two-phase commit (KIP-939)', async () => {
    const harness = await startCoordinator({ config: { isTwoPhaseCommitEnabled: true, abortIntervalMs: 3_600_000 } });
    const producer = await init(harness, { twoPhase: true, timeoutMs: -1 });
    await add(harness, producer);
    await harness.time.advance(30 * 86_400_000);
    expect(harness.coordinator.describe(ID)).toMatchObject({ state: 'Ongoing', timeoutMs: 2_147_483_647 });
  });
});

describe('exhausted epochs', () => {
  it('lead to a new producer id at the end of a transaction', async () => {
    const harness = await startCoordinator({ logs: logsWith({ producerEpoch: 32_765 }), nextProducerId: 1001 });
    const producer = await init(harness);
    expect(producer.producerEpoch).toBe(32_766);
    await add(harness, producer);
    const next = await end(harness, producer, true);
    expect(next).toEqual({ errorCode: 0, producerId: 1001, producerEpoch: 0 });
    await settled();
    expect(harness.partitions.written).toMatchObject([{ producerId: 1000, producerEpoch: 32_767 }]);
    expect(await end(harness, producer, true)).toEqual(next);
    expect(await add(harness, next)).toBe(0);
  });

  it('lead to a new producer id at InitProducerId', async () => {
    const logs = logsWith({ producerEpoch: 32_765 });
    const harness = await startCoordinator({ level: 0, logs, nextProducerId: 1001 });
    const producer = await init(harness);
    const next = await init(harness, { expected: producer });
    expect(next).toEqual({ errorCode: 0, producerId: 1001, producerEpoch: 0 });
    expect(await init(harness, { expected: producer })).toEqual(next);
  });
});

describe('a coordinator that moves or restarts', () => {
  it.each([true, false])('completes a prepared transaction (commit: %s)', async (isCommit) => {
    const harness = await startCoordinator();
    const producer = await init(harness);
    await add(harness, producer, topic('t', 0, 1));
    harness.partitions.isHolding = true;
    const next = await end(harness, producer, isCommit);
    harness.partitions.isHolding = false;
    const other = await restart(harness);
    await harness.partitions.release();
    await settled();
    expect(harness.partitions.written.slice(0, 2)).toMatchObject([{ coordinatorEpoch: 1, isCommit }, { isCommit }]);
    expect(states(other).at(-1)).toBe(isCommit ? 'CompleteCommit' : 'CompleteAbort');
    expect(await add(other, next)).toBe(0);
  });

  it.each([
    ['Empty', 'Empty', 0],
    ['Ongoing', 'Ongoing', 0],
    ['PrepareCommit', 'CompleteCommit', 1],
    ['PrepareAbort', 'CompleteAbort', 1],
    ['CompleteCommit', 'CompleteCommit', 0],
    ['CompleteAbort', 'CompleteAbort', 0],
  ] as const)('moves an id from state %s to %s', async (state, next, markers) => {
    const isOpen = ['Ongoing', 'PrepareCommit', 'PrepareAbort'].includes(state);
    const partitions = isOpen ? topic('t', 2) : new Map();
    const harness = await startCoordinator({
      logs: logsWith({ state, partitions, startTimestampMs: 1 }),
      leaderEpoch: 4,
    });
    expect(harness.coordinator.describe(ID)).toMatchObject({ state: next, producerEpoch: 0 });
    expect(harness.partitions.written).toHaveLength(markers);
    expect(await init(harness)).toMatchObject({ errorCode: 0 });
  });

  it('continues an open transaction', async () => {
    const harness = await startCoordinator();
    const producer = await init(harness);
    await add(harness, producer, topic('t', 3));
    const other = await restart(harness);
    expect(await add(other, producer, topic('u', 4))).toBe(0);
    expect(await end(other, producer, true)).toMatchObject(OK);
    await settled();
    expect(other.partitions.written.map(({ partition }) => partition)).toEqual(['t-3', 'u-4']);
  });

  it('reverts to the committed state when the log loses the rest', async () => {
    const harness = await startCoordinator();
    const producer = await init(harness);
    await add(harness, producer);
    harness.logs.isHolding = true;
    const ended = end(harness, producer, true);
    const next = add(harness, producer);
    await harness.time.advance(20);
    expect(await next).toBe(ErrorCode.CONCURRENT_TRANSACTIONS);
    expect(harness.coordinator.describe(ID)).toMatchObject({ state: 'Ongoing' });
    await harness.logs.lose(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    expect(await ended).toMatchObject({ errorCode: ErrorCode.NOT_COORDINATOR });
    harness.logs.isHolding = false;
    for (let n = 0; n < 10; n++) await settled();
    expect(await end(harness, producer, false)).toMatchObject(OK);
    await settled();
    expect(harness.partitions.written).toMatchObject([{ isCommit: false }]);
  });

  it('writes the completion record as soon as enough replicas are in sync', async () => {
    const harness = await startCoordinator();
    const producer = await init(harness);
    await add(harness, producer);
    harness.partitions.isHolding = true;
    await end(harness, producer, true);
    await settled();
    harness.logs.refusal = ErrorCode.NOT_ENOUGH_REPLICAS;
    await harness.partitions.release();
    expect(states(harness).at(-1)).toBe('PrepareCommit');
    harness.logs.refusal = null;
    await harness.time.advance(1_000);
    expect(states(harness).at(-1)).toBe('CompleteCommit');
    expect(harness.partitions.written).toHaveLength(1);
  });
});

describe('the completion record', () => {
  it('is written once a full disk has space again', async () => {
    const harness = await startCoordinator();
    const producer = await init(harness);
    await add(harness, producer);
    harness.partitions.isHolding = true;
    await end(harness, producer, true);
    harness.logs.refusal = ErrorCode.KAFKA_STORAGE_ERROR;
    await harness.partitions.release();
    expect(harness.coordinator.describe(ID)).toMatchObject({ state: 'PrepareCommit' });
    harness.logs.refusal = null;
    await harness.time.advance(1_000);
    expect(harness.coordinator.describe(ID)).toMatchObject({ state: 'CompleteCommit' });
  });

  it('never completes the next transaction, whose markers are still pending', async () => {
    const harness = await startCoordinator({ config: { commitTimeoutMs: 1_000 } });
    const producer = await init(harness);
    await add(harness, producer);
    harness.partitions.isHolding = true;
    const next = await end(harness, producer, true);
    harness.logs.isHolding = true;
    await harness.partitions.release();
    // The commit times out, but completes before the retry.
    await harness.time.advance(1_000);
    harness.logs.isHolding = false;
    await harness.logs.release();
    expect(harness.coordinator.describe(ID)).toMatchObject({ state: 'CompleteCommit' });
    await add(harness, next);
    await end(harness, next, true);
    await harness.time.advance(1_000);
    expect(harness.coordinator.describe(ID)).toMatchObject({ state: 'PrepareCommit' });
    await harness.partitions.release();
    expect(harness.coordinator.describe(ID)).toMatchObject({ state: 'CompleteCommit' });
    expect(harness.partitions.written).toHaveLength(2);
  });
});

describe('expiry', () => {
  it('removes only ids that have been idle for long enough', async () => {
    const harness = await startCoordinator({ config: { idExpirationMs: 7_200_000 } });
    const producer = await init(harness, { timeoutMs: 900_000 });
    await init(harness, { id: 'other' });
    await harness.time.advance(5_400_000);
    await add(harness, producer);
    await end(harness, producer, true);
    await harness.time.advance(3_600_000);
    expect(states(harness, 'other')).toEqual(['Empty', 'gone']);
    expect(harness.coordinator.describe('other')).toMatchObject({ errorCode: ErrorCode.TRANSACTIONAL_ID_NOT_FOUND });
    expect(states(harness)).not.toContain('gone');
    const restarted = await restart(harness);
    expect(restarted.coordinator.describe('other').errorCode).toBe(ErrorCode.TRANSACTIONAL_ID_NOT_FOUND);
    expect(await add(restarted, producer)).toBe(ErrorCode.PRODUCER_FENCED);
  });
});

describe('the records', () => {
  it.each([
    [0, 0],
    [1, 1],
    [2, 1],
  ])('use the record version for transaction.version %i', async (level, version) => {
    const harness = await startCoordinator({ level });
    const producer = await init(harness);
    await add(harness, producer, topic('t', 0), 0);
    await end(harness, producer, true, 0);
    await settled();
    expect(records(harness).map(({ valueVersion }) => valueVersion)).toEqual([version, version, version, version]);
  });
});
