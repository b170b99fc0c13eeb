/** What a diagnosis can say about clients whose requests succeed, but do the wrong thing. It never quotes a record. */
import type { ClientLoad } from '../../../config/status-keys.ts';
import type { Place } from '../evidence.ts';

export type Part = 'key' | 'value';
/** `schema` starts with a registry's magic byte and ID. `quoted` is a JSON string, and `json` an object or an array. */
export type Format = 'json' | 'quoted' | 'schema' | 'text' | 'binary';

/** What a sample of a topic shows. */
export type Pattern =
  | { readonly cause: 'placeholders-written'; readonly part: Part }
  | { readonly cause: 'formats-mixed'; readonly part: Part; readonly format: Format; readonly earlierFormat: Format }
  | { readonly cause: 'records-repeated' }
  | { readonly cause: 'records-unordered' }
  | { readonly cause: 'fields-changed' }
  | { readonly cause: 'deletes-ineffective'; readonly isCompacted: boolean }
  | { readonly cause: 'keys-unsuitable'; readonly isConstant: boolean }
  | { readonly cause: 'ids-churning'; readonly kind: 'producer' | 'schema' }
  | { readonly cause: 'transactions-aborting' };

/** `count` of the `sampled` records, or transaction markers, show the pattern. The one at `offset` is an example. */
export type SampleCause = Pattern & Place & Readonly<Record<'offset' | 'count' | 'sampled', number>>;

type TopicCause = { readonly topic: string } & (
  | { readonly cause: 'schema-unknown'; readonly schemaId: number }
  | { readonly cause: 'traffic-stopped'; readonly silentForMs: number }
  | { readonly cause: 'partitions-unused'; readonly count: number; readonly partitionCount: number }
  /** `group` waits for `other`. */
  | { readonly cause: 'topic-misnamed'; readonly group: string; readonly other: string }
  /** `group` also reads `other`, which has the same keys in other partitions. */
  | { readonly cause: 'keys-misaligned'; readonly group: string; readonly other: string }
  | {
      readonly cause: 'dead-letter-partitions';
      readonly source: string;
      readonly count: number;
      readonly needed: number;
    }
  | { readonly cause: 'segments-too-small'; readonly segmentMs: number }
  | { readonly cause: 'tombstones-expiring'; readonly group: string; readonly retentionMs: number }
);

type Cause =
  | SampleCause
  | TopicCause
  | ({ readonly cause: 'connections-leaking'; readonly broker: number } & Omit<
      NonNullable<ClientLoad['connections']>,
      'ageSeconds'
    >)
  | ({ readonly cause: 'requests-flooding'; readonly broker: number } & NonNullable<ClientLoad['lookups']>)
  /** `count` names match `pattern`, and `added` of them are new. */
  | {
      readonly cause: 'groups-leaking' | 'topics-leaking';
      readonly pattern: string;
      readonly count: number;
      readonly added: number;
    }
  | { readonly cause: 'members-leaking'; readonly group: string; readonly count: number; readonly added: number }
  /** `groups` has the first ten that commit to this partition of the offsets topic. */
  | { readonly cause: 'commits-flooding'; readonly groups: readonly string[]; readonly perSecond: number };

export interface TrafficArea {
  readonly cause: Cause;
  readonly advice: {
    readonly action:
      | 'fix-serializer'
      | 'find-resender'
      | 'keep-order'
      | 'send-tombstones'
      | 'review-cleanup-policy'
      | 'choose-key'
      | 'reuse-clients'
      | 'reuse-names'
      | 'reuse-schemas'
      | 'match-registry'
      | 'check-producers'
      | 'refresh-partitions'
      | 'match-topic-names'
      | 'co-partition'
      | 'fit-dead-letter-topic'
      | 'roll-later'
      | 'keep-tombstones'
      | 'cache-lookups'
      | 'commit-less';
  };
  readonly possibleCause: 'failure-requeued' | 'sent-twice' | 'source-reread' | 'repeated-on-purpose';
  readonly check: 'leaks' | 'schema-ids' | 'client-load';
}

export const TRAFFIC_ORDER: readonly Cause['cause'][] = [
  'topic-misnamed',
  'dead-letter-partitions',
  'transactions-aborting',
  'schema-unknown',
  'formats-mixed',
  'placeholders-written',
  'fields-changed',
  'records-repeated',
  'deletes-ineffective',
  'ids-churning',
  'members-leaking',
  'connections-leaking',
  'requests-flooding',
  'groups-leaking',
  'topics-leaking',
];

/** These explain no finding of a group, and so come later. */
export const TRAFFIC_RISKS: readonly Cause['cause'][] = [
  'tombstones-expiring',
  'commits-flooding',
  'segments-too-small',
  'traffic-stopped',
  'keys-misaligned',
  'keys-unsuitable',
  'partitions-unused',
  'records-unordered',
];
