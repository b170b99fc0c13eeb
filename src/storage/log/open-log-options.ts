/** What is known of a log before its directory is read. */
import type { Uuid } from '../../base/uuid.ts';
import type { LogConfig } from './log-config.ts';

export interface OpenLogOptions {
  /** The partition's own directory; it is made when absent. */
  readonly path: string;
  /** Id of the log directory that it lies in. */
  readonly directoryId?: Uuid;
  readonly topic: string;
  readonly partition: number;
  /** Null for a log that was found on the disk: any topic id in `partition.metadata` is accepted. */
  readonly topicId: Uuid | null;
  readonly config: LogConfig;
  /** The last stop was clean: indexes and snapshots are believed. */
  readonly clean: boolean;
  /** Offsets below are known to be on the disk. */
  readonly recoveryPoint: number;
  /** From the checkpoint; 0 when there is none. */
  readonly logStartOffset: number;
  readonly highWatermark?: number | undefined;
  /** What comes before its first segment is known elsewhere. */
  readonly startsAnywhere?: boolean;
}
