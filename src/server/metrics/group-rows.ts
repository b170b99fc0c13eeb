/**
 * Consumer group metrics, reported by the coordinating broker: counts under Kafka's names and offsets under
 * kafka_exporter's. A coordinator reports nothing while it loads its groups.
 */
import type { GroupCoordinator } from '../../coordinator/group/group-coordinator.ts';
import type { ListedGroup } from '../../coordinator/group/group-queries.ts';
import type { FetchedTopic } from '../../coordinator/group/offsets/group-offsets.ts';
import { type Metric, metricsOf, type Sample } from '../../http/metrics/metric.ts';
import type { MeasuredGroups } from './measured-groups.ts';

const { gauge } = metricsOf<MeasuredGroups>();

const STATES = ['PreparingRebalance', 'CompletingRebalance', 'Stable', 'Dead', 'Empty'] as const;
/** The first DescribeGroups version that reports a missing group as an error. */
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
      yield topics.flatMap((topic): Sample[] => {
        const samples = [...partitionSamples(groups, groupId, [topic], value)];
        // A sum that lacks an offline partition would look like a group that is catching up.
        if (samples.length < topic.partitions.filter(({ committedOffset }) => committedOffset >= 0).length) return [];
        return [[samples.reduce((sum, [found]) => sum + found, 0), groupId, topic.name]];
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
  gauge(
    `${PREFIX}NumGroups`,
    'Groups that this broker coordinates.',
    ({ listed, unlistedCount }) => listed.length + unlistedCount,
  ),
  ...STATES.map((state) =>
    gauge(`${PREFIX}NumGroups${state}`, `Groups in the ${state} state.`, ({ listed, unlistedCount }) => {
      return listed.filter(({ groupState }) => groupState === state).length + (state === 'Empty' ? unlistedCount : 0);
    }),
  ),
  gauge(
    'kafka_consumergroup_members{consumergroup}',
    'Members in a group.',
    function* ({ coordinator, listed }: MeasuredGroups): Generator<Sample> {
      for (const group of listed) yield [memberCount(coordinator, group), group.groupId];
    },
  ),
  perPartition('current_offset', 'The offset that a group has committed.', committed),
  perPartition('lag', 'Lag of a group in a partition, in records.', lag),
  perTopic('current_offset_sum', 'Sum of the committed offsets of a group over all partitions of a topic.', committed),
  perTopic('lag_sum', 'Total lag of a group in a topic, in records. Absent while a partition is offline.', lag),
];
