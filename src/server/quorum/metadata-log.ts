/**
 * Raft's log, stored in the partition `__cluster_metadata-0`. As in Kafka, it is opened as if after an unclean shutdown
 * with recovery point 0, so every batch is checked on each start. The log directories' checkpoints do not include it.
 *
 * A full disk does not stop the node. Records that cannot be written wait in memory, in order. They count as appended
 * but not as durable, so nothing is committed before it is in the file. While the disk is slow, records wait in the
 * same way until `sync` has a thread write them.
 */
import { join } from 'node:path';
import { assert } from '../../base/assert.ts';
import { METADATA_TOPIC_ID } from '../../base/uuid.ts';
import { forEachBatch, lastOffsetAt, partitionLeaderEpochAt } from '../../protocol/batch/batch.ts';
import type { OffsetAndEpoch, RaftLog } from '../../raft/log/raft-log.ts';
import type { SnapshotId } from '../../raft/raft-client.ts';
import { makePrivateDirectory } from '../../runtime/files/private-files.ts';
import { COMPLETE } from '../../storage/log/completion.ts';
import { DEFAULT_LOG_CONFIG, NEVER_MS } from '../../storage/log/log-config.ts';
import { isOutOfSpace, isShortage, type LogContext } from '../../storage/log/log-context.ts';
import { UnifiedLog } from '../../storage/log/unified-log.ts';
import type { LogSegment } from '../../storage/segment/log-segment.ts';
import { MetadataTail } from './metadata-tail.ts';

export const METADATA_TOPIC = '__cluster_metadata';

export interface MetadataLogSettings {
  /** `metadata.log.segment.bytes`. */
  readonly segmentBytes: number;
  /** `metadata.log.segment.ms`. */
  readonly segmentMs: number;
  /** The log directory that holds the partition. */
  readonly directory: string;
}

export class MetadataLog implements RaftLog {
  readonly #log: UnifiedLog;
  readonly #tail: MetadataTail;
  readonly #context: LogContext;
  /** Batches that are not written yet because the disk is full or slow. They logically follow the end of the file. */
  #held: Uint8Array[] = [];
  #heldBytes = 0;
  /** Whether there are held batches and they wait for a slow disk, not for space. */
  #waitsForThread = false;
  /** The held batches that a thread is writing. */
  #writing: Buffer | null = null;
  #stalled = Promise.withResolvers<void>();
  #closed = false;
  /** The end of the file has been checked in this event-loop turn. */
  #isHealed = false;
  /** The epoch at the start of a log that begins after a snapshot. */
  #startEpoch = 0;

