/** What a diagnosis can say about whether a cluster serves its clients, and would survive a failure. */
import type { Rejection } from '../../../config/status-keys.ts';
import type { AffectedPartitions } from '../evidence.ts';

interface AffectedTopics {
  readonly topicCount: number;
  /** The first ten. */
  readonly topics: readonly string[];
}

/** The fields of the client are missing if the viewer may not see them. */
type Rejected = Omit<Rejection, 'isTransient' | 'seconds' | 'throttleMs'> & { readonly brokers: readonly number[] };

type Cause =
  | { readonly cause: 'address-shared'; readonly brokers: readonly number[]; readonly address: string }
  /** The broker runs, but its advertised address does not lead to it. `reason` is null if another node responds. */
  | {
      readonly cause: 'broker-unreachable';
      readonly broker: number;
      readonly address: string | null;
      readonly reason: string | null;
    }
  /** `config` asks for more replicas than there are brokers. */
  | {
      readonly cause: 'internal-topic-missing';
      readonly topic: string;
      readonly config: string;
      readonly replicationFactor: number;
      readonly brokerCount: number;
      /** Present if some of those brokers share a host. */
      readonly hostCount?: number;
    }
  | ({ readonly cause: 'requests-rejected' } & Rejected)
  /** The client has waited for `share` of the time, from 0 to 1. */
  | ({ readonly cause: 'clients-throttled'; readonly quota: string; readonly share: number } & Rejected)
  /** The throttle keeps `broker` out of sync, or no broker yet if that is null. Kafka may hide the rate. */
  | ({
      readonly cause: 'replication-throttled';
      readonly broker: number | null;
      readonly bytesPerSecond: number | null;
    } & AffectedTopics)
  /** The new replicas on `broker` do not catch up. */
  | ({
      readonly cause: 'reassignment-stuck';
      readonly broker: number;
      readonly isBrokerDown: boolean;
      readonly throttleBytesPerSecond: number | null;
    } & AffectedPartitions)
  | { readonly cause: 'broker-flapping'; readonly broker: number; readonly times: number; readonly withinMs: number }
  | ({ readonly cause: 'single-replica'; readonly isInternal: boolean } & AffectedTopics)
  /** The figures are those of the first topic. */
  | ({
      readonly cause: 'no-spare-replica';
      readonly minIsr: number;
      readonly replicationFactor: number;
    } & AffectedTopics)
  | ({ readonly cause: 'shared-host' } & AffectedPartitions)
  | ({ readonly cause: 'single-rack' } & AffectedPartitions)
  | ({ readonly cause: 'unclean-election-enabled' } & AffectedTopics)
  | { readonly cause: 'quorum-fragile'; readonly voters: readonly number[] }
  /** `topic` contributes most. It `isUnlimited` if no retention limits it. */
  | {
      readonly cause: 'disk-filling';
      readonly broker: number;
      readonly path: string;
      readonly usableBytes: number;
      readonly fullInMs: number;
      readonly topic: string;
      readonly bytesPerSecond: number;
      readonly isUnlimited: boolean;
    }
  /** `inMs` is negative after the expiry. `listener` is null if it is known only as the one that the diagnosis uses. */
  | {
      readonly cause: 'certificate-expiring';
      readonly broker: number;
      readonly listener: string | null;
      readonly inMs: number;
    }
  /** `aheadMs` is negative if the clock is behind that of the machine that runs the diagnosis. */
  | { readonly cause: 'clock-skewed'; readonly broker: number; readonly aheadMs: number }
  | {
      readonly cause: 'configs-differ';
      readonly config: string;
      readonly values: readonly { readonly value: string; readonly brokers: readonly number[] }[];
    };

export type RejectionAdvice =
  | 'fit-record-size'
  | 'fix-record-time'
  | 'fix-record-format'
  | 'grant-access'
  | 'fix-credentials'
  | 'match-listener'
  | 'limit-connections'
  | 'use-unique-ids'
  | 'fit-client-timeout'
  | 'match-assignors'
  | 'fit-group-size'
  | 'poll-sooner'
  | 'check-topic-name'
  | 'fit-replication-factor'
  | 'check-fetch-offset'
  | 'review-client-quota'
  | 'fit-commit-metadata'
  | 'fit-group-state'
  | 'avoid-fencing'
  | 'restart-transaction'
  | 'renew-producer'
  | 'restore-replicas'
  | 'fix-routing'
  | 'check-log-dirs'
  | 'match-versions'
  | 'fix-acks'
  | 'set-group-id'
  | 'fix-pattern'
  | 'acknowledge-sooner'
  | 'fit-share-sessions'
  | 'match-topologies'
  | 'fix-new-topic'
  | 'read-client-log';

export type ReadinessAdvice =
  | RejectionAdvice
  | 'fix-advertised-address'
  | 'add-brokers'
  | 'remove-throttle'
  | 'raise-throttle'
  | 'add-replicas'
  | 'add-hosts'
  | 'spread-over-racks'
  | 'disable-unclean-election'
  | 'add-voters'
  | 'add-space'
  | 'renew-certificate'
  | 'synchronize-clocks'
  | 'align-configs';

export interface ReadinessArea {
  readonly cause: Cause;
  readonly advice: { readonly action: ReadinessAdvice };
  readonly possibleCause:
    | 'address-wrong'
    | 'address-blocked'
    | 'transaction-timeout'
    | 'shared-transactional-id'
    | 'broker-saturated'
    | 'broker-restarts'
    | 'follower-overloaded'
    | 'leader-unreachable'
    | 'replica-data-intact'
    | 'replica-data-lost'
    | 'disk-used-by-others';
  readonly check:
    | 'addresses'
    | 'broker-configs'
    | 'rejections'
    | 'redundancy'
    | 'disk-growth'
    | 'certificates'
    | 'clocks';
}
