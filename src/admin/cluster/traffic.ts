/**
 * Derives rates from consecutive samples of a cluster, because Kafka's protocol reports none. Consumption is the advance
 * of committed offsets, and production the advance of high watermarks. An interval in which an offset may have been
 * reset, a leader has moved or a sample is missing makes the affected rates lower bounds or unknown.
 */
import { mayHaveMembers } from '../../protocol/group-state.ts';
import type { Gap } from '../completeness/gap.ts';
import { exact, gapsOf, type Measured, sumOf, unknown } from '../completeness/measured.ts';
import type { GroupDelay, PartitionDelay } from '../groups/group-delays.ts';
import { isCopyGroup } from '../records/copy/progress.ts';
import { type Change, type PartitionSample, rateOf } from './cluster-sampler.ts';

/** Consumers commit in bursts, every 5 s by default, so the rates of groups are means over this period. */
const WINDOW_MS = 30_000;
/** A shorter period may contain no commit of a busy consumer. */
const MIN_WINDOW_MS = 10_000;
/** A job that does not join its group commits at least this often, as Flink does at its checkpoints. */
const MAX_CHECKPOINT_MS = 900_000;
const UNKNOWN = unknown([]);

interface TopicState {
  readonly id: string;
  readonly isInternal: boolean;
  readonly partitions: readonly (PartitionSample & { readonly startOffset: number | Gap })[];
}

/** The parts of a cluster snapshot that rates derive from. */
export interface TrafficSample {
  readonly atMs: number;
  readonly brokers: readonly { readonly id: number; readonly isOnline: boolean }[];
  readonly topics: ReadonlyMap<string, TopicState>;
  readonly groups: ReadonlyMap<string, GroupDelay>;
  readonly groupGaps: readonly Gap[];
}

/** Records per second in the partitions that a group reads. */
export interface GroupRates {
  readonly consumed: Measured;
  readonly produced: Measured;
}

/** What was produced per second to the partitions that a broker leads, without internal topics. */
export interface BrokerRates {
  readonly messages: Measured;
  readonly bytes: Measured;
}

type Selection = (name: string) => boolean;

/** A number of records, which is a lower bound unless it `isExact`. */
class Count {
  records = 0;
  isExact = true;

  add(records: number | undefined): void {
    if (records === undefined) this.isExact = false;
    else this.records += records;
  }

  include(other: Count): void {
    this.records += other.records;
    this.isExact &&= other.isExact;
  }

  times(factor: number): Count {
    return Object.assign(new Count(), { records: this.records * factor, isExact: this.isExact });
  }

  per(seconds: number): Measured {
    const rate = exact(this.records / seconds);
    return this.isExact ? rate : sumOf([rate, UNKNOWN]);
  }
}

/** The records that one group consumed from one topic, and those produced to the same partitions. */
interface Flow {
  readonly group: string;
  readonly topic: string;
  readonly consumed: Count;
  readonly produced: Count;
}

interface Interval {
  readonly startMs: number;
  /** Omits the flows that are known to be idle. */
  readonly flows: readonly Flow[];
  /** The groups whose partitions may be missing from `flows`. */
  readonly incompleteGroups: readonly string[];
  readonly hasAllGroups: boolean;
}

function advance(before: number | undefined, now: number | undefined): number | undefined {
  return before === undefined || now === undefined || now < before ? undefined : now - before;
}

/** A reset looks like one commit, so only a group that `isActive` has read what it commits. */
function consumedRecords(
  before: PartitionDelay,
  now: PartitionDelay,
  startOffsets: readonly (number | Gap | undefined)[],
  isActive: boolean,
): number | undefined {
  // Without a committed offset, the lag is exact only if the log is empty.
  if (now.committed === undefined) return now.lag.state === 'exact' && before.lag.state === 'exact' ? 0 : undefined;
  const records = advance(before.committed, now.committed);
  if (records === undefined || records === 0) return records;
  // A consumer outside the log jumps to where auto.offset.reset says.
  const from = now.committed - records;
  const wasInLog = startOffsets.every((start) => typeof start === 'number' && from >= start);
  return isActive && wasInLog && now.end !== undefined && now.committed <= now.end ? records : undefined;
}

