/**
 * Stores the human-readable topology descriptions of Kafka Streams applications (KIP-1331). Kafka needs a plugin for
 * this. In kts the group's coordinator keeps them in memory, and requests them again after a restart or a coordinator
 * change.
 *
 * A description is tied to the replayed topology object, so a deleted group's description is never shown for a new
 * group with the same name. The total size is bounded; the oldest description is evicted first.
 */
import type { Logger } from '../../../base/logger.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import type { StreamsGroupTopologyDescriptionUpdateRequest } from '../../../protocol/messages/streams-group-topology-description-update.ts';
import type { Clock } from '../../../runtime/runtime.ts';
import type { Topology } from './topology.ts';

export type TopologyDescription = StreamsGroupTopologyDescriptionUpdateRequest['topologyDescription'];

export const MAX_BYTES = 1024 * 1024;
export const MAX_HELD_BYTES = 32 * MAX_BYTES;
/** The size charged for a group that has no description. */
const MIN_ENTRY_BYTES = 256;
/** One member is asked at a time. The backoff values are Kafka's. */
const FIRST_PAUSE_MS = 30_000;
const LONGEST_PAUSE_MS = 3_600_000;

interface Entry {
  /** Held weakly, so that the topologies of deleted groups, which may be large, can be freed. */
  readonly topology: WeakRef<Topology>;
  readonly description: TopologyDescription | null;
  readonly bytes: number;
  /** How many times the description has been requested. */
  readonly requestCount: number;
  readonly nextRequestAtMs: number;
}

export class TopologyDescriptions {
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #entries = new Map<string, Entry>();
  #heldBytes = 0;

  constructor(clock: Clock, logger: Logger) {
    this.#clock = clock;
    this.#logger = logger;
  }

  of(groupId: string, topology: Topology | null): TopologyDescription | null {
    const entry = this.#entries.get(groupId);
    return entry !== undefined && entry.topology.deref() === topology ? entry.description : null;
  }

  /** Reports whether this heartbeat should request the description. If so, no other member is asked for a while. */
  shouldRequest(groupId: string, topology: Topology): boolean {
    const known = this.#entries.get(groupId);
    const isSame = known?.topology.deref() === topology;
    const nowMs = this.#clock.monotonicMs();
    if (isSame && (known.description !== null || nowMs < known.nextRequestAtMs)) return false;
    const requestCount = isSame ? known.requestCount + 1 : 1;
    const pauseMs = Math.min(FIRST_PAUSE_MS * 2 ** (requestCount - 1), LONGEST_PAUSE_MS);
    const nextRequestAtMs = nowMs + pauseMs;
    const entry = { topology: new WeakRef(topology), requestCount, nextRequestAtMs };
    this.#keep(groupId, { ...entry, description: null, bytes: MIN_ENTRY_BYTES });
    this.#logger.info(`[GroupId ${groupId}] Requested topology description push at topology epoch ${topology.epoch}.`);
    return true;
  }

  /** Stores a description. If it is too large, throws a KafkaError and does not request it again. */
  store(groupId: string, topology: Topology, description: TopologyDescription): void {
    const bytes = MIN_ENTRY_BYTES + JSON.stringify(description).length;
    const isKept = bytes <= MAX_BYTES;
    const entry = { topology: new WeakRef(topology), requestCount: 0, nextRequestAtMs: Number.POSITIVE_INFINITY };
    this.#keep(groupId, {
      ...entry,
      ...(isKept ? { description, bytes } : { description: null, bytes: MIN_ENTRY_BYTES }),
    });
    if (isKept) return;
    const message = `The topology description has ${bytes} bytes, but the limit is ${MAX_BYTES}.`;
    throw new KafkaError(ErrorCode.STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED, message);
  }

  #keep(groupId: string, entry: Entry): void {
    this.#forget(groupId);
    this.#entries.set(groupId, entry);
    this.#heldBytes += entry.bytes;
    for (const oldest of this.#entries.keys()) {
      if (this.#heldBytes <= MAX_HELD_BYTES) return;
      this.#forget(oldest);
    }
  }

  #forget(groupId: string): void {
    this.#heldBytes -= this.#entries.get(groupId)?.bytes ?? 0;
    this.#entries.delete(groupId);
  }
}
