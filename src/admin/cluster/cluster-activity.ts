/**
 * Measures current cluster activity: messages and bytes per second by topic and broker, and group lag. Rates are
 * computed from two samples of the log end offsets and of the log sizes on the leaders.
 */

import { listTopics } from '../../client/admin/topics.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { OffsetSpec, partitionKey } from '../../client/offsets.ts';
import type { Gap } from '../completeness/gap.ts';
import { gapsOf, type Measured, measured, sumOf } from '../completeness/measured.ts';
import { BRIEF_WAITS, lookUpOffsets } from '../completeness/offset-lookup.ts';
import { type GroupDelay, GroupDelays } from '../groups/group-delays.ts';
import { liveDirectories, rateOf, sizesOnLeaders } from './log-figures.ts';
import { QuorumWatch, quorumGaps, quorumLeader } from './quorum-watch.ts';

/** How long a sample waits for the controller by default. Brokers respond slowly while the quorum has no leader. */
const CONTROLLER_MS = 500;

export interface Rates {
  /** Unknown in the first sample. */
  readonly messagesPerSecond: Measured;
  /** Unknown in the first sample, and while old segments are being deleted. */
  readonly bytesPerSecond: Measured;
  /** The size on the leaders. */
  readonly sizeBytes: Measured;
}

export interface TopicActivity extends Rates {
  readonly topic: string;
  readonly partitions: number;
  /** The number of under-replicated or leaderless partitions. */
  readonly inTrouble: number;
}

export interface BrokerActivity extends Rates {
  readonly id: number;
  readonly address: string;
  readonly isController: boolean;
  /** The number of partitions that the broker leads. */
  readonly leads: number;
  /** The broker did not respond, so its groups and the figures of its partitions are missing. */
  readonly isSilent: boolean;
}

export interface ClusterActivity {
  readonly brokers: readonly BrokerActivity[];
  readonly topics: readonly TopicActivity[];
  readonly groups: readonly GroupDelay[];
  /** The rates of all topics together. */
  readonly total: Rates;
  /** The lag of all groups together, including those that could not be listed. */
  readonly lag: Measured;
  /** Everything that is missing from this sample. */
  readonly gaps: readonly Gap[];
}

export interface ActivityOptions {
  /** Selects the groups to measure. */
  readonly filter?: (group: string) => boolean;
  /** Waits until the controller has responded or timed out, because no later sample will report it. */
  readonly isFinal?: boolean;
}

interface PartitionSample {
  readonly topic: string;
  readonly leader: number;
  readonly isUnhealthy: boolean;
  readonly end: number | Gap;
  readonly sizeBytes: number | Gap;
}

interface Sample {
  readonly atMs: number;
  readonly partitions: ReadonlyMap<string, PartitionSample>;
  readonly directoryGaps: readonly Gap[];
}

export class ActivityWatch {
  readonly #cluster: ClusterClient;
  readonly #delays = new GroupDelays();
  readonly #quorum: QuorumWatch;
  #last: Sample | undefined;

  constructor(cluster: ClusterClient) {
    this.#cluster = cluster;
    this.#quorum = new QuorumWatch(cluster);
  }

  async sample({ filter, isFinal = false }: ActivityOptions = {}): Promise<ClusterActivity> {
    const cluster = this.#cluster;
    const names = (await listTopics(cluster)).filter(({ isInternal }) => !isInternal).map(({ name }) => name);
    const [sample, groups, quorum] = await Promise.all([
      takeSample(cluster, names),
      this.#delays.sample(cluster, { filter, waits: BRIEF_WAITS, hasMetadata: true }),
      this.#quorum.sample(isFinal ? 2 * cluster.settings.apiTimeoutMs : CONTROLLER_MS),
    ]);
    const before = this.#last;
    this.#last = sample;
    const all = [...sample.partitions];
    const ratesOf = (partitions: typeof all) => rates(partitions, before, sample.atMs);
    const topics = [...Map.groupBy(all, ([, { topic }]) => topic)].map(([topic, list]) => ({
      topic,
      partitions: list.length,
      inTrouble: list.filter(([, { isUnhealthy }]) => isUnhealthy).length,
      ...ratesOf(list),
    }));
    const brokerGaps = [...sample.directoryGaps, ...groups.gaps];
    // With KRaft the Metadata response names an arbitrary broker as the controller.
    const controllerId = this.#quorum.isAbsent ? cluster.metadata.controllerId : quorumLeader(quorum)?.leaderId;
    const brokers = cluster.metadata.brokers.map(({ id, host, port }) => {
      const led = all.filter(([, { leader }]) => leader === id);
      const isSilent = brokerGaps.some(({ broker, reason }) => broker === id && reason === 'unreachable');
      const broker = { id, address: `${host}:${port}`, isController: id === controllerId, isSilent };
      return { ...broker, leads: led.length, ...ratesOf(led) };
    });
    const total = ratesOf(all);
    const lag = sumOf([...groups.found.map((group) => group.lag), ...groups.gaps.map(measured)]);
    const ages = groups.found.flatMap(({ behindMs }) => gapsOf(behindMs));
    const gaps = [...quorumGaps(quorum), ...gapsOf(total.messagesPerSecond, total.sizeBytes, lag), ...ages];
    return { brokers: brokers.sort((a, b) => a.id - b.id), topics, groups: groups.found, total, lag, gaps };
  }
}

async function takeSample(cluster: ClusterClient, names: readonly string[]): Promise<Sample> {
  const places = names.flatMap((topic) =>
    (cluster.metadata.topic(topic)?.partitions ?? []).map((view) => ({ topic, ...view })),
  );
  const [ends, directories] = await Promise.all([
    lookUpOffsets(cluster, places, OffsetSpec.latest, { what: 'offsets', waits: BRIEF_WAITS }),
    liveDirectories(cluster),
  ]);
  const sizeOf = sizesOnLeaders(directories);
  const partitions = places.map((place): [string, PartitionSample] => {
    const { topic, partition, leader, isr, replicas } = place;
    const key = partitionKey(topic, partition);
    const isUnhealthy = leader < 0 || isr.length < replicas.length;
    return [key, { topic, leader, isUnhealthy, end: ends.get(key) as number | Gap, sizeBytes: sizeOf(topic, place) }];
  });
  const atMs = cluster.runtime.clock.monotonicMs();
  return { atMs, partitions: new Map(partitions), directoryGaps: directories.gaps };
}

function rates(partitions: readonly [string, PartitionSample][], before: Sample | undefined, atMs: number): Rates {
  const seconds = before && Math.max(0.001, (atMs - before.atMs) / 1000);
  const rate = (field: 'end' | 'sizeBytes') =>
    rateOf(
      partitions.map(([key, now]) => [now[field], before?.partitions.get(key)?.[field]]),
      seconds,
    );
  return {
    messagesPerSecond: rate('end'),
    bytesPerSecond: rate('sizeBytes'),
    sizeBytes: sumOf(partitions.map(([, { sizeBytes }]) => measured(sizeBytes))),
  };
}