  private constructor(log: UnifiedLog, context: LogContext) {
    this.#log = log;
    this.#context = context;
    this.#tail = new MetadataTail(context.clock, context.logger);
    log.onWriteEnded(({ isWritten }) => {
      if (isWritten && this.#writing !== null) this.#noteWritten(this.#writing);
      this.#writing = null;
    });
  }

  static open(context: LogContext, settings: MetadataLogSettings): MetadataLog {
    const path = join(settings.directory, `${METADATA_TOPIC}-0`);
    // The log contains SCRAM keys and the passwords in broker configs.
    makePrivateDirectory(context.files, path);
    const log = UnifiedLog.open(context, {
      path,
      topic: METADATA_TOPIC,
      partition: 0,
      topicId: METADATA_TOPIC_ID,
      config: {
        ...DEFAULT_LOG_CONFIG,
        segmentBytes: settings.segmentBytes,
        segmentMs: settings.segmentMs,
        // Only snapshots decide which segments of this log are deleted.
        retentionMs: -1,
        retentionBytes: -1,
        maxMessageBytes: MAX_BATCH_BYTES,
        messageTimestampAfterMaxMs: NEVER_MS,
      },
      clean: false,
      recoveryPoint: 0,
      logStartOffset: 0,
      startsAnywhere: true,
    });
    return new MetadataLog(log, context);
  }

  /** The underlying partition log. */
  get partitionLog(): UnifiedLog {
    return this.#log;
  }

  startOffset(): number {
    return this.#log.logStartOffset;
  }

  endOffset(): number {
    const last = this.#held.at(-1);
    return last === undefined ? this.#log.logEndOffset : endOf(last);
  }

  lastEpoch(): number {
    const last = this.#held.at(-1);
    if (last !== undefined) return lastEpochOf(last);
    return this.#log.latestEpoch >= 0 ? this.#log.latestEpoch : this.#startEpoch;
  }

  /** Includes batches that are not written yet: a leader must not report an earlier end to its followers. */
  endOffsetForEpoch(epoch: number): OffsetAndEpoch {
    let end = this.#endInFile(epoch);
    for (const held of this.#held) {
      forEachBatch(held, (bytes, at) => {
        const batchEpoch = partitionLeaderEpochAt(bytes, at);
        if (batchEpoch <= epoch) end = { offset: lastOffsetAt(bytes, at) + 1, epoch: batchEpoch };
      });
    }
    return end;
  }

  #endInFile(epoch: number): OffsetAndEpoch {
    const end = this.#log.endOffsetForEpoch(epoch);
    if (end.endOffset >= 0) return { offset: end.endOffset, epoch: end.leaderEpoch };
    // An epoch after all known ones ends at the log end offset, and one before them at the log start offset.
    const lastEpoch = this.#log.latestEpoch >= 0 ? this.#log.latestEpoch : this.#startEpoch;
    if (epoch > lastEpoch) return { offset: this.#log.logEndOffset, epoch: lastEpoch };
    return { offset: this.startOffset(), epoch: this.#startEpoch };
  }

  append(batches: Uint8Array): void {
    const mayWait = this.#heldBytes + batches.length <= MAX_SLOW_BYTES;
    if (!mayWait) this.#stopWaitingForThread();
    if (this.#held.length === 0) {
      this.#waitsForThread = mayWait && this.#log.isSlow;
      if (!this.#waitsForThread && this.#tryToWrite(batches)) return;
    }
    this.#held.push(Buffer.from(batches));
    this.#heldBytes += batches.length;
    assert(this.#heldBytes <= MAX_HELD_BYTES, 'the disk is full and too much metadata is buffered in memory');
    if (this.#held.length === 1 && !this.#waitsForThread) this.#waitForSpace();
  }

  #waitForSpace(): void {
    this.#waitsForThread = false;
    this.#reportFullDisk();
  }

  #reportFullDisk(): void {
    this.#context.logger.error(
      'The disk of __cluster_metadata-0 is full. Metadata changes are paused until space is available',
    );
    this.#stalled.resolve();
  }

  /**
   * Also waits for disk space. The promise stays pending if the log is closed in the meantime, because the waiting
   * batches are then never committed.
   */
  async sync(): Promise<void> {
    let isFull = false;
    for (;;) {
      this.#heal();
      if (this.#writeHeld() && (!this.#waitsForThread || (await this.#writeInThread()))) {
        try {
          await this.#log.flush();
          if (isFull && (this.#held.length === 0 || this.#waitsForThread)) this.#stalled = Promise.withResolvers();
          return;
        } catch (error) {
          if (!isShortage(error) || this.#log.health.failure !== null) throw error;
          // The records fit in the last block of their file, but the epoch file could not be written.
          if (!isFull && isOutOfSpace(error)) this.#reportFullDisk();
          isFull = true;
        }
      }
      do await this.#pause();
      while (isFull && !this.#hasSpace(1));
    }
  }

  waitsForSpace(): boolean {
    return this.#held.length > 0 && !this.#waitsForThread && this.#heldBytes < MAX_HELD_BYTES / 2;
  }

  /** Resolves once changes have to wait for disk space. */
  whenStalled(): Promise<void> {
    return this.#stalled.promise;
  }

  #tryToWrite(batches: Uint8Array): boolean {
    try {
      this.#log.appendAsFollower(asBuffer(batches));
    } catch (error) {
      if (isOutOfSpace(error)) return false;
      throw error;
    }
    this.#tail.note(this.#log.segments.at(-1) as LogSegment, batches);
    return true;
  }

  /** Writes the batches that are held now. Returns false if the disk is full. */
  async #writeInThread(): Promise<boolean> {
    const bytes = Buffer.concat(this.#held);
    try {
      const completion = this.#log.appendAsFollower(bytes, true)?.completion ?? COMPLETE;
      // The write is synchronous if the disk has recovered or the segment is full.
      if (completion.isWritten) this.#noteWritten(bytes);
      else if (completion.error === null) this.#writing = bytes;
      await completion.done;
      return true;
    } catch (error) {
      if (!isOutOfSpace(error)) throw error;
      if (this.#waitsForThread) this.#waitForSpace();
      return false;
    }
  }

  /** Releases the held batches that are now in the file. */
  #noteWritten(bytes: Buffer): void {
    this.#tail.note(this.#log.segments.at(-1) as LogSegment, bytes);
    this.#held = this.#held.filter((batches) => endOf(batches) > this.#log.logEndOffset);
    this.#heldBytes -= bytes.length;
    if (this.#held.length === 0) this.#waitsForThread = false;
  }

  /** Blocks until the batches that wait for a slow disk are written, or the disk turns out to be full. */
  #stopWaitingForThread(): void {
    this.#log.finishWrites();
    if (!this.#waitsForThread) return;
    this.#waitsForThread = false;
    let hasSpace = true;
    while (hasSpace && this.#held.length > 0) hasSpace = this.#writeFirstHeld();
    if (!hasSpace) this.#waitForSpace();
  }

  /** Returns false if the disk is full. */
  #writeFirstHeld(): boolean {
    if (!this.#tryToWrite(this.#held[0] as Uint8Array)) return false;
    this.#heldBytes -= (this.#held.shift() as Uint8Array).length;
    return true;
  }

  /** A thread's write in progress would look like that of another process. */
  #heal(): void {
    if (this.#writing === null) this.#tail.heal();
  }

  /** Returns true if no batch is left waiting for space. If the disk is slow, the rest is left to a thread. */
  #writeHeld(): boolean {
    if (this.#held.length === 0 || this.#waitsForThread) return true;
    if (!this.#hasSpace(MIN_FREE_BYTES + this.#heldBytes)) return false;
    while (this.#held.length > 0 && !this.#waitsForThread) {
      if (!this.#writeFirstHeld()) return false;
      this.#waitsForThread = this.#held.length > 0 && this.#heldBytes <= MAX_SLOW_BYTES && this.#log.isSlow;
    }
    this.#stalled = Promise.withResolvers();
    this.#context.logger.info('Disk space is available again for __cluster_metadata-0');
    return true;
  }

  /** Every failed write logs an error, so writes are retried only when the disk has free space. */
  #hasSpace(bytes: number): boolean {
    const { totalBytes, usableBytes } = this.#context.files.freeBytesSync(this.#log.directory);
    return totalBytes === 0 || usableBytes >= bytes;
  }

  #pause(): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#context.timers.after(RETRY_MS, () => !this.#closed && resolve(), { unref: true });
    return promise;
  }

  read(offset: number, maxBytes: number): Uint8Array {
    this.#healOnce();
    if (offset >= this.#log.logEndOffset) return this.#readHeld(offset);
    const slice = this.#log.read(offset, maxBytes, { maxOffset: this.#log.logEndOffset, minOneBatch: true });
    const bytes = slice.toBuffer();
    return bytes.subarray(
      0,
      forEachBatch(bytes, () => true),
    );
  }

  /** Checks at most once per turn, because a leader reads for each follower and a cluster may have hundreds. */
  #healOnce(): void {
    if (this.#isHealed) return;
    this.#heal();
    this.#isHealed = true;
    this.#context.timers.soon(() => {
      this.#isHealed = false;
    });
  }

  /** Committed records must be readable even without disk space, because topic deletions are what free it. */
  #readHeld(offset: number): Uint8Array {
    const held = this.#held.find((batches) => endOf(batches) > offset);
    if (held === undefined) return NOTHING;
    let start = 0;
    forEachBatch(held, (bytes, at, size) => {
      if (lastOffsetAt(bytes, at) < offset) start = at + size;
    });
    return held.subarray(start);
  }

  truncateTo(offset: number): void {
    this.#stopWaitingForThread();
    this.#tail.forget();
    this.#dropHeld(offset);
    this.#log.truncateTo(offset);
  }

  truncateFully(to: SnapshotId): void {
    this.#stopWaitingForThread();
    this.#tail.forget();
    this.#dropHeld(0);
    this.#log.truncateFullyAndStartAt(to.endOffset);
    this.#startEpoch = to.epoch;
  }

  /**
   * This log is never compacted, and acknowledged batches were synced with all earlier ones. A gap therefore means that
   * segments before a snapshot were being removed, or that the batches after it were never acknowledged.
   */
  settleGaps(covered: number): void {
    const log = this.#log;
    for (let gapAt = log.gapAt; gapAt !== null; gapAt = log.gapAt) {
      const end = gapAt;
      const behind = log.segments.find(({ baseOffset }) => baseOffset > end)?.baseOffset ?? log.logEndOffset;
      if (behind > covered) this.truncateTo(end);
      else {
        log.updateHighWatermark(log.logEndOffset);
        log.deleteRecordsBefore(behind, 'a snapshot that covers the gap in the log');
        log.deleteOldSegments();
      }
    }
  }

  deleteBefore(snapshot: SnapshotId): void {
    if (snapshot.endOffset > this.#log.logEndOffset) this.#stopWaitingForThread();
    // The snapshot includes records that are still waiting for disk space. The log will be trimmed at the next
    // snapshot.
    if (snapshot.endOffset > this.#log.logEndOffset) return;
    this.#tail.forget();
    this.#log.updateHighWatermark(this.#log.logEndOffset);
    this.#log.deleteRecordsBefore(snapshot.endOffset);
    this.#log.deleteOldSegments();
    this.#startEpoch = snapshot.epoch;
  }

  sizeInBytes(): number {
    return this.#log.sizeInBytes;
  }

  async close(): Promise<void> {
    this.#closed = true;
    this.#heal();
    try {
      this.#stopWaitingForThread();
      await this.#log.close();
    } catch (error) {
      // A full disk has already been logged, and each start checks the whole log anyway.
      if (!isOutOfSpace(error)) throw error;
    }
  }

  #dropHeld(offset: number): void {
    if (this.#held.length === 0) return;
    this.#held = this.#held.filter((batch) => endOf(batch) <= offset);
    this.#heldBytes = this.#held.reduce((bytes, batch) => bytes + batch.length, 0);
    if (this.#held.length === 0) this.#stalled = Promise.withResolvers();
  }
}

const NOTHING = new Uint8Array(0);
/** The most bytes that may wait for disk space. Beyond this the node stops, as after any other metadata log failure. */
const MAX_HELD_BYTES = 16 * 1024 * 1024;
/** The most bytes that may wait for a slow disk. Beyond this, appends block until they are written. */
const MAX_SLOW_BYTES = 4 * 1024 * 1024;
const MIN_FREE_BYTES = 64 * 1024;
const RETRY_MS = 500;

/** Returns the offset after a group of batches. */
function endOf(batches: Uint8Array): number {
  let end = 0;
  forEachBatch(batches, (bytes, at) => {
    end = lastOffsetAt(bytes, at) + 1;
  });
  return end;
}

/** A fetched group of batches may span several epochs. */
function lastEpochOf(batches: Uint8Array): number {
  let epoch = 0;
  forEachBatch(batches, (bytes, at) => {
    epoch = partitionLeaderEpochAt(bytes, at);
  });
  return epoch;
}

/** Kafka's maximum metadata log batch is 8 MiB. */
const MAX_BATCH_BYTES = 8 * 1024 * 1024 + 1024;

function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
