/**
 * Takes snapshots of a cluster: brokers, topics and groups with their sizes, rates and lag. A snapshot costs a few
 * requests per broker, however many topics and groups exist. A figure that is unavailable has a gap that says why.
 */

import { directoryGaps } from '../../admin/cluster/log-directories.ts';
import { liveDirectories, rateOf, sizesOnLeaders } from '../../admin/cluster/log-figures.ts';
import { type QuorumSample, QuorumWatch, quorumGaps } from '../../admin/cluster/quorum-watch.ts';
import { explainUnlistedGroup } from '../../admin/completeness/coordinator-listing.ts';
import { causeOfError, type Gap, type Listing } from '../../admin/completeness/gap.ts';
import { exact, type Measured, measured, sumOf } from '../../admin/completeness/measured.ts';
import { BRIEF_WAITS, lookUpOffsets } from '../../admin/completeness/offset-lookup.ts';
import { type GroupDelay, GroupDelays } from '../../admin/groups/group-delays.ts';
import { mapConcurrently } from '../../base/map-concurrently.ts';
import { type ClusterNode, describeCluster, type LogDirectory } from '../../client/admin/cluster.ts';
import { listTopics } from '../../client/admin/topics.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import type { PartitionView } from '../../client/cluster/metadata.ts';
import { OffsetSpec, partitionKey } from '../../client/offsets.ts';
import { isUnreachable } from '../../client/unreachable-error.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';

/** A schema registry's default topic. Brokers do not mark it as internal, but users did not create it. */
const SCHEMAS_TOPIC = '_schemas';

export interface PartitionSnapshot extends PartitionView {
  readonly startOffset: number | Gap;
  readonly highWatermark: number | Gap;
  /** The size on the leader. */
  readonly sizeBytes: number | Gap;
}

export interface TopicSnapshot {
  readonly name: string;
  readonly id: string;
  readonly isInternal: boolean;
  readonly partitions: readonly PartitionSnapshot[];
  /** The metadata may be outdated, because there is no active controller or a leader does not respond. */
  readonly isHealthUnknown: boolean;
  readonly messages: Measured;
  readonly sizeBytes: Measured;
  readonly messagesPerSecond: Measured;
  readonly bytesPerSecond: Measured;
}

export interface BrokerSnapshot {
  readonly id: number;
  /** Null for an offline broker that is known only from replica assignments. */
  readonly address: string | null;
  readonly rack: string | null;
  readonly isOnline: boolean;
  readonly directories: readonly LogDirectory[];
  /** Why directories or their replicas are missing. */
  readonly gaps: readonly Gap[];
}

export interface Names {
  readonly topics: readonly string[];
  readonly groups: readonly string[];
}

export interface Snapshot {
  readonly atMs: number;
  readonly clusterId: string | null;
  readonly quorum: QuorumSample;
  readonly brokers: readonly BrokerSnapshot[];
  readonly topics: ReadonlyMap<string, TopicSnapshot>;
  readonly groups: ReadonlyMap<string, GroupDelay>;
  /** Why groups may be missing from `groups`. */
  readonly groupGaps: readonly Gap[];
  /** The watched topics and groups that are not listed but may still exist. */
  readonly inaccessible: Names;
  /** Whether the viewer may learn of a topic that is not in `topics`. */
  readonly mayView: (topic: string) => boolean;
}

/** Resolves to undefined if the cluster denies the request, does not support it or does not respond. */
export async function optional<T>(pending: Promise<T>): Promise<T | undefined> {
  try {
    return await pending;
  } catch (error) {
    if (error instanceof KafkaError || isUnreachable(error)) return undefined;
    throw error;
  }
}

function recordCount({ startOffset, highWatermark }: PartitionSnapshot): Measured {
  if (typeof highWatermark !== 'number') return measured(highWatermark);
  return typeof startOffset === 'number' ? exact(Math.max(0, highWatermark - startOffset)) : measured(startOffset);
}

function topicFigures(partitions: readonly PartitionSnapshot[], previous: TopicSnapshot | undefined, seconds: number) {
  const rate = (field: 'highWatermark' | 'sizeBytes') =>
    rateOf(
      partitions.map((now) => [now[field], previous?.partitions[now.partition]?.[field]]),
      seconds > 0 ? seconds : undefined,
    );
  return {
    messages: sumOf(partitions.map(recordCount)),
    sizeBytes: sumOf(partitions.map(({ sizeBytes }) => measured(sizeBytes))),
    messagesPerSecond: rate('highWatermark'),
    bytesPerSecond: rate('sizeBytes'),
  };
}

export class Sampler {
  readonly #client: ClusterClient;
  readonly #delays = new GroupDelays();
  readonly #quorum: QuorumWatch;
  readonly #isShown: (topic: string) => boolean;
  #previous: Snapshot | undefined;

  constructor(client: ClusterClient, hiddenTopics: readonly string[] = []) {
    const hidden = new Set(hiddenTopics);
    this.#isShown = (topic) => !hidden.has(topic);
    this.#client = client;
    this.#quorum = new QuorumWatch(client);
  }

