/** The groups that this broker coordinates, and the end offsets of the partitions that they read. */

import type { GroupCoordinator } from '../../coordinator/group/group-coordinator.ts';
import type { ListedGroup } from '../../coordinator/group/group-queries.ts';
import type { FetchedTopic } from '../../coordinator/group/offsets/group-offsets.ts';
import { STATES_WITH_MEMBERS } from '../../protocol/group-state.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { runInSlices } from '../../runtime/scheduling/step-queue.ts';
import type { TimeSlicer } from '../../runtime/scheduling/time-slicer.ts';
import type { BrokerParts } from '../broker/broker-node.ts';
import { endKey, type RemoteEndOffsets } from './remote-end-offsets.ts';

/** Measuring a group costs about as much as listing this many. */
const COST_FACTOR = 10;

type Listing = Pick<MeasuredGroups, 'listed' | 'unlistedCount'>;

/** Leaves out the empty groups if there are too many. */
async function listMeasured({ groups, services }: BrokerParts): Promise<Listing> {
  const { count } = groups.size;
  const hasTooMany = COST_FACTOR * count > services.memory.listedEntries;
  const states = new Set(hasTooMany ? STATES_WITH_MEMBERS : []);
  const listed = await runInSlices(services.runtime, groups.listGroups({ states, types: new Set() }));
  return { listed, unlistedCount: hasTooMany ? count - listed.length : 0 };
}

export class MeasuredGroups {
  readonly coordinator: GroupCoordinator;
  readonly listed: readonly ListedGroup[];
  /** The number of empty groups that `listed` leaves out. */
  readonly unlistedCount: number;
  readonly #replicas: BrokerParts['services']['replicas'];
  readonly #remoteEnds: ReadonlyMap<string, number>;

  private constructor(parts: BrokerParts, { listed, unlistedCount }: Listing, remoteEnds: ReadonlyMap<string, number>) {
    this.coordinator = parts.groups;
    this.listed = listed;
    this.unlistedCount = unlistedCount;
    this.#replicas = parts.services.replicas;
    this.#remoteEnds = remoteEnds;
  }

  /** Returns null while the coordinator is loading its groups. */
  static async read(
    parts: BrokerParts,
    remoteEnds: RemoteEndOffsets,
    slicer: TimeSlicer,
  ): Promise<MeasuredGroups | null> {
    try {
      const listing = await listMeasured(parts);
      const topics = new Set<string>();
      for (const { groupId } of listing.listed) {
        for (const { name } of await parts.groups.fetchOffsets(groupId, null, false)) topics.add(name);
        if (slicer.shouldYield) await slicer.next();
      }
      const { endpointOf, services } = parts;
      return new MeasuredGroups(parts, listing, await remoteEnds.find({ topics, image: services.image(), endpointOf }));
    } catch (error) {
      if (error instanceof KafkaError) return null;
      throw error;
    }
  }

  /** Yields the committed offsets of each group in turn. */
  async *offsets(): AsyncGenerator<readonly [groupId: string, topics: readonly FetchedTopic[]]> {
    for (const { groupId } of this.listed) {
      yield [groupId, await this.coordinator.fetchOffsets(groupId, null, false)];
    }
  }

  /**
   * Returns the number of records after a committed offset, or null if the partition's leader is unknown or did not
   * respond.
   */
  lag(topic: string, partition: number, committedOffset: number): number | null {
    const end =
      this.#replicas.get(topic, partition)?.log.highWatermark ?? this.#remoteEnds.get(endKey(topic, partition));
    // The known end offset may be older than the commit.
    return end === undefined ? null : Math.max(0, end - committedOffset);
  }
}