/** Brokers accept a reset only while a group has no members. Without members, a group is active if it `keepsCommitting`. */
function flowsOf(group: GroupDelay, before: TrafficSample, now: TrafficSample, keepsCommitting: boolean): Flow[] {
  const earlier = before.groups.get(group.id);
  const isActive = keepsCommitting || [earlier, group].every((delay) => delay !== undefined && mayHaveMembers(delay));
  const positions = new Map(
    earlier?.partitions.map((partition) => [`${partition.partition} ${partition.topic}`, partition]),
  );
  const flows = new Map<string, Flow>();
  for (const position of group.partitions) {
    const { topic, partition } = position;
    const oldTopic = before.topics.get(topic);
    const newTopic = now.topics.get(topic);
    // The topic is hidden, or the offset remains from a deleted topic.
    if (newTopic === undefined && !gapsOf(position.lag).some(({ reason }) => reason === 'denied')) continue;
    const isSameTopic = newTopic !== undefined && oldTopic?.id === newTopic.id;
    const old = isSameTopic ? positions.get(`${partition} ${topic}`) : undefined;
    const flow = flows.get(topic) ?? { group: group.id, topic, consumed: new Count(), produced: new Count() };
    // Records that were deleted during the interval may be unread, but Kafka Streams purges only what it has committed.
    const states = topic.endsWith('-repartition') ? [oldTopic] : [oldTopic, newTopic];
    const startOffsets = states.map((state) => state?.partitions[partition]?.startOffset);
    flow.consumed.add(old && consumedRecords(old, position, startOffsets, isActive));
    flow.produced.add(advance(old?.end, position.end));
    flows.set(topic, flow);
  }
  const isIdle = ({ records, isExact }: Count) => isExact && records === 0;
  return [...flows.values()].filter(({ consumed, produced }) => !isIdle(consumed) || !isIdle(produced));
}

function hasAdvanced({ id, partitions }: GroupDelay, before: TrafficSample): boolean {
  const sum = (positions: readonly PartitionDelay[]) =>
    positions.reduce((total, position) => total + (position.committed ?? 0), 0);
  return sum(partitions) > sum(before.groups.get(id)?.partitions ?? partitions);
}

/** The last commit of a group without members. The first one has no period, and may be a reset. */
interface Checkpoint {
  readonly atMs: number;
  readonly periodMs: number | undefined;
  readonly flows: readonly Flow[];
}

/** Follows the jobs that commit without joining their group. Their commits may be much further apart than the window. */
class Checkpoints {
  readonly #last = new Map<string, Checkpoint>();

  /** Such a job consumes at the pace of its last checkpoint, until the next one is overdue. */
  flowsOf(group: GroupDelay, before: TrafficSample, now: TrafficSample): Flow[] {
    const earlier = before.groups.get(group.id);
    const isAlone = earlier !== undefined && !mayHaveMembers(earlier) && !mayHaveMembers(group);
    if (!isAlone) this.#last.delete(group.id);
    const previous = this.#last.get(group.id);
    const flows = flowsOf(group, before, now, previous !== undefined);
    if (isAlone && hasAdvanced(group, before))
      this.#last.set(group.id, { atMs: now.atMs, periodMs: previous && now.atMs - previous.atMs, flows });
    const last = this.#last.get(group.id);
    if (last?.periodMs === undefined || now.atMs - last.atMs > 2 * last.periodMs) return flows;
    const share = (now.atMs - before.atMs) / last.periodMs;
    return [
      ...flows.map((flow) => ({ ...flow, consumed: flow.consumed.times(0) })),
      ...last.flows.map((flow) => ({ ...flow, consumed: flow.consumed.times(share), produced: new Count() })),
    ];
  }

  expire(nowMs: number): void {
    for (const [id, { atMs }] of this.#last) if (atMs < nowMs - MAX_CHECKPOINT_MS) this.#last.delete(id);
  }
}

function intervalBetween(before: TrafficSample, now: TrafficSample, checkpoints: Checkpoints): Interval {
  // The offsets of a copy's progress are those of its source, so they say nothing about the topic that holds them.
  const groups = [...now.groups.values()].filter(({ id }) => !isCopyGroup(id));
  // A group that rebalances before its first commit has committed nothing, whatever it is assigned.
  const isUnread = ({ positionGaps }: GroupDelay) => positionGaps.some(({ reason }) => reason !== 'rebalancing');
  const unlisted = now.groupGaps.length === 0 ? [] : [...before.groups.keys()].filter((id) => !now.groups.has(id));
  return {
    startMs: before.atMs,
    flows: groups.flatMap((group) => checkpoints.flowsOf(group, before, now)),
    incompleteGroups: [...groups.filter(isUnread).map(({ id }) => id), ...unlisted],
    hasAllGroups: now.groupGaps.length === 0,
  };
}

function brokerRatesBetween(before: TrafficSample, now: TrafficSample): Map<number, BrokerRates> {
  const online = now.brokers.filter(({ isOnline }) => isOnline);
  const changes = new Map(online.map(({ id }) => [id, { messages: [] as Change[], bytes: [] as Change[] }]));
  const moved = new Set<number>();
  for (const [name, { id, isInternal, partitions }] of now.topics) {
    if (isInternal) continue;
    const oldTopic = before.topics.get(name);
    for (const { partition, leader, leaderEpoch, highWatermark, sizeBytes } of partitions) {
      const old = oldTopic?.id === id ? oldTopic.partitions[partition] : undefined;
      if (old !== undefined && (old.leader !== leader || old.leaderEpoch !== leaderEpoch)) {
        // The offsets do not say which leader took the records, and the sizes of two replicas are not comparable.
        moved.add(leader).add(old.leader);
        continue;
      }
      changes.get(leader)?.messages.push([highWatermark, old?.highWatermark]);
      changes.get(leader)?.bytes.push([sizeBytes, old?.sizeBytes]);
    }
  }
  const seconds = (now.atMs - before.atMs) / 1000;
  return new Map(
    [...changes].map(([id, { messages, bytes }]) => {
      const rate = (own: Change[]) => sumOf([rateOf(own, seconds), ...(moved.has(id) ? [UNKNOWN] : [])]);
      return [id, { messages: rate(messages), bytes: rate(bytes) }];
    }),
  );
}

/** The rates at the time of one sample. */
export class Traffic {
  readonly #sample: TrafficSample | undefined;
  readonly #brokers: ReadonlyMap<number, BrokerRates>;
  /** Undefined until the samples cover enough time. */
  readonly #seconds: number | undefined;
  readonly #byGroup: ReadonlyMap<string, readonly Flow[]>;
  readonly #byTopic: ReadonlyMap<string, readonly Flow[]>;
  readonly #incompleteGroups: ReadonlySet<string>;
  readonly #hasAllGroups: boolean;

