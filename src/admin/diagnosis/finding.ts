/**
 * The result of a diagnosis. It is plain JSON data without prose, so that the command and the dashboard can word it in
 * their own language. A duration that ends in `ForMs` is a lower bound: the time for which the samples show the state.
 */
import type { Gap } from '../completeness/gap.ts';

/** By default, a working consumer may take this long for one batch, so a shorter stall may be harmless. */
export const MAX_POLL_INTERVAL_MS = 300_000;

/** `critical`: data is unavailable or being lost. `warning`: action is needed. `notice`: may be intended or pass. */
export type Severity = 'critical' | 'warning' | 'notice';

interface Place {
  readonly topic: string;
  readonly partition: number;
}

/** The partitions that share a problem. */
export interface AffectedPartitions {
  readonly count: number;
  readonly topicCount: number;
  /** The first ten. Internal topics come last. */
  readonly partitions: readonly Place[];
}

/** A broker's number of leaders, replicas or bytes. */
export interface BrokerShare {
  readonly broker: number;
  readonly value: number;
}

/** A group's position in its worst partition. `partitionCount` counts all its partitions of the topic with the problem. */
interface Position extends Place {
  readonly group: string;
  /** The committed offset. */
  readonly offset: number;
  readonly partitionCount: number;
}

/** What is wrong, with the evidence. */
export type Cause =
  /** No controller is active. `voters` is empty if the quorum was never seen with a leader. */
  | { readonly cause: 'quorum-lost'; readonly voters: readonly number[] }
  /** A broker that is not `isFenced` is still in the metadata, but does not respond. */
  | {
      readonly cause: 'broker-down';
      readonly broker: number;
      readonly address: string | null;
      readonly isFenced: boolean;
      readonly isVoter: boolean;
      readonly downForMs: number;
    }
  /** A controller that is not a broker has stopped fetching the metadata log. The quorum still has a leader. */
  | { readonly cause: 'voter-down'; readonly node: number; readonly voters: readonly number[] }
  | { readonly cause: 'disk-failed'; readonly broker: number; readonly path: string }
  | {
      readonly cause: 'disk-full';
      readonly broker: number;
      readonly path: string;
      readonly totalBytes: number;
      readonly usableBytes: number;
      /** The largest topic in the directory. Null if it has none, or the viewer may not see all topics. */
      readonly largest: { readonly topic: string; readonly sizeBytes: number } | null;
    }
  | { readonly cause: 'disk-slow'; readonly broker: number; readonly path: string }
  /** The segment that starts at `offset` has not reached remote storage. Kafka counts `attempts`; kts repeats one. */
  | ({
      readonly cause: 'remote-upload-failing';
      readonly offset: number;
      readonly partitionCount: number;
      readonly attempts: number;
      readonly failingForMs: number;
    } & Place)
  /** A fetch of the remote `offset` fails. `partitionCount` counts only the partitions that were probed. */
  | ({
      readonly cause: 'remote-read-failing';
      readonly offset: number;
      /** Set if only a `read_committed` fetch fails. */
      readonly readCommitted?: boolean;
      readonly partitionCount: number;
      readonly errorName: string;
    } & Place)
  /** The partitions have no leader, although none of their brokers is down. */
  | ({ readonly cause: 'partitions-offline' } & AffectedPartitions)
  /** The broker responds, but its replicas stay out of the ISR. */
  | { readonly cause: 'follower-behind'; readonly broker: number; readonly behindForMs: number }
  /** `notPreferred` counts the partitions that an election would return to their preferred leader. */
  | { readonly cause: 'leaders-skewed'; readonly shares: readonly BrokerShare[]; readonly notPreferred: number }
  | { readonly cause: 'replicas-skewed'; readonly shares: readonly BrokerShare[] }
  | { readonly cause: 'disk-skewed'; readonly shares: readonly BrokerShare[] }
  /** The group has members, but does not get past the record at `offset`. */
  | ({ readonly cause: 'consumer-stuck'; readonly lag: number; readonly stuckForMs: number } & Position)
  /** `rebalances` is the number seen within `observedMs`. It is 1 for a rebalance that does not end. */
  | {
      readonly cause: 'group-rebalancing';
      readonly group: string;
      readonly rebalances: number;
      readonly observedMs: number;
      /** No new member has left again, so the cause may be a rolling deployment or scaling. */
      readonly mayBeDeployment: boolean;
    }
  | {
      readonly cause: 'idle-members';
      readonly group: string;
      readonly members: number;
      readonly partitions: number;
      readonly topics: readonly string[];
    }
  | ({
      readonly cause: 'hot-partition';
      /** The partition's share of the topic's new records, from 0 to 1. */
      readonly share: number;
      readonly partitionCount: number;
      readonly messagesPerSecond: number;
      /** The most frequent key of the newest records. Null if no key dominates, or the records were not read. */
      readonly key: { readonly text: string; readonly share: number } | null;
    } & Place)
  /** The transaction starts at `offset`. If it `isHanging`, its coordinator does not know it and will never end it. */
  | ({
      readonly cause: 'open-transaction';
      readonly offset: number;
      readonly producerId: number;
      readonly transactionalId: string | null;
      readonly openForMs: number;
      readonly isHanging: boolean;
    } & Place)
  /** The log starts after the committed offset. `records` is the number of offsets between them, in all partitions. */
  | ({ readonly cause: 'records-lost'; readonly startOffset: number; readonly records: number } & Position)
  /** Retention may delete unread records in `inMs`, which is null if `config` limits the size. */
  | ({
      readonly cause: 'records-expiring';
      readonly config: 'retention.ms' | 'retention.bytes';
      readonly limit: number;
      readonly inMs: number | null;
      readonly lag: number;
    } & Position)
  | ({ readonly cause: 'offset-past-end'; readonly endOffset: number } & Position);

