import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { CLIENT_ORIGIN } from '../../../src/protocol/batch/append-origin.ts';
import { encodeEndTxnMarker } from '../../../src/protocol/batch/control-batch.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { FaultyFiles } from '../faulty-files.ts';
import { batch, logConfig, openLog, readAll, removeDirectory, temporaryDirectory, testContext } from '../support.ts';

let directory: string;
beforeEach(() => {
  directory = temporaryDirectory();
});
afterEach(() => removeDirectory(directory));

const producer = (baseSequence: number, more = {}) => batch({ producerId: 9, producerEpoch: 0, baseSequence, ...more });

function opened(context = testContext(), options = {}) {
  const log = openLog(context, directory, options);
  log.assignEpochStartOffset(3);
  const defer = (bytes: Buffer) => log.appendAsLeader(bytes, 3, CLIENT_ORIGIN, 'held');
  return { log, defer };
}

const offsets = (log: ReturnType<typeof openLog>) => readAll(log).map(({ baseOffset }) => baseOffset);

describe('record batches in a write batch', () => {
  it('get their offsets immediately, and appear in the log once written', () => {
    const { log, defer } = opened();
    log.appendAsLeader(batch({ records: 2 }), 3);
    const first = defer(batch({ records: 3 }));
    const second = defer(batch());
    expect([first, second]).toMatchObject([
      { baseOffset: 2, lastOffset: 4 },
      { baseOffset: 5, lastOffset: 5 },
    ]);
    expect(first.completion).toBe(second.completion);
    expect(log.logEndOffset).toBe(2);
    expect(offsets(log)).toEqual([0]);
    log.writePending();
    expect(log.logEndOffset).toBe(6);
    expect(readAll(log).map((one) => [one.baseOffset, one.partitionLeaderEpoch, one.isIntact()])).toEqual([
      [0, 3, true],
      [2, 3, true],
      [5, 3, true],
    ]);
    expect(first.completion.error).toBeNull();
    log.abandon();
  });

  it('produce the same file as separate writes', () => {
    const alone = opened();
    for (let i = 0; i < 5; i++) alone.log.appendAsLeader(batch({ valueBytes: 5_000, records: 2 }), 3);
    const expected = readFileSync(join(alone.log.path, '00000000000000000000.log'));
    alone.log.abandon();
    removeDirectory(directory);
    directory = temporaryDirectory();
    const together = opened();
    for (let i = 0; i < 5; i++) together.defer(batch({ valueBytes: 5_000, records: 2 }));
    together.log.writePending();
    expect(readFileSync(join(together.log.path, '00000000000000000000.log'))).toEqual(expected);
    expect(together.log.segments[0]?.offsetIndex.entries).toBeGreaterThan(2);
    together.log.abandon();
  });

  it.each([
    ['another append', (log: ReturnType<typeof openLog>) => log.appendAsLeader(batch(), 3), [0, 1]],
    ['a flush', (log: ReturnType<typeof openLog>) => log.flush(), [0]],
    ['a truncation behind them', (log: ReturnType<typeof openLog>) => log.truncateTo(1), [0]],
    ['a truncation', (log: ReturnType<typeof openLog>) => log.truncateTo(0), []],
    ['retention', (log: ReturnType<typeof openLog>) => log.deleteOldSegments(), [0]],
  ])('are written before %s', async (_, change, expected) => {
    const { log, defer } = opened();
    const { completion } = defer(batch());
    await change(log);
    expect(offsets(log)).toEqual(expected);
    expect(completion.error).toBeNull();
    log.abandon();
  });

  it('survive a clean close', async () => {
    const context = testContext();
    const { log, defer } = opened(context);
    defer(producer(0));
    await log.close();
    const again = openLog(context, directory);
    expect(offsets(again)).toEqual([0]);
    expect(again.producers.get(9)?.batches.lastSequence).toBe(0);
    again.abandon();
  });

  it('are written early at the size limit, and before a segment is full', () => {
    const { log, defer } = opened(testContext(), { config: logConfig({ segmentBytes: 400_000 }) });
    for (let i = 0; i < 9; i++) defer(batch({ valueBytes: 60_000 }));
    expect(log.logEndOffset).toBeGreaterThanOrEqual(6);
    log.writePending();
    expect(offsets(log)).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8]);
    expect(log.segments.map(({ size }) => size <= 400_000)).toEqual([true, true]);
    log.abandon();
  });

  it('count towards the producer state', () => {
    const { log, defer } = opened();
    const first = defer(producer(0, { records: 2 }));
    expect(defer(producer(0, { records: 2 }))).toMatchObject({
      duplicate: true,
      baseOffset: 0,
      completion: first.completion,
    });
    expect(() => defer(producer(3))).toThrow(expect.objectContaining({ code: ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER }));
    defer(producer(2));
    log.writePending();
    expect(offsets(log)).toEqual([0, 2]);
    log.abandon();
  });

  it('are all rolled back, including producer state, if the disk is full', () => {
    const files = new FaultyFiles();
    const { log, defer } = opened(testContext({ files }));
    log.appendAsLeader(producer(0), 3);
    const { completion } = defer(producer(1));
    defer(producer(2));
    files.failWith({ operation: 'write', path: /\.log$/, code: 'ENOSPC', times: 1, partialBytes: 30 });
    log.writePending();
    expect(completion.error).toMatchObject({ code: ErrorCode.KAFKA_STORAGE_ERROR });
    expect(log.logEndOffset).toBe(1);
    expect(log.health.failure).toBeNull();
    expect(() => defer(producer(2))).toThrow(expect.objectContaining({ code: ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER }));
    defer(producer(1));
    defer(producer(2));
    log.writePending();
    expect(offsets(log)).toEqual([0, 1, 2]);
    log.abandon();
  });

  it('are rolled back without affecting other producers or reading any file', () => {
    const files = new FaultyFiles();
    const { log, defer } = opened(testContext({ files }));
    const transactional = (baseSequence: number) =>
      batch({ producerId: 8, producerEpoch: 0, baseSequence, isTransactional: true });
    const verified = (sequence: number) => {
      return { ...CLIENT_ORIGIN, guard: log.producers.startVerification(8, sequence, 0, false) };
    };
    log.appendAsLeader(transactional(0), 3, verified(0));
    const marker = { producerId: 8, producerEpoch: 0, coordinatorEpoch: 0, isCommit: true, timestampMs: 1 };
    log.appendAsLeader(encodeEndTxnMarker(marker), 3);
    const next = verified(1);
    const { completion } = defer(producer(0));
    files.failWith({ operation: 'write', path: /\.log$/, code: 'ENOSPC', times: 1 });
    files.failWith({ operation: 'read', path: /./, code: 'EIO' });
    log.writePending();
    files.heal();
    expect(completion.error).toMatchObject({ code: ErrorCode.KAFKA_STORAGE_ERROR });
    expect(log.producers.get(9)).toBeUndefined();
    expect(log.appendAsLeader(transactional(1), 3, next)).toMatchObject({ baseOffset: 2 });
    log.abandon();
  });

  it.each([
    ['the same batch', 0],
    ['the next one', 1],
  ])('take the log offline on a disk failure, before %s is validated', (_, baseSequence) => {
    const files = new FaultyFiles();
    const { log, defer } = opened(testContext({ files }));
    const { completion } = defer(producer(0));
    files.failWith({ operation: 'write', path: /\.log$/, code: 'EIO', times: 1 });
    const append = () => log.appendAsLeader(producer(baseSequence), 3);
    expect(append).toThrow(expect.objectContaining({ code: ErrorCode.KAFKA_STORAGE_ERROR }));
    expect(completion.error).toMatchObject({ code: ErrorCode.KAFKA_STORAGE_ERROR });
    expect(log.logEndOffset).toBe(0);
    log.abandon();
  });

  it('report a disk failure that occurs before they are added', async () => {
    const first = opened();
    for (let i = 0; i < 10; i++) first.log.appendAsLeader(batch({ valueBytes: 5_000 }), 3);
    await first.log.close();
    const files = new FaultyFiles();
    const context = testContext({ files });
    const { log, defer } = opened(context);
    files.failWith({ operation: 'read', path: /\.log$/, code: 'EIO' });
    expect(() => defer(batch())).toThrow(expect.objectContaining({ code: ErrorCode.KAFKA_STORAGE_ERROR }));
    expect(context.failures).toHaveLength(1);
    log.abandon();
  });

  it('fail if the log is closed before they are written', () => {
    const { log, defer } = opened();
    const { completion } = defer(batch());
    log.abandon();
    log.writePending();
    expect(completion.error).toMatchObject({ code: ErrorCode.KAFKA_STORAGE_ERROR });
  });

  it('exclude transactions, other epochs, and topics with flush.messages', () => {
    const { log, defer } = opened();
    expect(defer(batch()).completion.isWritten).toBe(false);
    const guard = log.producers.startVerification(8, 0, 0, false);
    const bytes = batch({ producerId: 8, producerEpoch: 0, baseSequence: 0, isTransactional: true });
    expect(log.appendAsLeader(bytes, 3, { ...CLIENT_ORIGIN, guard }, 'held').completion.isWritten).toBe(true);
    expect(log.appendAsLeader(batch(), 4, CLIENT_ORIGIN, 'held').completion.isWritten).toBe(true);
    log.updateConfig(logConfig({ flushMessages: 5 }));
    expect(log.appendAsLeader(batch(), 4, CLIENT_ORIGIN, 'held').completion.isWritten).toBe(true);
    log.abandon();
  });
});
