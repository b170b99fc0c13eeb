/**
 * A controller operation: a pure function from the state and a request to records and a response. The controller
 * replays the records and responds once they are committed. If it throws a KafkaError, that error is returned and
 * nothing is written.
 */

import type { PureSteps } from '../base/steps.ts';
import type { MetadataImage } from '../metadata/image.ts';
import type { MetadataRecord } from '../metadata/records.ts';
import type { Random } from '../runtime/runtime.ts';
import type { ControllerConfig, SettingReports, TopicConfigValidator } from './controller-config.ts';
import type { HeartbeatTracker } from './heartbeat-tracker.ts';
import type { LogReports } from './partitions/log-reports.ts';

export interface OperationContext {
  /** The state including all scheduled records, committed or not. */
  readonly image: MetadataImage;
  /** The offset of the first record that this operation would write. */
  readonly nextOffset: number;
  readonly config: ControllerConfig;
  readonly configRules: TopicConfigValidator;
  /** Absent unless this controller replaces a ZooKeeper. */
  readonly reports?: SettingReports | undefined;
  readonly random: Random;
  /** Broker sessions, which are not stored in the log. */
  readonly heartbeats: HeartbeatTracker;
  readonly logReports: LogReports;
  readonly monotonicMs: number;
  /** Wall-clock time, for values that outlive this process. */
  readonly nowMs: number;
  /** The finalized kraft.version. */
  readonly kraftVersion: number;
}

export interface KraftVersionChange {
  readonly level: number;
  readonly validateOnly: boolean;
}

export interface OperationResult<T> {
  readonly records: readonly MetadataRecord[];
  readonly response: T;
  /**
   * The new level of kraft.version, which raft writes itself before the records. If the voters are not ready, the
   * operation is rejected and nothing is written.
   */
  readonly kraftVersion?: KraftVersionChange;
  /** The records may be split into several batches, each of which leaves a valid state. */
  readonly isDivisible?: boolean;
  /** The conditions that a periodic task has found. Each is logged once while it lasts. */
  readonly warnings?: readonly string[];
  /** Updates soft state after the records are replayed and before they are committed. */
  readonly afterReplay?: () => void;
}

/**
 * Called with the number of partitions before they are created or deleted. Throws a KafkaError if that is not allowed.
 */
export type CountPartitions = (partitions: number) => void;

/**
 * An operation on many topics or other resources. It runs in slices, as do the encoding and the replay of its records,
 * and later operations wait for it. Its records must not depend on their offsets, which may change between the slices.
 */
export type OperationSteps<T> = PureSteps<OperationResult<T>>;

export type Operation<T> = (context: OperationContext) => OperationResult<T> | OperationSteps<T>;

/** Kafka's limit on the records of one user request. */
export const MAX_RECORDS_PER_USER_OPERATION = 10_000;

/** The maximum number of records per batch for a divisible operation. */
export const MAX_RECORDS_PER_BATCH = 10_000;
