/**
 * Looks up the end offsets of partitions with no replica on this broker, for the lag of the groups that it coordinates.
 * Each leader gets one request for all of its partitions. If a leader does not respond in time, its partitions are
 * omitted.
 */

import { appendTo, getOrCreate } from '../../base/maps.ts';
import type { MetadataImage } from '../../metadata/image.ts';
import type { Address } from '../../network/address.ts';
import { api } from '../../network/api.ts';
import type { ChannelSecurity } from '../../network/client/channel-security.ts';
import { NetworkClient } from '../../network/client/network-client.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { listOffsetsRequest, listOffsetsResponse } from '../../protocol/messages/list-offsets.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import { Deadline } from '../../runtime/scheduling/deadline.ts';

const LIST_OFFSETS = api(listOffsetsRequest, listOffsetsResponse);
/** Shorter than Prometheus's ten-second scrape timeout. */
const TIMEOUT_MS = 3_000;
const LATEST = -1n;
const IDLE_MS = 5 * 60_000;

export interface RemoteEndOffsetsOptions {
  readonly runtime: Runtime;
  readonly security: ChannelSecurity;
  readonly nodeId: number;
}

export interface EndOffsetQuery {
  readonly topics: Iterable<string>;
  readonly image: MetadataImage;
  readonly endpointOf: (brokerId: number) => Address | undefined;
}

type PartitionsByTopic = Map<string, number[]>;

export class RemoteEndOffsets {
  readonly #options: RemoteEndOffsetsOptions;
  readonly #client: NetworkClient;

  constructor(options: RemoteEndOffsetsOptions) {
    this.#options = options;
    this.#client = new NetworkClient({
      ...options,
      clientId: `metrics-${options.nodeId}`,
      connectTimeoutMs: TIMEOUT_MS,
      requestTimeoutMs: TIMEOUT_MS,
      idleMs: IDLE_MS,
    });
  }

  close(): void {
    this.#client.close();
  }

  /** Returns each partition's high watermark, keyed by `endKey`. */
  async find({ topics, image, endpointOf }: EndOffsetQuery): Promise<ReadonlyMap<string, number>> {
    const ends = new Map<string, number>();
    await Promise.allSettled(
      Array.from(this.#elsewhere(topics, image), ([leader, partitions]) => {
        const address = endpointOf(leader);
        return address === undefined ? undefined : this.#listOffsets(address, partitions, ends);
      }),
    );
    return ends;
  }

  #elsewhere(topics: Iterable<string>, image: MetadataImage): Map<number, PartitionsByTopic> {
    const byLeader = new Map<number, PartitionsByTopic>();
    for (const name of topics) {
      for (const [id, { leader, replicas }] of image.topics.byName(name)?.partitions.entries() ?? []) {
        if (leader < 0 || replicas.includes(this.#options.nodeId)) continue;
        const ofLeader = getOrCreate(byLeader, leader, () => new Map());
        appendTo(ofLeader, name, id);
      }
    }
    return byLeader;
  }

  async #listOffsets(address: Address, partitions: PartitionsByTopic, ends: Map<string, number>): Promise<void> {
    const deadline = new Deadline(this.#options.runtime, TIMEOUT_MS);
    const link = await this.#client.connect(address, { deadline });
    const version = link.version(LIST_OFFSETS);
    if (version === undefined) return;
    const topics = Array.from(partitions, ([name, ids]) => ({
      name,
      partitions: ids.map((partitionIndex) => ({ partitionIndex, timestamp: LATEST })),
    }));
    const response = await link.send(LIST_OFFSETS, version, { replicaId: -1, topics }, deadline.leftMs);
    for (const topic of response.topics) {
      for (const { partitionIndex, errorCode, offset } of topic.partitions) {
        if (errorCode === ErrorCode.NONE) ends.set(endKey(topic.name, partitionIndex), offset);
      }
    }
  }
}

export function endKey(topic: string, partition: number): string {
  return `${topic}-${partition}`;
}
