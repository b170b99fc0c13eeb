/**
 * Consumer groups, told by the broker that coordinates them; under Kafka's names the counts, under those of kafka_exporter the
 * offsets. While a coordinator loads its groups it tells none.
 */
import type { GroupCoordinator } from '../../coordinator/group/group-coordinator.ts';
import type { ListedGroup } from '../../coordinator/group/group-queries.ts';
import type { FetchedTopic } from '../../coordinator/group/offsets/group-offsets.ts';
import type { MeasuredGroups } from './measured-groups.ts';
import { type Metric, metricsOf, type Sample } from './metric.ts';

const { gauge } = metricsOf<MeasuredGroups>();

const STATES = ['PreparingRebalance', 'CompletingRebalance', 'Stable', 'Dead', 'Empty'] as const;
/** The first version in which a group that is gone is told as such. */
const DESCRIBE_VERSION = 6;

const PREFIX = 'kafka.coordinator.group:type=GroupMetadataManager,name=';

type Value = (groups: MeasuredGroups, topic: string, partition: number, committedOffset: number) => number | null;

const committed: Value = (_groups, _topic, _partition, committedOffset) => committedOffset;
const lag: Value = (groups, topic, partition, committedOffset) => groups.lag(topic, partition, committedOffset);

const perPartition = (name: string, help: string, value: Value): Metric<MeasuredGroups> =>
  gauge(`kafka_consumergroup_${name}{consumergroup,topic,partition}`, help, async function* (groups) {
    for await (const [groupId, topics] of groups.offsets()) yield partitionSamples(groups, groupId, topics, value);
  });

function* partitionSamples(
  groups: MeasuredGroups,
  groupId: string,
  topics: readonly FetchedTopic[],
  value: Value,
): Generator<Sample> {
  for (const { name, partitions } of topics) {
    for (const { partitionIndex, committedOffset } of partitions) {
      const found = committedOffset < 0 ? null : value(groups, name, partitionIndex, committedOffset);
      if (found !== null) yield [found, groupId, name, partitionIndex];
    }
  }
}

const perTopic = (name: string, help: string, value: Value): Metric<MeasuredGroups> =>
  gauge(`kafka_consumergroup_${name}{consumergroup,topic}`, help, async function* (groups) {
    for await (const [groupId, topics] of groups.offsets()) {
      yield topics.map((topic): Sample => {
        let sum = 0;
        for (const [found] of partitionSamples(groups, groupId, [topic], value)) sum += found;
        return [sum, groupId, topic.name];
      });
    }
  });

interface DescribedKind {
  describe(groupIds: readonly string[]): readonly { readonly members: readonly unknown[] }[];
}

function memberCount(coordinator: GroupCoordinator, { groupId, groupType }: ListedGroup): number {
  const { consumers: consumer, shares: share, streams } = coordinator;
  const kinds: Readonly<Record<string, DescribedKind | undefined>> = { consumer, share, streams };
  const [group] = kinds[groupType]?.describe([groupId]) ?? coordinator.describeGroups(DESCRIBE_VERSION, [groupId]);
  return group?.members.length ?? 0;
}

export const GROUP_ROWS: readonly Metric<MeasuredGroups>[] = [
  gauge(`${PREFIX}NumGroups`, 'Groups that this broker coordinates.', ({ listed }) => listed.length),
  ...STATES.map((state) =>
    gauge(`${PREFIX}NumGroups${state}`, `Groups that are ${state}.`, ({ listed }) => {
      return listed.filter(({ groupState }) => groupState === state).length;
    }),
  ),
  gauge(
    'kafka_consumergroup_members{consumergroup}',
    'Members of a group.',
    function* ({ coordinator, listed }: MeasuredGroups): Generator<Sample> {
      for (const group of listed) yield [memberCount(coordinator, group), group.groupId];
    },
  ),
  perPartition('current_offset', 'The offset that a group has committed.', committed),
  perPartition('lag', 'Records behind the offset that a group has committed.', lag),
  perTopic('current_offset_sum', 'The committed offsets of all partitions of a topic together.', committed),
  perTopic('lag_sum', 'Records behind the committed offsets of all partitions of a topic.', lag),
];
