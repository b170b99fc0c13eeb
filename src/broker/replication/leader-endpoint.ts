/** Sends a follower's requests to a leader over a dedicated connection (Kafka's RemoteLeaderEndPoint). */
import { type Address, addressText } from '../../network/address.ts';
import { type Api, api } from '../../network/api.ts';
import type { ChannelSecurity } from '../../network/client/channel-security.ts';
import { type Link, LinkError, type OpenLink } from '../../network/client/link.ts';
import { NetworkClient } from '../../network/client/network-client.ts';
import { extendedFetchResponse } from '../../protocol/extensions/replica-fields.ts';
import { fetchRequest } from '../../protocol/messages/fetch.ts';
import { listOffsetsRequest, listOffsetsResponse } from '../../protocol/messages/list-offsets.ts';
import type { Decoded, Encodable } from '../../protocol/schema.ts';
import type { Runtime } from '../../runtime/runtime.ts';

const FETCH = api(fetchRequest, extendedFetchResponse);
const LIST_OFFSETS = api(listOffsetsRequest, listOffsetsResponse);
/**
 * The first version with topic ids. In it the leader reports diverging epochs, so OffsetForLeaderEpoch is not needed.
 * Every broker in a KRaft cluster is Kafka 3.3 or newer and supports it.
 */
const OLDEST_FETCH = 13;
/** The first version in which the leader's epoch is checked. */
const OLDEST_LIST_OFFSETS = 4;

export type ReplicaFetchResponse = Decoded<typeof extendedFetchResponse>;
export type PartitionResponse = ReplicaFetchResponse['responses'][number]['partitions'][number];
export type ReplicaFetchRequest = Omit<Encodable<typeof fetchRequest>, 'replicaId' | 'replicaState'>;
export type ListOffsetsResult = Decoded<typeof listOffsetsResponse>;
export type ListOffsetsTopics = Encodable<typeof listOffsetsRequest>['topics'];

export interface LeaderEndpointOptions {
  readonly leaderId: number;
  readonly nodeId: number;
  readonly clientId: string;
  readonly brokerEpoch: () => number;
  readonly runtime: Runtime;
  readonly security: ChannelSecurity;
  readonly openLink?: OpenLink;
  /** Returns undefined while the metadata has no address for the broker. */
  readonly endpointOf: (brokerId: number) => Address | undefined;
  /** replica.socket.timeout.ms */
  readonly timeoutMs: number;
}

export class LeaderEndpoint {
  readonly #options: LeaderEndpointOptions;
  readonly #client: NetworkClient;
  readonly #responses = new ResponseBuffer();
  #link: Link | null = null;

  constructor(options: LeaderEndpointOptions) {
    this.#options = options;
    const { timeoutMs } = options;
    this.#client = new NetworkClient({ ...options, connectTimeoutMs: timeoutMs, requestTimeoutMs: timeoutMs });
  }

  get isOpen(): boolean {
    return this.#link?.isOpen === true;
  }

  /** Opens the connection, which must not be open. Rejects if the broker is unreachable. */
  async open(): Promise<void> {
    const { endpointOf, leaderId } = this.#options;
    const address = endpointOf(leaderId);
    if (address === undefined) throw new Error(`the metadata has no address for broker ${leaderId}`);
    this.#link = await this.#client.connect(address, { allocate: (bytes) => this.#responses.take(bytes) });
  }

  async fetch(request: ReplicaFetchRequest): Promise<ReplicaFetchResponse> {
    const { nodeId, brokerEpoch, timeoutMs } = this.#options;
    const { link, version } = this.#negotiate(FETCH, OLDEST_FETCH);
    const replica =
      version >= 15 ? { replicaState: { replicaId: nodeId, replicaEpoch: brokerEpoch() } } : { replicaId: nodeId };
    return link.send(FETCH, version, { ...request, ...replica }, timeoutMs);
  }

  async listOffsets(topics: ListOffsetsTopics): Promise<ListOffsetsResult> {
    const { nodeId, timeoutMs } = this.#options;
    const { link, version } = this.#negotiate(LIST_OFFSETS, OLDEST_LIST_OFFSETS);
    return link.send(LIST_OFFSETS, version, { replicaId: nodeId, isolationLevel: 0, topics }, timeoutMs);
  }

  /** Closes the connection. The next `open` reconnects. */
  drop(): void {
    const link = this.#link;
    this.#link = null;
    if (link !== null) this.#client.disconnect(link.address, new LinkError('the connection was closed'));
  }

  close(): void {
    this.#link = null;
    this.#client.close();
  }

  #negotiate<In, Out>(which: Api<In, Out>, oldest: number): { link: Link; version: number } {
    const link = this.#link;
    if (link === null) throw new Error('the connection was closed');
    const version = link.version(which as Api<unknown, unknown>);
    if (version === undefined || version < oldest) {
      throw new Error(`broker ${addressText(link.address)} is too old to replicate from`);
    }
    return { link, version };
  }
}

/** Larger responses occur while a replica catches up. Their buffer is freed after many small ones in a row. */
const KEPT_BYTES = 1024 * 1024;
const SMALL_RESPONSES_TO_FREE = 100;

/**
 * A reusable buffer for all responses, each of which is appended before the next is requested. Allocating a buffer per
 * response cost half the CPU of three brokers under load, all in garbage collection (measured: 35 full collections
 * instead of 2 for 200 MB).
 */
class ResponseBuffer {
  #bytes: Buffer = Buffer.allocUnsafeSlow(0);
  #smallInARow = 0;

  take(size: number): Buffer {
    this.#smallInARow = size > KEPT_BYTES ? 0 : this.#smallInARow + 1;
    const isOversized = this.#smallInARow >= SMALL_RESPONSES_TO_FREE && this.#bytes.length > KEPT_BYTES;
    if (size > this.#bytes.length || isOversized) {
      const capacity = size > KEPT_BYTES ? size + KEPT_BYTES : Math.min(KEPT_BYTES, Math.max(size * 2, 16_384));
      this.#bytes = Buffer.allocUnsafeSlow(capacity);
    }
    return this.#bytes.subarray(0, size);
  }
}
