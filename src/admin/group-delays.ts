/**
 * How far groups are behind: in records, in time (the age of the next record), and whether that grows, which takes two
 * looks. However many groups there are, a look costs a few requests to each broker.
 */
import type { AllBrokersOptions } from '../client/admin/all-brokers.ts';
import type { ClusterClient } from '../client/cluster/cluster-client.ts';
import { type GroupOffsets, offsetsOfGroups } from '../client/group-offsets.ts';
import { listOffsets, type OffsetAnswer, OffsetSpec, partitionKey, type TopicPartition } from '../client/offsets.ts';
import { placeKey, type RecordPlace, timesOfRecords } from '../client/record-times.ts';
import { ErrorCode } from '../protocol/error-codes.ts';

const ELECTION_MS = 3_000;
/** After a hung broker was fenced, others have its groups: that takes 10 s, or 15 when it was the active controller as well. */
const PATIENCE_MS = 16_000;

export interface LookOptions {
  readonly isMeant?: ((group: string) => boolean) | undefined;
  /** Called for each broker that does not answer. Without it the look fails. */
  readonly leaveOut?: AllBrokersOptions['leaveOut'];
  /** Brokers are given the time in which others may take over from them. */
  readonly isPatient?: boolean | undefined;
}

export interface PartitionDelay extends TopicPartition {
  readonly committed: number;
  /** Undefined when the partition has no leader, or is gone. */
  readonly end: number | undefined;
  readonly lag: number | undefined;
  /** The age of the next record; undefined when there is none. */
  readonly behindMs: number | undefined;
  /** By how many records a second the lag grows; undefined at the first look. */
  readonly growth: number | undefined;
}

export interface GroupDelay {
  readonly group: string;
  readonly state: string;
  readonly lag: number;
  /** Partitions that exist did not tell their ends, so that the lag can be larger. */
  readonly isUncertain: boolean;
  readonly behindMs: number | undefined;
  readonly growth: number | undefined;
  /** Those that are furthest behind come first. */
  readonly partitions: readonly PartitionDelay[];
}

interface Look {
  readonly atMs: number;
  /** The lag by group and partition. */
  readonly lags: ReadonlyMap<string, number>;
}

type Delay = Pick<GroupDelay, 'lag' | 'behindMs'> | Pick<PartitionDelay, 'lag' | 'behindMs'>;

/** By time, which counts for more than the number of records, then by that. */
function furthestFirst(a: Delay, b: Delay): number {
  return (b.behindMs ?? -1) - (a.behindMs ?? -1) || (b.lag ?? -1) - (a.lag ?? -1);
}

function sumOf(numbers: readonly (number | undefined)[]): number | undefined {
  const known = numbers.filter((one) => one !== undefined);
  return known.length === 0 ? undefined : known.reduce((sum, one) => sum + one, 0);
}

/** Partitions without a leader, or with a silent one, are not waited for as long as the others. */
async function endsOf(
  cluster: ClusterClient,
  partitions: readonly TopicPartition[],
  silent: ReadonlySet<number>,
): Promise<ReadonlyMap<string, OffsetAnswer>> {
  const viewOf = ({ topic, partition }: TopicPartition) => cluster.metadata.partition(topic, partition);
  if (partitions.some((one) => viewOf(one) === undefined)) {
    await cluster.refresh([...new Set(partitions.map(({ topic }) => topic))]);
  }
  const queries = partitions.map((one) => ({ ...one, timestamp: OffsetSpec.latest }));
  const isLed = (one: TopicPartition) => {
    const leader = viewOf(one)?.leader ?? 0;
    return leader >= 0 && !silent.has(leader);
  };
  const [led, others] = [queries.filter(isLed), queries.filter((one) => !isLed(one))];
  const answers = await Promise.all([
    listOffsets(cluster, led, { failFast: true }),
    listOffsets(cluster, others, { failFast: true, deadline: cluster.deadline(ELECTION_MS) }),
  ]);
  return new Map(answers.flatMap((some) => [...some]));
}

function isGone({ errorCode }: OffsetAnswer): boolean {
  return errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION || errorCode === ErrorCode.UNKNOWN_TOPIC_ID;
}