/** A consequence of a cause. The lists of names have the first ten. */
export type Symptom =
  | { readonly symptom: 'brokers-down'; readonly brokers: readonly number[] }
  | ({ readonly symptom: 'offline' | 'below-min-isr' | 'under-replicated' } & AffectedPartitions)
  | { readonly symptom: 'groups-held-back'; readonly count: number; readonly groups: readonly string[] }
  /** The coordinators of some groups are unavailable. */
  | { readonly symptom: 'groups-unavailable' };

/** Where to look. */
export type Link =
  | { readonly to: 'quorum' | 'brokers' }
  | { readonly to: 'broker'; readonly broker: number }
  | { readonly to: 'topic'; readonly topic: string }
  | { readonly to: 'group'; readonly group: string }
  | ({ readonly to: 'record'; readonly offset: number } & Place)
  | ({ readonly to: 'transaction'; readonly transactionalId: string | null } & Place);

interface GroupTarget {
  readonly group: string;
  readonly kind: 'consumer' | 'share' | 'streams';
  readonly topic: string;
}

export type Action =
  /** Commits `offset + 1`. Like any reset, it requires the group's consumers to be stopped. */
  | ({ readonly action: 'skip-record'; readonly partition: number; readonly offset: number } & GroupTarget)
  | ({
      readonly action: 'reset-offsets';
      readonly partitions: readonly number[];
      readonly to: 'earliest' | 'latest';
    } & GroupTarget)
  | ({ readonly action: 'abort-transaction'; readonly startOffset: number } & Place)
  | { readonly action: 'terminate-transaction'; readonly transactionalId: string }
  | { readonly action: 'elect-preferred' | 'balance' }
  /** Loses the records that only `broker` has. `partitionCount` counts all partitions that wait for that broker. */
  | ({ readonly action: 'elect-unclean'; readonly broker: number; readonly partitionCount: number } & Place)
  | { readonly action: 'drain'; readonly broker: number }
  /** `value` is a suggestion, or null if the user has to choose one. */
  | {
      readonly action: 'change-retention';
      readonly topic: string;
      readonly config: 'retention.ms' | 'retention.bytes' | 'local.retention.ms';
      readonly value: number | null;
    }
  | { readonly action: 'change-min-isr'; readonly topic: string; readonly value: number }
  | { readonly action: 'add-partitions'; readonly topic: string; readonly count: number }
  // The remaining actions happen outside the cluster, so they have no command.
  /** `nodes` is empty if it is not known which controllers are down. */
  | { readonly action: 'start-nodes'; readonly nodes: readonly number[] }
  | { readonly action: 'check-disk' | 'check-broker' | 'check-store' | 'restore-object'; readonly broker: number }
  | { readonly action: 'check-consumers' | 'remove-members'; readonly group: string }
  | { readonly action: 'check-producer'; readonly producerId: number }
  | { readonly action: 'change-key' | 'check-partitioner'; readonly topic: string };

/** `command` has the arguments of the equivalent kts command, without the connection options. */
export type Repair = Action & { readonly command: readonly string[] | null };

/** One cause, with its consequences and repairs. */
export type Finding = Cause & {
  /** Stays the same while the problem lasts. */
  readonly id: string;
  readonly severity: Severity;
  readonly symptoms: readonly Symptom[];
  readonly link: Link;
  /** The most suitable repair comes first. */
  readonly repairs: readonly Repair[];
};

/** A check that was skipped, or covered only a part of the cluster. */
export interface SkippedCheck {
  readonly check:
    | 'trends'
    | 'slow-disk'
    | 'min-isr'
    | 'retention'
    | 'transactions'
    | 'hot-key'
    | 'voters'
    | 'balance'
    | 'remote-uploads'
    | 'remote-reads'
    | 'hidden-groups';
  /**
   * `too-early`: the samples do not cover enough time yet. `unsupported`: the brokers do not report it. `too-many`: there
   * are more suspects than one diagnosis looks up. `failed`: a request failed or is overdue.
   */
  readonly reason: 'too-early' | 'unsupported' | 'denied' | 'too-many' | 'failed';
}

/** What is wrong with a cluster. */
export interface Diagnosis {
  /** The time of the sample, in epoch milliseconds. */
  readonly atMs: number;
  /** The time that the samples cover. */
  readonly observedMs: number;
  /** The worst finding comes first. The cluster is healthy if there are only notices. */
  readonly findings: readonly Finding[];
  /** The number of further findings that were left out. */
  readonly omitted: number;
  readonly skipped: readonly SkippedCheck[];
  /** The figures that the sample lacks, so that a problem there would go unnoticed. */
  readonly gaps: readonly Gap[];
  /**
   * False if a failure, a missing permission or a limit may hide a problem. The skipped checks that are `too-early` or
   * `unsupported`, and the gaps that healthy clusters have, do not count.
   */
  readonly isComplete: boolean;
}
