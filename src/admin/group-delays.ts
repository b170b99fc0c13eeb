/**
 * Measures the lag of consumer, streams and share groups: in records, in time (the age of the next unread record) and,
 * from the second sample on, as a growth rate. A sample costs a few requests per broker, however many groups there are.
 */
import type { AllBrokersOptions } from '../client/admin/all-brokers.ts';
import type { ClusterClient } from '../client/cluster/cluster-client.ts';
import { type GroupOffsets, type GroupPosition, offsetsOfGroups } from '../client/group-offsets.ts';
import { listOffsets, type OffsetResult, OffsetSpec, partitionKey, type TopicPartition } from '../client/offsets.ts';
import { placeKey, type RecordRange, timesOfRecords } from '../client/record-times.ts';
import { ErrorCode } from '../protocol/error-codes.ts';

const ELECTION_MS = 3_000;
/** Other brokers take over the groups of a hung broker after 10 s, or after 15 s if it was also the active controller. */
const FAILOVER_MS = 16_000;

export interface SampleOptions {
  /** Selects the groups to measure. By default all groups are measured. */
  readonly filter?: ((group: string) => boolean) | undefined;
  /** Called for each broker that does not respond. Without this callback, such a broker fails the sample. */
  readonly leaveOut?: AllBrokersOptions['leaveOut'];
  /** Waits long enough for other brokers to take over from one that does not respond. */
  readonly waitsForFailover?: boolean | undefined;
}

export interface PartitionDelay extends TopicPartition {
  /** The committed offset, or the start offset of a share group. */
  readonly committed: number;
  /** The log end offset. Undefined if the partition has no leader or was deleted. */
  readonly end: number | undefined;
  /** Zero if no record is left to read, even if transaction markers follow the committed offset. */
  readonly lag: number | undefined;
  /** The age of the next unread record, if there is one. */
  readonly behindMs: number | undefined;
  /** The change of the lag in records per second. Undefined in the first sample. */
  readonly growth: number | undefined;
}

export interface GroupDelay {
  readonly group: string;
  readonly state: string;
  readonly lag: number;
  /** Some offsets were unavailable, so the real lag may be higher. */
  readonly isUncertain: boolean;
  readonly behindMs: number | undefined;
  readonly growth: number | undefined;
  /** Sorted so that the partition that is furthest behind comes first. */
  readonly partitions: readonly PartitionDelay[];
}

interface Sample {
  /** Monotonic time. */
  readonly atMs: number;
  /** Wall-clock time, to compare with record timestamps. */
  readonly nowMs: number;
  /** Log end offsets by `partitionKey`. */
  readonly ends: ReadonlyMap<string, number>;
  /** Partitions that exist but did not report their log end offset. */
  readonly unavailable: ReadonlySet<string>;
  /** The timestamp of the next record by `placeKey`, or null if no record is left to read. */
  readonly times: ReadonlyMap<string, number | null>;
  /** The lag by group and partition, from which the next sample computes the growth. */
  readonly lags: Map<string, number>;
}

type Delay = Pick<GroupDelay, 'lag' | 'behindMs'> | Pick<PartitionDelay, 'lag' | 'behindMs'>;

/** Sorts by lag in time, then by lag in records. */
function furthestFirst(a: Delay, b: Delay): number {
  return (b.behindMs ?? -1) - (a.behindMs ?? -1) || (b.lag ?? -1) - (a.lag ?? -1);
}

function sumOf(numbers: readonly (number | undefined)[]): number | undefined {
  const known = numbers.filter((number) => number !== undefined);
  return known.length === 0 ? undefined : known.reduce((sum, number) => sum + number, 0);
}

/** Partitions without a leader, or whose leader is unresponsive, get a shorter timeout than the others. */
async function fetchEndOffsets(
  cluster: ClusterClient,
  partitions: readonly TopicPartition[],
  unresponsive: ReadonlySet<number>,
): Promise<ReadonlyMap<string, OffsetResult>> {
  const viewOf = ({ topic, partition }: TopicPartition) => cluster.metadata.partition(topic, partition);
  if (partitions.some((one) => viewOf(one) === undefined)) {
    await cluster.refresh([...new Set(partitions.map(({ topic }) => topic))]);
  }
  const queries = partitions.map((one) => ({ ...one, timestamp: OffsetSpec.latest }));
  const hasLeader = (one: TopicPartition) => {
    const leader = viewOf(one)?.leader ?? 0;
    return leader >= 0 && !unresponsive.has(leader);
  };
  const [online, offline] = [queries.filter(hasLeader), queries.filter((one) => !hasLeader(one))];
  const responses = await Promise.all([
    listOffsets(cluster, online, { failFast: true }),
    listOffsets(cluster, offline, { failFast: true, deadline: cluster.deadline(ELECTION_MS) }),
  ]);
  return new Map(responses.flatMap((response) => [...response]));
}

