/** What a diagnosis can say about retention, compaction and tiered storage. */
import type { Place } from '../evidence.ts';

export type StateOwner = 'Kafka' | 'Schema Registry' | 'Kafka Connect' | 'Kafka Streams' | 'kts';

/** What is wrong with one log. `limit` is the retention, and `actual` is the oldest record's age or the log's size. */
export type LogEvidence =
  /** The largest timestamp in the log had expired when it was written. */
  | { readonly cause: 'past-timestamps'; readonly timestamp: number; readonly retentionMs: number }
  /** The log is empty, although it has received records `withinMs`. */
  | { readonly cause: 'records-deleted-early'; readonly withinMs: number; readonly retentionMs: number }
  | { readonly cause: 'retention-too-short'; readonly retentionMs: number }
  | { readonly cause: 'future-timestamps'; readonly offset: number; readonly timestamp: number }
  | {
      readonly cause: 'segment-not-rolling';
      readonly config: 'segment.ms' | 'segment.bytes';
      readonly segmentLimit: number;
      readonly limit: number;
      readonly actual: number;
    }
  | {
      readonly cause: 'retention-overdue';
      readonly config: 'retention.ms' | 'retention.bytes';
      readonly limit: number;
      readonly actual: number;
      readonly broker: number;
      readonly checkIntervalMs: number;
    }
  /** The topic has a retention of its own, but its cleanup policy lacks `delete`. */
  | { readonly cause: 'retention-ignored'; readonly retentionMs: number; readonly ageMs: number }
  | { readonly cause: 'partition-uncleanable'; readonly broker: number }
  | {
      readonly cause: 'compaction-blocked';
      readonly offset: number;
      readonly producerId: number;
    }
  /** The record at `offset` replaced an earlier one `ageMs` ago, which still exists. */
  | {
      readonly cause: 'compaction-overdue';
      readonly offset: number;
      readonly ageMs: number;
      readonly sizeBytes: number;
      readonly broker: number;
    };

type Cause =
  /** `partitionCount` counts the topic's partitions with the problem. */
  | (LogEvidence & Place & { readonly partitionCount: number })
  | {
      readonly cause: 'state-topic-expiring';
      readonly topic: string;
      readonly owner: StateOwner;
      readonly hasLost: boolean;
    }
  | { readonly cause: 'cleaner-stopped'; readonly broker: number; readonly isDisabled: boolean }
  /** A fetch of the remote `offset` fails. `partitionCount` counts only the partitions that were probed. */
  | ({
      readonly cause: 'remote-read-failing';
      readonly offset: number;
      /** Set if only a `read_committed` fetch fails. */
      readonly readCommitted?: boolean;
      readonly partitionCount: number;
      readonly errorName: string;
    } & Place)
  /** The segment that starts at `offset` has not reached remote storage. Kafka counts `attempts`; kts repeats one. */
  | ({
      readonly cause: 'remote-upload-failing';
      readonly offset: number;
      readonly partitionCount: number;
      readonly attempts: number;
      readonly failingForMs: number;
    } & Place);

type Advice =
  | {
      readonly action: 'check-store' | 'restore-object' | 'check-cleaner' | 'enable-cleaner' | 'check-retention-often';
      readonly broker: number;
    }
  | {
      readonly action: 'fix-timestamps' | 'use-append-time' | 'limit-size' | 'roll-sooner' | 'compact-only';
      readonly topic: string;
    };

export interface LogArea {
  readonly cause: Cause;
  readonly advice: Advice;
  readonly possibleCause:
    | 'old-timestamps'
    | 'records-purged'
    | 'retention-just-changed'
    | 'deletion-failing'
    | 'cleaner-failed'
    | 'cleaner-behind'
    | 'segment-idle';
  readonly check:
    | 'deletion'
    | 'tiered-deletion'
    | 'compaction'
    | 'unsampled-compaction'
    | 'remote-uploads'
    | 'remote-reads';
}

/** A cause comes before the causes that it can lead to. */
export const LOG_ORDER: readonly Cause['cause'][] = [
  'remote-read-failing',
  'remote-upload-failing',
  'state-topic-expiring',
  'past-timestamps',
  'records-deleted-early',
  'retention-too-short',
];

/** These only fill the disks, so they follow the causes that stop clients. */
export const LOG_RISKS: readonly Cause['cause'][] = [
  ...(['cleaner-stopped', 'partition-uncleanable', 'compaction-blocked', 'compaction-overdue'] as const),
  ...(['future-timestamps', 'retention-overdue', 'segment-not-rolling', 'retention-ignored'] as const),
];
