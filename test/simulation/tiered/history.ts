/**
 * Every batch that any leader has appended to a partition, which is what the checkers of tiered storage compare with. The
 * leader epochs form a tree, because a new leader may continue before the end of its predecessor. A log is a path in it.
 */
import {
  baseOffsetAt,
  batchSizeAt,
  isControlAt,
  isTransactionalAt,
  maxTimestampAt,
  nextOffsetAt,
  partitionLeaderEpochAt,
  producerIdAt,
} from '../../../src/protocol/batch/batch.ts';
import { readEndTxnMarker } from '../../../src/protocol/batch/control-batch.ts';
import { type RecordData, readRecords } from '../../../src/protocol/batch/record.ts';
import type { UnifiedLog } from '../../../src/storage/log/unified-log.ts';

export class Batch {
  readonly bytes: Buffer;
  readonly baseOffset: number;
  readonly nextOffset: number;
  readonly epoch: number;
  readonly producerId: number;
  readonly maxTimestamp: number;
  readonly isControl: boolean;
  readonly isTransactional: boolean;
  /** The remote segments that have ever held the batch, as object keys without a suffix. */
  readonly copies = new Set<string>();
  #records: readonly RecordData[] | undefined;

  constructor(bytes: Buffer) {
    this.bytes = bytes;
    this.baseOffset = baseOffsetAt(bytes, 0);
    this.nextOffset = nextOffsetAt(bytes, 0);
    this.epoch = partitionLeaderEpochAt(bytes, 0);
    this.producerId = producerIdAt(bytes, 0);
    this.maxTimestamp = maxTimestampAt(bytes, 0);
    this.isControl = isControlAt(bytes, 0);
    this.isTransactional = isTransactionalAt(bytes, 0);
  }

  get records(): readonly RecordData[] {
    this.#records ??= readRecords(this.bytes);
    return this.#records;
  }
}

export function* splitBatches(bytes: Buffer): Generator<Buffer> {
  for (let at = 0; at < bytes.length; at += batchSizeAt(bytes, at))
    yield bytes.subarray(at, at + batchSizeAt(bytes, at));
}

interface Epoch {
  /** The epoch of the record before the first batch, or -1 if the leader's log had none. */
  readonly parent: number;
  readonly batches: Batch[];
}

export class History {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  /** The highest log start offset for which there has been a cause. */
  allowedStart = 0;
  /** The offset after the last record that has ever been uploaded. */
  uploadedEnd = 0;
  hadUncleanElection = false;
  wasDisabled = false;
  /** Whether a broker may have missed the request to disable tiering. It then suspects a rollback, and keeps the segments. */
  mayBeKept = false;
  readonly #epochs = new Map<number, Epoch>();

  constructor(topic: string, topicId: string, partition: number) {
    this.topic = topic;
    this.topicId = topicId;
    this.partition = partition;
  }

  get name(): string {
    return `${this.topic}-${this.partition}`;
  }

  /** The batches of all paths. */
  get all(): Batch[] {
    return [...this.#epochs.values()].flatMap(({ batches }) => batches);
  }

  /** The path to the last batch of the latest epoch. Without an unclean election, it has every committed batch. */
  get latest(): Batch[] {
    return this.#path(Math.max(...this.#epochs.keys()), Number.POSITIVE_INFINITY);
  }

  allowUploaded(): void {
    this.allowedStart = Math.max(this.allowedStart, this.uploadedEnd);
  }

  /** A batch replaces those whose write has failed at the same offsets. */
  appended(log: UnifiedLog, batch: Batch): void {
    const epoch = this.#epochs.get(batch.epoch) ?? {
      parent: log.leaderEpochCache.epochFor(batch.baseOffset - 1),
      batches: [],
    };
    this.#epochs.set(batch.epoch, epoch);
    const { batches } = epoch;
    batches.length = batches.findLastIndex(({ nextOffset }) => nextOffset <= batch.baseOffset) + 1;
    batches.push(batch);
  }

  find(epoch: number, baseOffset: number): Batch | undefined {
    return this.#epochs.get(epoch)?.batches.find((batch) => batch.baseOffset === baseOffset);
  }

  /** The batches that precede the end of a replica. It is empty if the replica knows the epoch of no record. */
  pathOf({ leaderEpochCache, logEndOffset }: UnifiedLog): Batch[] {
    return this.#path(leaderEpochCache.epochFor(logEndOffset - 1), logEndOffset);
  }

  #path(number: number, endOffset: number): Batch[] {
    const epoch = this.#epochs.get(number);
    if (epoch === undefined) return [];
    const own = epoch.batches.filter(({ baseOffset }) => baseOffset < endOffset);
    return epoch.parent < number ? this.#path(epoch.parent, own[0]?.baseOffset ?? endOffset).concat(own) : own;
  }
}

/** Returns the batches that a consumer receives. With `readCommitted`, an open transaction counts as aborted. */
export function visibleBatches(path: readonly Batch[], readCommitted: boolean): Batch[] {
  const commits = new Map<number, boolean>();
  const isVisible = ({ bytes, producerId, isControl, isTransactional }: Batch): boolean => {
    if (isControl) commits.set(producerId, readEndTxnMarker(bytes, 0)?.isCommit === true);
    return !isControl && !(readCommitted && isTransactional && commits.get(producerId) !== true);
  };
  return path.toReversed().filter(isVisible).reverse();
}
