/**
 * The topic settings that a partition log needs, as plain values already merged from the broker's defaults and the
 * topic's overrides. Storage code never reads the broker configuration directly.
 */
import type { TopicConfig } from '../../config/topic-config.ts';

export type LogConfig = Omit<TopicConfig, 'minInsyncReplicas' | 'uncleanLeaderElectionEnable' | `compression${string}`>;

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
