/**
 * Delivers committed batches to listeners. Each listener receives every batch exactly once and in order, after the
 * snapshot that precedes it. A listener is told that its own node is the leader only after it has received all batches
 * of earlier epochs. A corrupt or out-of-sequence batch stops the node.
 */
import { KtsError } from '../../base/kts-error.ts';
import {
  baseOffsetAt,
  batchIntegrity,
  batchSizeAt,
  isControlAt,
  lastOffsetAt,
  nextOffsetAt,
} from '../../protocol/batch/batch.ts';
import type { LeaderAndEpoch, RaftListener } from '../raft-client.ts';
import type { RaftState } from '../raft-state.ts';
import { BOOTSTRAP_SNAPSHOT, batchTimes, batchValues, compareSnapshotIds } from './snapshot-files.ts';

const READ_BYTES = 1 << 20;

interface Reader {
  readonly listener: RaftListener;
  /** The offset of the next batch to deliver to the listener. */
  nextOffset: number;
  /** The leader most recently reported to the listener. */
  leader: LeaderAndEpoch;
}

export class CommittedDelivery {
  readonly #state: RaftState;
  readonly #readers: Reader[] = [];

  constructor(state: RaftState) {
    this.#state = state;
  }

  /** Registers a listener. Returns a function that brings it up to date and one that removes it. */
  add(listener: RaftListener): { readonly catchUp: () => void; readonly remove: () => void } {
    const reader: Reader = { listener, nextOffset: 0, leader: { leaderId: -1, epoch: -1 } };
    this.#readers.push(reader);
    return {
      catchUp: () => this.#catchUp(reader),
      remove: () => {
        const index = this.#readers.indexOf(reader);
        if (index >= 0) this.#readers.splice(index, 1);
      },
    };
  }

  deliver(): void {
    for (const reader of [...this.#readers]) this.#catchUp(reader);
  }

  notifyLeaderChange(): void {
    for (const reader of [...this.#readers]) this.#notifyLeaderChange(reader);
  }

  #catchUp(reader: Reader): void {
    const end = this.#state.quorum.highWatermark;
    if (end >= 0) this.#loadSnapshot(reader);
    while (reader.nextOffset < end) {
      const bytes = this.#state.log.read(reader.nextOffset, READ_BYTES);
      // The log may contain batches that are not readable yet. They are delivered once they are durable.
      if (bytes.length === 0) break;
      for (let at = 0; at < bytes.length && reader.nextOffset < end; at += batchSizeAt(bytes, at)) {
        checkBatch(bytes, at, reader.nextOffset);
        if (nextOffsetAt(bytes, at) > reader.nextOffset) deliverBatch(reader, bytes, at);
      }
    }
    this.#notifyLeaderChange(reader);
  }

  /**
   * A listener that needs records from before the log start offset begins with the latest snapshot. Everything in a
   * snapshot is committed, even if a new leader still reports a lower high watermark.
   */
  #loadSnapshot(reader: Reader): void {
    const latest = this.#state.snapshots.latest();
    if (latest === null || compareSnapshotIds(latest, BOOTSTRAP_SNAPSHOT) === 0) return;
    const isBehind = reader.nextOffset === 0 || reader.nextOffset < this.#state.log.startOffset();
    if (!isBehind) return;
    reader.listener.onSnapshot(this.#state.snapshots.read(latest));
    reader.nextOffset = latest.endOffset;
  }

  #notifyLeaderChange(reader: Reader): void {
    const { leaderId, epoch, epochStartOffset } = this.#state.quorum;
    if (epochStartOffset >= 0 && reader.nextOffset <= epochStartOffset) return;
    if (epoch === reader.leader.epoch && leaderId === reader.leader.leaderId) return;
    reader.leader = { leaderId, epoch };
    reader.listener.onLeaderChange(reader.leader);
  }
}

function checkBatch(bytes: Uint8Array, at: number, nextOffset: number): void {
  if (batchIntegrity(bytes, at, bytes.length) > 0 && baseOffsetAt(bytes, at) <= nextOffset) return;
  throw new KtsError(`The metadata log is corrupt: there is no valid batch at offset ${nextOffset}.`, {
    hint: 'Check the disk, then restore the directory from a backup or from another controller.',
  });
}

function deliverBatch(reader: Reader, bytes: Uint8Array, at: number): void {
  const { epoch, timestampMs } = batchTimes(bytes, at);
  reader.nextOffset = nextOffsetAt(bytes, at);
  let values: readonly Uint8Array[] | undefined;
  reader.listener.onCommit({
    baseOffset: baseOffsetAt(bytes, at),
    lastOffset: lastOffsetAt(bytes, at),
    epoch,
    appendTimestampMs: timestampMs,
    sizeInBytes: batchSizeAt(bytes, at),
    // The listeners on the leader already have the records that they appended.
    get values() {
      values ??= isControlAt(bytes, at) ? [] : batchValues(bytes, at);
      return values;
    },
  });
}
