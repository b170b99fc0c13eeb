/** The configs that decide how a topic is replicated and how large it gets. */
import { FOLLOWERS, LEADERS } from '../../../admin/reassignment/throttles.ts';

export const UNCLEAN_KEY = 'unclean.leader.election.enable';
export const POLICY_KEYS: readonly string[] = [
  'min.insync.replicas',
  'cleanup.policy',
  'retention.ms',
  'retention.bytes',
  'segment.bytes',
  UNCLEAN_KEY,
  LEADERS,
  FOLLOWERS,
];

export interface TopicPolicy {
  readonly minIsr: number;
  readonly electsUnclean: boolean;
  readonly isCompacted: boolean;
  /** Infinite if there is no limit. */
  readonly retentionMs: number;
  /** The size that a partition can reach before `retention.bytes` deletes a segment. */
  readonly maxBytes: number;
  /** The entries `PARTITION:BROKER` or `*` of each list of throttled replicas that is set, by the config's name. */
  readonly throttled: ReadonlyMap<string, ReadonlySet<string>>;
}

/** Null for a topic that has just been deleted. */
export type Policies = ReadonlyMap<string, TopicPolicy | null>;

export function policyOf(values: ReadonlyMap<string, string | null>): TopicPolicy {
  const limit = (key: string) =>
    Number(values.get(key) ?? -1) < 0 ? Number.POSITIVE_INFINITY : Number(values.get(key));
  const lists = [LEADERS, FOLLOWERS].filter((key) => values.get(key));
  return {
    minIsr: Number(values.get('min.insync.replicas') ?? 1),
    electsUnclean: values.get(UNCLEAN_KEY) === 'true',
    isCompacted: values.get('cleanup.policy')?.includes('compact') ?? false,
    retentionMs: limit('retention.ms'),
    maxBytes: limit('retention.bytes') + limit('segment.bytes'),
    throttled: new Map(lists.map((key) => [key, new Set(values.get(key)?.split(/\s*,\s*/))])),
  };
}
