/**
 * The parts of a state machine over an internal topic: records and their encoding, operations that return records, and
 * a shard that replays them. The runtime hosts one shard for each partition that this broker leads. It appends the
 * records, waits for the high watermark, loads shards and reverts uncommitted changes.
 */

import type { AssertionFailure } from '../base/assert.ts';
import type { Logger } from '../base/logger.ts';
import type { PureSteps } from '../base/steps.ts';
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
  /** Asserts that the record is valid, because later leaders have to replay it too. */
  encode(record: Record): RecordBytes;
  /**
   * Returns null for an unknown type, which may be left over from an aborted upgrade. Throws a ProtocolError if the
   * bytes are not a valid record. The bytes belong to the log, so anything retained must be copied.
   */
  decode(key: Uint8Array, value: Uint8Array | null): Record | null;
}

/**
 * The result of an operation. The operation itself does not change any state that replaying its records would change.
 */
export interface CoordinatorResult<Record, Response = void> {
  readonly records: readonly Record[];
  /** Returned to the client once the records, and all earlier records, are committed. */
  readonly response: Response;
  /**
   * False if the operation has already changed the state, so the records must not be replayed. Such records are always
   * atomic.
   */
  readonly replay: boolean;
  /** The operation read only committed state, so a result without records can be returned immediately. */
  readonly isCommitted?: boolean;
  /** All records go into one batch. If they do not fit, none is written. */
  readonly isAtomic: boolean;
  /** Called as soon as the records are in the log, with the offset of the last one. */
  readonly onWritten?: (lastOffset: number) => void;
  /** Called once the records are committed (with NONE) or have failed (with the append's error code). */
  readonly onSettled?: (errorCode: number) => void;
}

/**
 * An operation that may take long returns steps, and yields after each member or topic. Neither the shard nor its
 * metadata changes between the steps.
 */
export type OperationOutcome<Record, Response> =
  CoordinatorResult<Record, Response> | PureSteps<CoordinatorResult<Record, Response>>;

/** The transaction that an operation's records belong to. They take effect with its end marker. */
export interface TransactionalWrite {
  readonly producerId: number;
  readonly producerEpoch: number;
  /** Null if the transaction is already open in the log. */
  readonly guard: VerificationGuard | null;
}

export interface CoordinatorShard<Record> {
  /**
   * The only place where state changes. `producerId` identifies an open transaction or is NO_PRODUCER_ID. `timestampMs`
   * is the time at which the record was written.
   */
  replay(offset: number, producerId: number, record: Record, timestampMs: number): void;
  /** Ends a producer's transaction: its records either take effect or are dropped. */
  replayEndTransactionMarker?(offset: number, producerId: number, isCommit: boolean): void;
  /** Called while loading if the producer's transaction has ended, but its marker is not in the log. */
  onMissingMarker?(producerId: number): void;
  /** Called after the whole log has been replayed, before the first operation. */
  onLoaded(): void;
  /**
   * Called when the cluster metadata changes. Not called during loading, when the shard reads `context.image()`
   * instead.
   */
  onMetadataUpdate?(delta: MetadataDelta, image: MetadataImage): void;
  /** Called when this broker no longer coordinates the partition, or before the state is reloaded. */
  onUnloaded(): void;
}

/** A group without members, or a transactional id without an open transaction. */
export interface IdleEntry {
  readonly id: string;
  /** The wall-clock time of its last use. */
  readonly idleSinceMs: number;
}

export type IdleFilter = (id: string, idleSinceMs: number) => boolean;

/** Lets an operator delete the groups or transactional ids that are not in use. */
export interface IdleIds {
  /** Offers each idle id to `isSelected` until `isDone`, and resolves with the ids that it has deleted. */
  deleteIdle(isSelected: IdleFilter, isDone?: () => boolean): Promise<string[]>;
}

/** The services that the runtime provides to a shard. */
export interface ShardContext<Record> {
  readonly partition: number;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** The memory that idle entries may take as objects. Beyond it, they are packed. */
  readonly unpackedBytes: number;
  /** The shard's timers, which are cancelled when it is unloaded. */
  readonly deadlines: DeadlineQueue;
  /** Separates the shard's committed state from state that is appended but not yet committed. */
  readonly timeline: Timeline;
  /** Returns the committed cluster metadata. */
  readonly image: () => MetadataImage;
  /** Runs an internal operation, for example from a timer. Failures are logged. */
  submit(name: string, operation: () => OperationOutcome<Record, unknown>): void;
  /** Like `submit`, but rejects with a KafkaError so that the caller can handle the failure. */
  write<Response>(operation: () => CoordinatorResult<Record, Response>): Promise<Response>;
  /** Returns this broker's leader epoch for the partition. It can increase while the shard stays loaded. */
  leaderEpoch(): number;
  /** Called when an assertion fails outside of any request. */
  readonly onBug: (failure: AssertionFailure) => void;
}
