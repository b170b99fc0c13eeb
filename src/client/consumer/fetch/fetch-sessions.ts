/**
 * The fetch sessions of one consumer (KIP-227), one with each broker: a request names only what is new since the last one.
 * They have connections of their own, because long polls delay later requests.
 */

import type { Uuid } from '../../../base/uuid.ts';
import { ZERO_UUID } from '../../../base/uuid.ts';
import { api } from '../../../network/api.ts';
import { FetchSessionHandler, type SessionFetch } from '../../../network/client/fetch-session-handler.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { type FetchResponse, fetchRequest, fetchResponse } from '../../../protocol/messages/fetch.ts';
import type { Encodable } from '../../../protocol/schema.ts';
import { groupByTopic } from '../../admin/groups.ts';
import type { ClusterClient } from '../../cluster/cluster-client.ts';
import type { ConsumerSettings } from '../settings.ts';

const FETCH = api(fetchRequest, fetchResponse);
const FIRST_VERSION_WITH_IDS = 13;
const CLOSE_TIMEOUT_MS = 500;

export interface FetchSessionsOptions {
  readonly cluster: ClusterClient;
  readonly settings: ConsumerSettings;
  /** Memory for an answer. */
  readonly allocate: (size: number) => Buffer;
}

export class FetchSessions {
  readonly #options: FetchSessionsOptions;
  readonly #purpose: string;
  readonly #byNode = new Map<number, FetchSessionHandler<Wanted>>();

  constructor(options: FetchSessionsOptions) {
    this.#options = options;
    this.#purpose = options.cluster.newPurpose('fetch');
  }

  /** Asks a broker for exactly these partitions. Before the next request `answered` or `failed` has to tell what came of it. */
  fetch(node: number, wanted: readonly Wanted[]): Promise<FetchResponse> {
    const { cluster, settings } = this.#options;
    let session = this.#byNode.get(node);
    if (session === undefined) {
      session = new FetchSessionHandler(wantedKey);
      this.#byNode.set(node, session);
    }
    session.replaceAll(wanted, isSameWanted);
    return this.#request(node, session.next(), cluster.settings.requestTimeoutMs + settings.fetchMaxWaitMs);
  }

  answered(node: number, { errorCode, sessionId }: FetchResponse): void {
    const session = this.#byNode.get(node);
    if (errorCode === ErrorCode.NONE) session?.answered(sessionId);
    else if (errorCode === ErrorCode.FETCH_SESSION_ID_NOT_FOUND) session?.refused();
    else session?.failed();
  }

  failed(node: number): void {
    this.#byNode.get(node)?.failed();
  }

  /** Ends the sessions but for those with a request under way. This is optional: a broker would drop them by itself. */
  close(busy: ReadonlySet<number>): void {
    const { cluster } = this.#options;
    const endings: Promise<unknown>[] = [];
    for (const [node, session] of this.#byNode) {
      const final = session.final();
      if (final !== null && !busy.has(node) && !cluster.isClosed) {
        endings.push(this.#request(node, final, CLOSE_TIMEOUT_MS));
      }
    }
    void Promise.allSettled(endings).then(() => cluster.endPurpose(this.#purpose));
  }

  #request(node: number, fetch: SessionFetch<Wanted>, timeoutMs: number): Promise<FetchResponse> {
    const { cluster, settings, allocate } = this.#options;
    return cluster.call(FETCH, fetchBody(fetch, settings), {
      node,
      once: true,
      purpose: this.#purpose,
      allocate,
      deadline: cluster.deadline(timeoutMs),
      timeoutMs,
      ...(namesTopics(fetch) ? { maxVersion: FIRST_VERSION_WITH_IDS - 1 } : {}),
    });
  }
}

/** The answer says only that the session is gone: the next request opens another. */
export function isSessionGone(errorCode: number): boolean {
  return errorCode === ErrorCode.FETCH_SESSION_ID_NOT_FOUND || errorCode === ErrorCode.INVALID_FETCH_SESSION_EPOCH;
}

/** The Fetch request for what a session tells the broker, with the limits and the rack of the consumer. */
function fetchBody(
  { sessionId, sessionEpoch, members, forgotten }: SessionFetch<Wanted>,
  settings: ConsumerSettings,
): Encodable<typeof fetchRequest> {
  return {
    maxWaitMs: settings.fetchMaxWaitMs,
    minBytes: settings.fetchMinBytes,
    maxBytes: settings.fetchMaxBytes,
    isolationLevel: settings.readCommitted ? 1 : 0,
    sessionId,
    sessionEpoch,
    topics: groupByTopic(members).map(([topic, partitions]) => ({
      topic,
      topicId: (partitions[0] as Wanted).topicId,
      partitions: partitions.map(({ partition, leaderEpoch, offset }) => ({
        partition,
        currentLeaderEpoch: leaderEpoch,
        fetchOffset: offset,
        lastFetchedEpoch: -1,
        logStartOffset: -1,
        // Kafka sends a first batch of any size, unless the limit is 0.
        partitionMaxBytes: Math.max(1, settings.partitionMaxBytes),
      })),
    })),
    forgottenTopicsData: groupByTopic(forgotten).map(([topic, partitions]) => ({
      topic,
      topicId: (partitions[0] as Wanted).topicId,
      partitions: partitions.map(({ partition }) => partition),
    })),
    rackId: settings.rack,
  };
}

/** A topic without an id can only be fetched by its name. */
function namesTopics({ members, forgotten }: SessionFetch<Wanted>): boolean {
  return [...members, ...forgotten].some(({ topicId }) => topicId === ZERO_UUID);
}

/** One partition as a consumer's fetch request names it. */
export interface Wanted {
  readonly topic: string;
  /** ZERO_UUID where the brokers have no topic ids. */
  readonly topicId: Uuid;
  readonly partition: number;
  readonly offset: number;
  readonly leaderEpoch: number;
}

export function wantedKey({ topic, topicId, partition }: Wanted): string {
  return `${topicId} ${topic} ${partition}`;
}

/** Whether the broker need not be told of the partition again. */
export function isSameWanted(known: Wanted, wanted: Wanted): boolean {
  return known.offset === wanted.offset && known.leaderEpoch === wanted.leaderEpoch;
}