  /** For each `watched` name that is not listed, the snapshot says whether it was deleted or is inaccessible. */
  async sample(watched: Names): Promise<Snapshot> {
    const client = this.#client;
    const listed = (await listTopics(client)).filter(({ name }) => this.#isShown(name));
    const atMs = client.runtime.clock.nowMs();
    const views = listed.flatMap(({ name }) => client.metadata.topic(name) ?? []);
    const all = views.flatMap(({ name, partitions }) =>
      partitions.map(({ partition }) => ({ topic: name, partition })),
    );
    const offsets = (timestamp: number) =>
      lookUpOffsets(client, all, timestamp, { what: 'offsets', waits: BRIEF_WAITS });
    const [starts, ends, directories, listing, quorum, described] = await Promise.all([
      offsets(OffsetSpec.earliest),
      offsets(OffsetSpec.latest),
      liveDirectories(client),
      this.#groups(),
      this.#quorum.sample(),
      optional(describeCluster(client, { includeFenced: true })),
    ]);
    const sizeOf = sizesOnLeaders(directories);
    const seconds = (atMs - (this.#previous?.atMs ?? atMs)) / 1000;
    const hasNoController = quorumGaps(quorum).some(({ reason }) => reason === 'no-controller');
    const topics = new Map<string, TopicSnapshot>();
    for (const { name, id, isInternal, partitions: plain } of views) {
      const partitions = plain.map((view) => {
        const key = partitionKey(name, view.partition);
        const [startOffset, highWatermark] = [starts.get(key) as number | Gap, ends.get(key) as number | Gap];
        return { ...view, startOffset, highWatermark, sizeBytes: sizeOf(name, view) };
      });
      const previous = this.#previous?.topics.get(name);
      const hasSilentLeader = partitions.some(
        ({ highWatermark: end }) => typeof end === 'object' && end.reason === 'unreachable',
      );
      topics.set(name, {
        name,
        id,
        isInternal: isInternal || name === SCHEMAS_TOPIC,
        partitions,
        isHealthUnknown: hasNoController || hasSilentLeader,
        ...topicFigures(partitions, previous?.id === id ? previous : undefined, seconds),
      });
    }
    const assigned = views.flatMap(({ partitions }) => partitions.flatMap(({ replicas }) => replicas));
    const brokers = this.#brokers(described?.nodes ?? [], assigned, directories, listing.gaps);
    const groups = new Map(listing.found.map((group) => [group.id, group]));
    const inaccessible = await this.#inaccessible(
      {
        topics: watched.topics.filter((name) => !topics.has(name)),
        groups: watched.groups.filter((name) => !groups.has(name)),
      },
      listing.gaps,
    );
    const { clusterId } = client.metadata;
    const mayView = this.#isShown;
    this.#previous = {
      atMs,
      clusterId,
      quorum,
      brokers,
      topics,
      groups,
      groupGaps: listing.gaps,
      inaccessible,
      mayView,
    };
    return this.#previous;
  }

  async #groups(): Promise<Listing<GroupDelay>> {
    try {
      return await this.#delays.sample(this.#client, { waits: BRIEF_WAITS, hasMetadata: true });
    } catch (error) {
      return { found: [], gaps: [{ what: 'groups', ...causeOfError(error) }] };
    }
  }

  #brokers(
    registered: readonly ClusterNode[],
    assigned: readonly number[],
    directories: Listing<LogDirectory>,
    groupGaps: readonly Gap[],
  ): BrokerSnapshot[] {
    const { metadata } = this.#client;
    const nodes = new Map([...registered, ...metadata.brokers].map((node) => [node.id, node]));
    const silent = [...directories.gaps, ...groupGaps].filter(({ reason }) => reason === 'unreachable');
    return [...new Set([...nodes.keys(), ...assigned])]
      .sort((a, b) => a - b)
      .map((id) => {
        const node = nodes.get(id);
        const isFenced = metadata.broker(id) === undefined;
        const own = directories.found.filter(({ brokerId }) => brokerId === id);
        const gaps = [...directories.gaps.filter(({ broker = id }) => broker === id), ...directoryGaps(own)];
        return {
          id,
          address: node === undefined ? null : `${node.host}:${node.port}`,
          rack: node?.rack ?? null,
          isOnline: !isFenced && silent.every(({ broker }) => broker !== id),
          directories: own,
          gaps: isFenced ? [{ what: 'size', reason: 'offline', broker: id }] : gaps,
        };
      });
  }

  /** Listings silently omit what the user may no longer describe, so each name is asked for. */
  async #inaccessible({ topics, groups }: Names, groupGaps: readonly Gap[]): Promise<Names> {
    const client = this.#client;
    const described = topics.length === 0 ? [] : (await client.refresh(topics)).topics;
    const denied = described.filter(({ errorCode }) => errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    const gaps = await mapConcurrently(
      groups,
      async (group) => groupGaps[0] ?? explainUnlistedGroup(client, group, groupGaps),
    );
    return { topics: denied.flatMap(({ name }) => name ?? []), groups: groups.filter((_, index) => gaps[index]) };
  }
}
