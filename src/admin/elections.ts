/**
 * Elects leaders. The result lists the partitions with a new leader, those that needed none, and those without a
 * possible leader.
 */

import { electLeaders } from '../client/admin/partitions.ts';
import { describeTopics, listTopics, type PartitionDescription } from '../client/admin/topics.ts';
import { toKafkaError } from '../client/error-text.ts';
import type { TopicPartition } from '../client/offsets.ts';
import { checkFields } from '../client/options/check-options.ts';
import { custom, flag, type OptionTable, word } from '../client/options/option.ts';
import { ErrorCode } from '../protocol/error-codes.ts';
import { KafkaError } from '../protocol/kafka-error.ts';
import type { AdminClient } from './admin-client.ts';
import { isPartition, requireOption } from './option-checks.ts';
import { inOrder } from './partition-list.ts';

/** `unclean` allows a replica that is not in sync to lead, which loses the records that it lacks. */
export type ElectionKind = 'preferred' | 'unclean';

export interface ElectionOptions {
  readonly kind: ElectionKind;
  /** All partitions of the cluster when none are named. */
  readonly partitions?: readonly TopicPartition[] | null;
  /** No leader is elected. The result is derived from the replicas in sync and the live brokers. */
  readonly validateOnly?: boolean;
}

export interface Elections {
  readonly elected: readonly TopicPartition[];
  readonly notNeeded: readonly TopicPartition[];
  readonly failed: readonly (TopicPartition & { readonly error: KafkaError })[];
}

type Outcome = TopicPartition & { readonly error: KafkaError | null };

function sorted(outcomes: readonly Outcome[]): Elections {
  const elected: TopicPartition[] = [];
  const notNeeded: TopicPartition[] = [];
  const failed: Elections['failed'][number][] = [];
  for (const { topic, partition, error } of inOrder(outcomes)) {
    if (error === null) elected.push({ topic, partition });
    else if (error.code === ErrorCode.ELECTION_NOT_NEEDED) notNeeded.push({ topic, partition });
    else failed.push({ topic, partition, error });
  }
  return { elected, notNeeded, failed };
}

/** Parses `topic-partition` as brokers print it. The topic may contain dashes too. */
function parsedKey(key: string): TopicPartition {
  const dash = key.lastIndexOf('-');
  return { topic: key.slice(0, dash), partition: Number(key.slice(dash + 1)) };
}

/** The controller's probable answer, as far as a client can determine it. */
function foreseen(kind: ElectionKind, partition: PartitionDescription, live: ReadonlySet<number>): KafkaError | null {
  const [preferred = -1] = partition.replicas;
  const isFine = kind === 'preferred' ? partition.leader === preferred : partition.leader >= 0;
  if (isFine) return toKafkaError(ErrorCode.ELECTION_NOT_NEEDED);
  if (kind === 'preferred') {
    const canLead = partition.isr.includes(preferred) && live.has(preferred);
    return canLead ? null : toKafkaError(ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE);
  }
  const canLead = partition.replicas.some((id) => live.has(id));
  return canLead ? null : toKafkaError(ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE);
}

async function foresee(
  { cluster }: AdminClient,
  kind: ElectionKind,
  partitions: readonly TopicPartition[] | null,
): Promise<Outcome[]> {
  const names = partitions?.map(({ topic }) => topic) ?? (await listTopics(cluster)).map(({ name }) => name);
  const topics = await describeTopics(cluster, [...new Set(names)]);
  await cluster.refresh([]);
  const live = new Set(cluster.metadata.brokers.map(({ id }) => id));
  const outcomeOf = ({ topic, partition }: TopicPartition): Outcome => {
    const found = topics.get(topic);
    const described =
      found instanceof KafkaError ? undefined : found?.partitions.find((one) => one.partition === partition);
    const missing = () => toKafkaError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    return { topic, partition, error: described === undefined ? missing() : foreseen(kind, described, live) };
  };
  if (partitions !== null) return partitions.map(outcomeOf);
  const all = [...topics.values()].flatMap((topic) =>
    topic instanceof KafkaError ? [] : topic.partitions.map(({ partition }) => ({ topic: topic.name, partition })),
  );
  return all.map(outcomeOf).filter(({ error }) => error?.code !== ErrorCode.ELECTION_NOT_NEEDED);
}

/** When all partitions are elected, those that need no election are left out of the result. */
export async function holdElections(client: AdminClient, options: ElectionOptions): Promise<Elections> {
  checkElectionOptions(options);
  const { kind, partitions = null, validateOnly = false } = options;
  if (validateOnly) return sorted(await foresee(client, kind, partitions));
  const outcomes = await electLeaders(client.cluster, kind, partitions);
  return sorted([...outcomes].map(([key, error]) => ({ ...parsedKey(key), error })));
}

const ELECTION: OptionTable<ElectionOptions> = {
  kind: word(['preferred', 'unclean'], 'electionType', 'type'),
  partitions: custom('a list of { topic, partition }, or null for all', (value) => {
    return value === null || (Array.isArray(value) && value.every(isPartition));
  }),
  validateOnly: flag('dryRun'),
};

function checkElectionOptions(options: ElectionOptions): void {
  requireOption('holdElections()', checkFields('holdElections()', ELECTION, options), 'kind');
}
