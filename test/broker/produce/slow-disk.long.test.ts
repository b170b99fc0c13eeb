/** Produce on a slow disk. The test decides when each threaded write runs. */
import fs from 'node:fs';
import { afterEach, describe, expect, it } from 'vitest';
import { COORDINATOR_ORIGIN } from '../../../src/protocol/batch/append-origin.ts';
import { encodeEndTxnMarker } from '../../../src/protocol/batch/control-batch.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { MAX_QUEUED_BYTES } from '../../../src/storage/directories/disk-monitor.ts';
import { FaultyFiles } from '../../storage/faulty-files.ts';
import { readAll } from '../../storage/support.ts';
import { type Asked, BrokerHarness, DIRECTORY_IDS, partitionChange, records, topicId, turn } from '../harness.ts';

let broker: BrokerHarness;
let files: FaultyFiles;
afterEach(() => broker.remove());

const FULL_DISK = { operation: 'write', path: /slow-0.*\.log$/, code: 'ENOSPC', partialBytes: 30, times: 1 } as const;

async function start(configs: Record<string, string> = {}, isSlow = true) {
  files = new FaultyFiles();
  broker = await BrokerHarness.start({ files, directories: 2 });
  broker.withTopics({ slow: { configs }, fast: { directories: [DIRECTORY_IDS[1]] } });
  const disk = broker.logs.directories[0]?.context?.disk;
  if (disk === undefined) throw new Error('the directory has no monitor');
  if (isSlow) disk.recordWrite(300);
  return { disk, log: broker.partition('slow').log };
}

const produce = (batch: Buffer, acks = -1, name = 'slow') =>
  broker.ask(0, 9, { acks, timeoutMs: 1000, topicData: [{ name, partitionData: [{ index: 0, records: batch }] }] });
const resultOf = async ({ answer }: Asked) => (await answer).responses[0].partitionResponses[0];
const inSequence = (baseSequence: number) => records({ producerId: 9, producerEpoch: 0, baseSequence }, 'a');

/** Runs the next write of records. The first one is preceded by opening the segment's files. */
function runWrite(): void {
  if (broker.partition('slow').log.segments.at(-1)?.areIndexesOpen === false) runNext();
  runNext();
}

function runNext(): void {
  const [write] = files.threadedWrites;
  if (write === undefined) throw new Error('no write is waiting');
  write.wait();
}