export class GroupDelays {
  #last: Look | undefined;
  /** A record's time never changes, so that it is asked for once while a group stands still. */
  #times: ReadonlyMap<string, number | null> = new Map();

  async look(cluster: ClusterClient, { isMeant, leaveOut, isPatient }: LookOptions = {}): Promise<GroupDelay[]> {
    const away = new Set<number>();
    const groups = await offsetsOfGroups(cluster, ({ id }) => isMeant?.(id) ?? true, {
      patience: isPatient ? cluster.deadline(PATIENCE_MS) : undefined,
      leaveOut:
        leaveOut &&
        ((node, error) => {
          away.add(node);
          leaveOut(node, error);
        }),
    });
    const places = groups.flatMap(({ offsets }) => offsets);
    const partitions = new Map(
      places.map(({ topic, partition }) => [partitionKey(topic, partition), { topic, partition }]),
    );
    const answers = await endsOf(cluster, [...partitions.values()], away);
    const ends = new Map(
      [...answers].flatMap(([key, one]) => (one.errorCode === 0 ? [[key, one.offset] as const] : [])),
    );
    const silent = new Set([...answers].flatMap(([key, one]) => (isGone(one) || one.errorCode === 0 ? [] : [key])));
    const { clock } = cluster.runtime;
    const atMs = clock.monotonicMs();
    await this.#learnTimes(
      cluster,
      places.filter((one) => one.offset < (ends.get(partitionKey(one.topic, one.partition)) ?? 0)),
    );
    const lags = new Map<string, number>();
    const nowMs = clock.nowMs();
    const delays = groups.map((one) => this.#delayOf(one, { ends, silent, nowMs, atMs, lags }));
    this.#last = { atMs, lags };
    return delays.sort(furthestFirst);
  }

  async #learnTimes(cluster: ClusterClient, places: readonly RecordPlace[]): Promise<void> {
    const known = places.filter((one) => this.#times.has(placeKey(one)));
    const times = new Map(known.map((one) => [placeKey(one), this.#times.get(placeKey(one)) as number | null]));
    const found = await timesOfRecords(
      cluster,
      places.filter((one) => !times.has(placeKey(one))),
    );
    // Where no record follows yet, one may follow at the next look.
    this.#times = new Map([...times, ...[...found].filter(([, time]) => time !== null)]);
  }

  #delayOf(
    { group, offsets }: GroupOffsets,
    {
      ends,
      silent,
      nowMs,
      atMs,
      lags,
    }: Look & {
      readonly ends: ReadonlyMap<string, number>;
      readonly silent: ReadonlySet<string>;
      readonly nowMs: number;
      readonly lags: Map<string, number>;
    },
  ): GroupDelay {
    const partitions = offsets.map((place): PartitionDelay => {
      const { topic, partition, offset } = place;
      const end = ends.get(partitionKey(topic, partition));
      const lag = end === undefined ? undefined : Math.max(0, end - offset);
      const key = `${group.id} ${partitionKey(topic, partition)}`;
      if (lag !== undefined) lags.set(key, lag);
      const before = this.#last?.lags.get(key);
      const seconds = (atMs - (this.#last?.atMs ?? 0)) / 1000;
      const time = lag ? this.#times.get(placeKey(place)) : undefined;
      return {
        topic,
        partition,
        committed: offset,
        end,
        lag,
        behindMs: typeof time === 'number' && time >= 0 ? Math.max(0, nowMs - time) : undefined,
        growth: before === undefined || lag === undefined ? undefined : (lag - before) / seconds,
      };
    });
    const ages = partitions.flatMap(({ behindMs }) => (behindMs === undefined ? [] : [behindMs]));
    return {
      group: group.id,
      state: group.state,
      lag: sumOf(partitions.map(({ lag }) => lag)) ?? 0,
      isUncertain: offsets.some(({ topic, partition }) => silent.has(partitionKey(topic, partition))),
      behindMs: ages.length === 0 ? undefined : ages.reduce((oldest, one) => Math.max(oldest, one)),
      growth: sumOf(partitions.map(({ growth }) => growth)),
      partitions: partitions.sort(furthestFirst),
    };
  }
}
