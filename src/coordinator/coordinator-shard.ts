/**
 * The parts of a state machine over an internal topic: records with their encoding, operations that return records, and
 * a shard that replays them. The runtime hosts one shard for each partition that this broker leads. It appends the
 * records, waits for the high watermark, loads shards, and reverts what is not committed.
 */
import type { AssertionFailure } from '../base/assert.ts';
import type { Logger } from '../base/logger.ts';
import type { MetadataDelta } from '../metadata/delta.ts';
import type { MetadataImage } from '../metadata/image.ts';
import type { VerificationGuard } from '../protocol/batch/append-origin.ts';
import type { Clock, Random } from '../runtime/runtime.ts';
import type { DeadlineQueue } from './deadlines.ts';
import type { Timeline } from './timeline.ts';

export interface RecordBytes {
  readonly key: Buffer;
  readonly value: Buffer | null;
}

export interface RecordSerde<Record> {
  /** Asserts every rule that a record has to follow, because later leaders replay it too. */
  encode(record: Record): RecordBytes;
  /**
   * Returns null for an unknown type, which may be left over from an aborted upgrade. Throws a ProtocolError when the
   * bytes are no record of the topic. The bytes belong to the log: what is to last must be copied.
   */
  decode(key: Uint8Array, value: Uint8Array | null): Record | null;
}

/** What an operation returns. The operation itself changes nothing that replaying its records would change. */
export interface CoordinatorResult<Record, Response = void> {
  readonly records: readonly Record[];
  /** Returned to the client once the records, and all records before them, are committed. */
  readonly response: Response;
  /**
   * False when the operation has already changed the state, so that the records need not be replayed. Such records are
   * always atomic.
   */
  readonly replay: boolean;
  /** The operation has looked at committed state only: without records, its answer waits for nothing. */
  readonly isCommitted?: boolean;
  /** All records go into one batch. If they do not fit, none is written. */
  readonly isAtomic: boolean;
  /** Runs as soon as the records are in the log, with the offset of the last one. */
  readonly onWritten?: (lastOffset: number) => void;
  /** Runs once the records are committed (NONE) or have failed, with the error code of the append. */
  readonly onSettled?: (errorCode: number) => void;
}

/** The transaction that the records of an operation are part of: they take effect with its end marker. */
export interface TransactionalWrite {
  readonly producerId: number;
  readonly producerEpoch: number;
  /** Null when the log knows the transaction already. */
  readonly guard: VerificationGuard | null;
}

export interface CoordinatorShard<Record> {
  /**
   * The only place where state changes. `producerId` is that of an open transaction, else NO_PRODUCER_ID; `timestampMs` tells when the
   * record was written.
   */
  replay(offset: number, producerId: number, record: Record, timestampMs: number): void;
  /** The transaction of a producer has ended: its records take effect now, or are dropped. */
  replayEndTransactionMarker?(offset: number, producerId: number, isCommit: boolean): void;
  /** The whole log has been replayed, and operations will follow. */
  onLoaded(): void;
  /** The cluster's metadata has changed. Not called while the shard is loaded: it looks at `context.image()` then. */
  onMetadataUpdate?(delta: MetadataDelta, image: MetadataImage): void;
  /** This broker no longer coordinates the partition, or the state is about to be loaded anew. */
  onUnloaded(): void;
}

/** What the runtime gives a shard. */
export interface ShardContext<Record> {
  readonly partition: number;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** The shard's timers, which end with it. */
  readonly deadlines: DeadlineQueue;
  /** Separates the committed state of the shard from the state that is only appended. */
  readonly timeline: Timeline;
  /** The committed metadata of the cluster. */
  readonly image: () => MetadataImage;
  /** Runs an operation that no request asked for, such as a timer's. A failure is logged. */
  submit(name: string, operation: () => CoordinatorResult<Record, unknown>): void;
  /** Like `submit`, for a caller that handles the failure: rejects with a KafkaError. */
  write<Response>(operation: () => CoordinatorResult<Record, Response>): Promise<Response>;
  /** The epoch in which this broker leads the partition. It can rise while the shard stays loaded. */
  leaderEpoch(): number;
  /** An invariant does not hold outside of any request. */
  readonly onBug: (failure: AssertionFailure) => void;
}
