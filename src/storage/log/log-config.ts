/**
 * The topic settings that a partition log needs, as plain values already merged from the broker's defaults and the
 * topic's overrides. Storage code never reads the broker configuration directly.
 */
export interface CleanupPolicy {
  readonly delete: boolean;
  readonly compact: boolean;
}

export interface LogConfig {
  readonly segmentBytes: number;
  readonly segmentMs: number;
  readonly segmentJitterMs: number;
  readonly segmentIndexBytes: number;
  readonly indexIntervalBytes: number;
  /** -1 means unlimited. */
  readonly retentionMs: number;
  /** -1 means unlimited. */
  readonly retentionBytes: number;
  readonly cleanupPolicy: CleanupPolicy;
  /** How long tombstones stay in a compacted log. */
  readonly deleteRetentionMs: number;
  readonly minCompactionLagMs: number;
  readonly maxCompactionLagMs: number;
  readonly minCleanableDirtyRatio: number;
  readonly flushMessages: number;
  readonly flushMs: number;
  readonly fileDeleteDelayMs: number;
  readonly maxMessageBytes: number;
  readonly maxDecompressedMessageBytes: number;
  readonly messageTimestampType: 'CreateTime' | 'LogAppendTime';
  readonly messageTimestampBeforeMaxMs: number;
  readonly messageTimestampAfterMaxMs: number;
  readonly preallocate: boolean;
  /** Whether the log may start before its first local segment, because older records are in remote storage (KIP-405). */
  readonly isTiered: boolean;
  /** The limits on the local segments of a tiered log. -1 means unlimited. */
  readonly localRetentionMs: number;
  readonly localRetentionBytes: number;
  readonly remoteCopyDisabled: boolean;
  /** How long a closed segment waits for its upload, and for how many later bytes. -1 means the local retention. */
  readonly remoteCopyLagMs: number;
  readonly remoteCopyLagBytes: number;
}

/** Whether the log's segments are copied to remote storage, and must therefore be kept until they have been. */
export function isOffloading({ isTiered, remoteCopyDisabled }: LogConfig): boolean {
  return isTiered && !remoteCopyDisabled;
}

/** Kafka's settings use Long.MAX_VALUE for "never". Here, any value at least this large means the same. */
export const NEVER_MS = Number.MAX_SAFE_INTEGER;

export const DEFAULT_LOG_CONFIG: LogConfig = {
  segmentBytes: 1024 * 1024 * 1024,
  segmentMs: 7 * 24 * 60 * 60 * 1000,
  segmentJitterMs: 0,
  segmentIndexBytes: 10 * 1024 * 1024,
  indexIntervalBytes: 4096,
  retentionMs: 7 * 24 * 60 * 60 * 1000,
  retentionBytes: -1,
  cleanupPolicy: { delete: true, compact: false },
  deleteRetentionMs: 24 * 60 * 60 * 1000,
  minCompactionLagMs: 0,
  maxCompactionLagMs: NEVER_MS,
  minCleanableDirtyRatio: 0.5,
  flushMessages: NEVER_MS,
  flushMs: NEVER_MS,
  fileDeleteDelayMs: 60_000,
  maxMessageBytes: 1024 * 1024 + 12,
  maxDecompressedMessageBytes: 2 ** 31 - 9,
  messageTimestampType: 'CreateTime',
  messageTimestampBeforeMaxMs: NEVER_MS,
  messageTimestampAfterMaxMs: 60 * 60 * 1000,
  preallocate: false,
  isTiered: false,
  localRetentionMs: 7 * 24 * 60 * 60 * 1000,
  localRetentionBytes: -1,
  remoteCopyDisabled: false,
  remoteCopyLagMs: 0,
  remoteCopyLagBytes: -1,
};