function isDeleted({ errorCode }: OffsetResult): boolean {
  return errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION || errorCode === ErrorCode.UNKNOWN_TOPIC_ID;
}

function lagOf(position: GroupPosition, { ends, times }: Sample): number | undefined {
  const end = ends.get(partitionKey(position.topic, position.partition));
  if (end === undefined) return undefined;
  // A consumer that commits "last record + 1" stays before the commit marker of the last transaction forever.
  if (times.get(placeKey(position)) === null) return 0;
  return position.lag ?? Math.max(0, end - position.offset);
}

function groupDelay({ group, offsets, isIncomplete }: GroupOffsets, sample: Sample, previous?: Sample): GroupDelay {
  const seconds = (sample.atMs - (previous?.atMs ?? 0)) / 1000;
  const partitions = offsets.map((position): PartitionDelay => {
    const { topic, partition, offset } = position;
    const lag = lagOf(position, sample);
    const key = `${group.id} ${partitionKey(topic, partition)}`;
    if (lag !== undefined) sample.lags.set(key, lag);
    const previousLag = previous?.lags.get(key);
    const time = lag ? sample.times.get(placeKey(position)) : undefined;
    return {
      topic,
      partition,
      committed: offset,
      end: sample.ends.get(partitionKey(topic, partition)),
      lag,
      behindMs: typeof time === 'number' && time >= 0 ? Math.max(0, sample.nowMs - time) : undefined,
      growth: previousLag === undefined || lag === undefined ? undefined : (lag - previousLag) / seconds,
    };
  });
  const ages = partitions.flatMap(({ behindMs }) => (behindMs === undefined ? [] : [behindMs]));
  const isOffline = offsets.some(({ topic, partition }) => sample.unavailable.has(partitionKey(topic, partition)));
  return {
    group: group.id,
    state: group.state,
    lag: sumOf(partitions.map(({ lag }) => lag)) ?? 0,
    isUncertain: isIncomplete === true || isOffline,
    behindMs: ages.length === 0 ? undefined : ages.reduce((oldest, age) => Math.max(oldest, age)),
    growth: sumOf(partitions.map(({ growth }) => growth)),
    partitions: partitions.sort(furthestFirst),
  };
}

export class GroupDelays {
  #previous: Sample | undefined;

  /** Takes a sample and returns the groups, with the one that is furthest behind first. */
  async sample(
    cluster: ClusterClient,
    { filter, leaveOut, waitsForFailover }: SampleOptions = {},
  ): Promise<GroupDelay[]> {
    const unresponsive = new Set<number>();
    const groups = await offsetsOfGroups(cluster, ({ id }) => filter?.(id) ?? true, {
      retryUntil: waitsForFailover ? cluster.deadline(FAILOVER_MS) : undefined,
      leaveOut:
        leaveOut &&
        ((node, error) => {
          unresponsive.add(node);
          leaveOut(node, error);
        }),
    });
    const positions = groups.flatMap(({ offsets }) => offsets);
    const partitions = new Map(
      positions.map(({ topic, partition }) => [partitionKey(topic, partition), { topic, partition }]),
    );
    const ends = new Map<string, number>();
    const unavailable = new Set<string>();
    for (const [key, result] of await fetchEndOffsets(cluster, [...partitions.values()], unresponsive)) {
      if (result.errorCode === 0) ends.set(key, result.offset);
      else if (!isDeleted(result)) unavailable.add(key);
    }
    const { clock } = cluster.runtime;
    const atMs = clock.monotonicMs();
    const unread = positions.flatMap(({ topic, partition, offset }) => {
      const end = ends.get(partitionKey(topic, partition)) ?? 0;
      return offset < end ? [{ topic, partition, offset, end }] : [];
    });
    const times = await this.#nextRecordTimes(cluster, unread);
    const sample: Sample = { atMs, nowMs: clock.nowMs(), ends, unavailable, times, lags: new Map() };
    const delays = groups.map((group) => groupDelay(group, sample, this.#previous));
    this.#previous = sample;
    return delays.sort(furthestFirst);
  }

  /** A record's timestamp never changes, so it is fetched only once while a group stays at the same offset. */
  async #nextRecordTimes(cluster: ClusterClient, ranges: readonly RecordRange[]): Promise<Sample['times']> {
    const cached = new Map<string, number>();
    for (const range of ranges) {
      const time = this.#previous?.times.get(placeKey(range));
      if (typeof time === 'number') cached.set(placeKey(range), time);
    }
    const missing = ranges.filter((range) => !cached.has(placeKey(range)));
    return new Map([...cached, ...(await timesOfRecords(cluster, missing))]);
  }
}