  /** Without arguments, every rate is unknown. */
  constructor(sample?: TrafficSample, intervals: readonly Interval[] = [], brokers = new Map<number, BrokerRates>()) {
    const periodMs = sample === undefined ? 0 : sample.atMs - (intervals[0]?.startMs ?? sample.atMs);
    const flows = intervals.flatMap((interval) => interval.flows);
    this.#sample = sample;
    this.#brokers = brokers;
    this.#seconds = periodMs < MIN_WINDOW_MS ? undefined : periodMs / 1000;
    this.#byGroup = Map.groupBy(flows, ({ group }) => group);
    this.#byTopic = Map.groupBy(flows, ({ topic }) => topic);
    this.#incompleteGroups = new Set(intervals.flatMap(({ incompleteGroups }) => incompleteGroups));
    this.#hasAllGroups = intervals.every(({ hasAllGroups }) => hasAllGroups);
  }

  ofBroker(id: number): BrokerRates {
    return this.#brokers.get(id) ?? { messages: UNKNOWN, bytes: UNKNOWN };
  }

  /** Unknown for a group that has no partitions. */
  ofGroup(id: string, includesTopic: Selection = () => true): GroupRates {
    if (isCopyGroup(id) || !this.#sample?.groups.get(id)?.partitions.length)
      return { consumed: UNKNOWN, produced: UNKNOWN };
    const flows = this.#byGroup.get(id)?.filter(({ topic }) => includesTopic(topic));
    const isComplete = !this.#incompleteGroups.has(id);
    return { consumed: this.#rate(flows, 'consumed', isComplete), produced: this.#rate(flows, 'produced', isComplete) };
  }

  /** The records per second that groups consume from the topic. A record counts once for each group. */
  outOfTopic(name: string, includesGroup?: Selection): Measured {
    if (!this.#sample?.topics.has(name)) return UNKNOWN;
    const flows = this.#byTopic.get(name)?.filter(({ group }) => includesGroup?.(group) ?? true);
    const lacksGroup = includesGroup
      ? [...this.#incompleteGroups].some(includesGroup)
      : this.#incompleteGroups.size > 0;
    return this.#rate(flows, 'consumed', this.#hasAllGroups && !lacksGroup);
  }

  #rate(flows: readonly Flow[] | undefined, field: keyof GroupRates, isComplete: boolean): Measured {
    if (this.#seconds === undefined) return UNKNOWN;
    const total = new Count();
    total.isExact = isComplete;
    for (const flow of flows ?? []) total.include(flow[field]);
    return total.per(this.#seconds);
  }
}

export class TrafficMeter {
  #previous: TrafficSample | undefined;
  #intervals: Interval[] = [];
  readonly #checkpoints = new Checkpoints();

  /** Takes every sample in order, and returns the rates at its time. */
  add(sample: TrafficSample): Traffic {
    const previous = this.#previous;
    this.#previous = sample;
    if (previous === undefined || sample.atMs <= previous.atMs) {
      this.#intervals = [];
      return new Traffic();
    }
    const intervals = [...this.#intervals, intervalBetween(previous, sample, this.#checkpoints)];
    this.#checkpoints.expire(sample.atMs);
    const first = intervals.findLastIndex(({ startMs }) => startMs <= sample.atMs - WINDOW_MS);
    this.#intervals = intervals.slice(Math.max(0, first));
    return new Traffic(sample, this.#intervals, brokerRatesBetween(previous, sample));
  }
}
