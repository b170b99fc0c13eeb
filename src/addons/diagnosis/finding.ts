/**
 * The result of a diagnosis. It is plain JSON data without prose, so that the command and the dashboard can word it in
 * their own language. A duration that ends in `ForMs` is a lower bound: the time for which the samples show the state.
 */

import type { Gap } from '../../admin/completeness/gap.ts';
import type { Cause } from './causes/all.ts';
import type { AffectedPartitions, BrokerShare, Place } from './evidence.ts';
import type { Silence, SilencedFinding } from './silences/silence.ts';
import type { CHECK_NAMES } from './wording/checks.ts';
import type { Condition } from './wording/conditions.ts';
import type { PossibleCause } from './wording/possible-causes.ts';
import type { Advice } from './wording/words.ts';

export type { AffectedPartitions, BrokerShare, Cause, PossibleCause };

/** `critical`: data is unavailable or being lost. `warning`: action is needed. `notice`: may be intended or pass. */
export type Severity = 'critical' | 'warning' | 'notice';

export type Check = keyof typeof CHECK_NAMES | 'trends' | 'silences';

/** A consequence of a cause. The lists have the first ten partitions and topics, and the first 500 groups. */
export type Symptom =
  | { readonly symptom: 'brokers-down'; readonly brokers: readonly number[] }
  | ({ readonly symptom: 'offline' | 'below-min-isr' | 'under-replicated' } & AffectedPartitions)
  | { readonly symptom: 'groups-held-back'; readonly count: number; readonly groups: readonly string[] }
  /** The coordinators of some groups are unavailable. */
  | { readonly symptom: 'groups-unavailable' };

/** Where to look. */
export type Link =
  | { readonly to: 'quorum' | 'brokers' | 'connectors' | 'none' }
  | { readonly to: 'connector'; readonly connector: string }
  | { readonly to: 'mirror'; readonly mirror: string }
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
  | Advice;

/** What a repair loses, and the precondition that its command checks. */
export interface RepairTerms {
  /** Present if the repair deletes or skips records. `records` is null if their number is unknown. */
  readonly loss?: { readonly records: number | null };
  /** The repair is right only if the user has confirmed this condition, so a program must not apply it. */
  readonly onlyIf?: Condition | 'records-unneeded';
  /** Where the group must still be. Pass it to `planOffsetReset`. */
  readonly ifCommitted?: number | 'before-start' | 'past-end';
  /** Where the transaction must start. Pass it to `fenceProducer`. */
  readonly ifOpenAt?: Place & { readonly offset: number };
  /** The `KEY=VALUE` that the topic must still have. */
  readonly ifConfig?: string;
  /** A partition of the topic must still be below `min.insync.replicas`. */
  readonly ifBelowMinIsr?: boolean;
  /** Every consumer group must have read the records that the new retention deletes. */
  readonly ifConsumed?: boolean;
  /** No partition of the topic may be in a reassignment. */
  readonly ifNotReassigning?: boolean;
  /** The new replication factor must not remove a replica. */
  readonly ifIncreasing?: boolean;
}

/**
 * `command` has the arguments of the equivalent kts command, without the connection options. `hostCommand` is a line for
 * a POSIX shell on a broker's host, if no request can make the repair.
 */
export type Repair = Action &
  RepairTerms & { readonly command: readonly string[] | null; readonly hostCommand?: string };

/** One cause, with its consequences and repairs. */
export type Finding = Cause & {
  /** Stays the same while the problem lasts. */
  readonly id: string;
  /** The id of the finding that names the cause of this one. Both are then one incident. */
  readonly partOf?: string;
  readonly severity: Severity;
  readonly symptoms: readonly Symptom[];
  /** Set if the evidence does not decide between several explanations. The most likely comes first. */
  readonly possibleCauses?: readonly PossibleCause[];
  readonly link: Link;
  /** The most suitable repair comes first. */
  readonly repairs: readonly Repair[];
};

/** A check that was skipped, or covered only a part of the cluster. */
export interface SkippedCheck {
  readonly check: Check;
  /**
   * `too-early`: the samples do not cover enough time yet. `unsupported`: the brokers do not report it. `too-many`: there
   * are more suspects than one diagnosis looks up. `failed`: a request failed or is overdue. `not-covered`: no
   * diagnosis checks this, because it would cost too much or leaves no evidence.
   */
  readonly reason: 'too-early' | 'unsupported' | 'not-covered' | 'denied' | 'too-many' | 'failed';
}

/** What is wrong with a cluster. */
export interface Diagnosis {
  /** The time of the sample, in epoch milliseconds. */
  readonly atMs: number;
  /** The time that the samples cover. */
  readonly observedMs: number;
  /**
   * Lost data comes first, then rejected writes, stopped readers, lag and risks. A cause precedes the findings that it
   * explains. The cluster is healthy if there are only notices, and nothing is silenced.
   */
  readonly findings: readonly Finding[];
  /** The findings that a silence covers. They are not in `findings`. */
  readonly silenced: readonly SilencedFinding[];
  /** The active and planned silences. */
  readonly silences: readonly Silence[];
  /** The number of further findings that were left out. */
  readonly omitted: number;
  /** The checks that ran. No check is both here and in `skipped`. */
  readonly checked: readonly Check[];
  /** The checks that found nothing, and did not cover the whole cluster. */
  readonly skipped: readonly SkippedCheck[];
  /** The checks that have a finding, but did not cover the whole cluster. Absent if there are none. */
  readonly partlyChecked?: readonly SkippedCheck[] | undefined;
  /** The figures that the sample lacks, so that a problem there would go unnoticed. */
  readonly gaps: readonly Gap[];
  /**
   * `full`: no check was skipped. `limited`: some checks need a longer observation or other brokers, or are not for this
   * viewer. `incomplete`: `isComplete` is false.
   */
  readonly coverage: 'full' | 'limited' | 'incomplete';
  /**
   * False if a failure, a missing permission or a limit may hide a problem. The skipped checks that are `too-early` or
   * `unsupported`, and the gaps that healthy clusters have, do not count; see `coverage`.
   */
  readonly isComplete: boolean;
}

/** Returns the checks that did not cover the whole cluster, whether or not they have a finding. */
export function incompleteChecks(diagnosis: Pick<Diagnosis, 'skipped' | 'partlyChecked'>): SkippedCheck[] {
  return [...diagnosis.skipped, ...(diagnosis.partlyChecked ?? [])];
}