describe('a partition on a slow disk', () => {
  it.each([1, -1])('responds to acks=%i only after the write, and delays no other directory', async (acks) => {
    const { disk, log } = await start();
    const asked = [0, 1, 2].map((sequence) => produce(inSequence(sequence), acks));
    const retry = produce(inSequence(0), acks);
    expect(await resultOf(produce(records({}, 'a'), acks, 'fast'))).toMatchObject({ errorCode: 0 });
    expect([log.logEndOffset, ...[...asked, retry].map(({ settled }) => settled())].filter(Boolean)).toEqual([]);
    runWrite();
    expect(await resultOf(retry)).toMatchObject({ errorCode: 0, baseOffset: 0 });
    expect([log.highWatermark, asked[1]?.settled()]).toEqual([1, undefined]);
    runWrite();
    expect(await Promise.all(asked.map(resultOf))).toMatchObject(
      [0, 1, 2].map((baseOffset) => ({ errorCode: 0, baseOffset })),
    );
    expect([readAll(log).length, disk.queuedBytes, files.threadedWrites.size]).toEqual([3, 0, 0]);
  });

  it.each([1, -1])('leaves acks=%i batches that are held when the disk becomes slow to a thread', async (acks) => {
    const { disk, log } = await start({}, false);
    const asked = [0, 1].map((sequence) => produce(inSequence(sequence), acks));
    disk.recordWrite(300);
    asked.push(produce(inSequence(2), acks));
    await turn();
    expect([log.logEndOffset, ...asked.map(({ settled }) => settled() !== undefined)]).toEqual([1, true, false, false]);
    log.finishWrites();
    expect(await Promise.all(asked.map(resultOf))).toMatchObject(
      [0, 1, 2].map((baseOffset) => ({ errorCode: 0, baseOffset })),
    );
    expect([readAll(log).length, disk.queuedBytes]).toEqual([3, 0]);
  });

  it('fails an acks=-1 append whose write fails and whose offset is committed again in the same turn', async () => {
    const { log } = await start();
    produce(records({}, 'other'), 1, 'fast');
    const lost = produce(records({}, 'lost'));
    files.failWith(FULL_DISK);
    runWrite();
    broker.partition('slow').append(records({}, 'kept'), true);
    expect(log.highWatermark).toBe(1);
    expect(await resultOf(lost)).toMatchObject({ errorCode: ErrorCode.KAFKA_STORAGE_ERROR });
  });

  it.each([1, -1])(
    'rejects an acks=%i append that is written after leadership is lost in a busy turn',
    async (acks) => {
      const { log } = await start();
      produce(records({}, 'other'), 1, 'fast');
      const asked = produce(records({}, 'a'), acks);
      broker.apply(partitionChange(topicId(0), 0, { leader: -1 }));
      log.finishWrites();
      log.updateHighWatermark(1);
      expect((await resultOf(asked)).errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    },
  );

  it('pauses a client whose held batch joins a backlog at the end of the turn', async () => {
    const { disk } = await start({}, false);
    produce(records({}, 'other'), 1, 'fast');
    const asked = produce(records({}, 'a'), 1);
    disk.recordWrite(300);
    disk.queuedBytes = MAX_QUEUED_BYTES / 2;
    await turn();
    expect(asked.isHeld()).toBe(true);
  });

  it('does not depend on the buffer of an acks=0 request', async () => {
    const { log } = await start();
    const batches = [records({}, 'a'), records({}, 'b')];
    for (const batch of batches) broker.partition('slow').append(batch, false);
    for (const batch of batches) batch.fill(0);
    log.finishWrites();
    expect(readAll(log).map((batch) => batch.isIntact())).toEqual([true, true]);
  });

  it('reuses the copy of a batch only after it has been written', async () => {
    const { log } = await start();
    const batches = [...'abcdef'].map((letter) => records({}, letter.repeat(50_000)));
    const append = (batch: Buffer) => broker.partition('slow').append(batch, false);
    for (const batch of batches.slice(0, 2)) append(batch);
    for (const batch of batches.slice(2)) {
      runWrite();
      append(batch);
    }
    log.finishWrites();
    expect(fs.readFileSync(log.segments[0]!.log.path).equals(Buffer.concat(batches))).toBe(true);
  });

  it('commits under flush.messages only after the flush', async () => {
    const { log } = await start({ 'flush.messages': '1' });
    const asked = produce(records({}, 'a'));
    runWrite();
    expect([log.logEndOffset, log.highWatermark]).toEqual([1, 0]);
    expect(await resultOf(asked)).toMatchObject({ errorCode: 0 });
    expect(log.recoveryPoint).toBe(1);
  });

  it.each([1, -1])('fails acks=%i appends after a failed write, although their offsets are reused', async (acks) => {
    const { disk, log } = await start();
    const lost = [produce(inSequence(0), acks), produce(inSequence(1), acks)];
    files.failWith(FULL_DISK);
    runWrite();
    const retries = [produce(inSequence(0), acks), produce(inSequence(1), acks)];
    for (const asked of lost) expect((await resultOf(asked)).errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
    await turn();
    log.finishWrites();
    expect(await Promise.all(retries.map(resultOf))).toMatchObject(
      [0, 1].map((baseOffset) => ({ errorCode: 0, baseOffset })),
    );
    expect([readAll(log).length, disk.queuedBytes, log.health.failure]).toEqual([2, 0, null]);
  });

  it('does not roll for a queued append if the write before it fails', async () => {
    const { log } = await start({ 'segment.bytes': '1048576' });
    const append = () => broker.partition('slow').append(records({}, 'x'.repeat(600_000)), true, COORDINATOR_ORIGIN);
    const appended = [append(), append()];
    files.failWith(FULL_DISK);
    runWrite();
    const storageError = expect.objectContaining({ code: ErrorCode.KAFKA_STORAGE_ERROR });
    expect(appended.map(({ completion }) => completion.error)).toEqual([storageError, storageError]);
    expect([log.segments.length, log.logEndOffset, append().baseOffset]).toEqual([1, 0, 0]);
  });

  it('rejects the append that a full index forces to roll if the write before it fails', async () => {
    const { log } = await start({ 'segment.index.bytes': '24' });
    const append = () => broker.partition('slow').append(records({}, 'x'.repeat(600_000)), true, COORDINATOR_ORIGIN);
    append();
    runWrite();
    append();
    files.failWith(FULL_DISK);
    expect(append).toThrow(expect.objectContaining({ code: ErrorCode.KAFKA_STORAGE_ERROR }));
    expect([log.logEndOffset, append().baseOffset]).toEqual([1, 1]);
  });

  it('keeps a transaction open if its marker could not be written', async () => {
    const { log } = await start();
    const partition = broker.partition('slow');
    const producer = { producerId: 9, producerEpoch: 0 };
    const guard = log.producers.startVerification(9, 0, 0, false);
    partition.append(records({ ...producer, baseSequence: 0, isTransactional: true }, 'a'), true, {
      ...COORDINATOR_ORIGIN,
      guard,
    });
    runWrite();
    const abort = () => {
      const marker = { ...producer, coordinatorEpoch: 0, isCommit: false, timestampMs: 1 };
      partition.append(encodeEndTxnMarker(marker), true, COORDINATOR_ORIGIN);
    };
    abort();
    files.failWith(FULL_DISK);
    runWrite();
    broker.append('slow', 'b');
    expect([log.highWatermark, log.lastStableOffset, log.producers.hasOpenTransaction(9, 0)]).toEqual([2, 0, true]);
    abort();
    runWrite();
    expect([log.lastStableOffset, log.abortedTransactions(0, 3)]).toEqual([3, [{ producerId: 9, firstOffset: 0 }]]);
  });

  it.each([1, -1])('gives up leadership without waiting for the disk, and rejects acks=%i appends', async (acks) => {
    const { log } = await start();
    const asked = produce(records({}, 'a'), acks);
    broker.apply(partitionChange(topicId(0), 0, { leader: -1 }));
    expect(log.logEndOffset).toBe(0);
    runWrite();
    expect((await resultOf(asked)).errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  });

  it('starts a new epoch after the appends of the previous one', async () => {
    const { log } = await start();
    broker.append('slow', 'a', 'b');
    for (const leader of [-1, 1]) broker.apply(partitionChange(topicId(0), 0, { leader }));
    expect([log.logEndOffset, broker.partition('slow').epochStartOffset]).toEqual([2, 2]);
  });

  it('pauses the connections that write to a backlog, and no others', async () => {
    const { log } = await start();
    const asked = Array.from({ length: 5 }, () => produce(records({}, 'x'.repeat(1_000_000)), 0));
    const other = produce(records({}, 'a'), 0, 'fast');
    expect([...asked, other].map(({ isHeld }) => isHeld())).toEqual([false, false, false, false, true, false]);
    log.finishWrites();
    await turn();
    expect([log.logEndOffset, asked[4]?.isHeld()]).toEqual([5, false]);
  });

  it('rejects appends with a retriable error when the queue of the directory is full', async () => {
    const { disk, log } = await start();
    disk.queuedBytes = MAX_QUEUED_BYTES;
    expect((await resultOf(produce(records({}, 'a')))).errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
    expect([files.threadedWrites.size, log.health.failure]).toEqual([0, null]);
  });

  it('writes the queue before a clean shutdown', async () => {
    await start();
    broker.append('slow', 'a', 'b');
    const restarting = broker.restart('clean');
    await turn();
    while (files.threadedWrites.size > 0) runNext();
    broker = await restarting;
    expect(broker.partition('slow').log.logEndOffset).toBe(2);
  });
});
