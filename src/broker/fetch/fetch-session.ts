/**
 * Incremental fetch sessions (KIP-227). A session remembers which partitions a client fetches and the state last sent
 * for each, so that requests and responses contain only changed partitions.
 *
 * This file only does bookkeeping: it reads no log and sends nothing. The number of sessions is bounded. A new session
 * evicts the least recently used one only if that has been idle for `evictionMs`. A follower's session evicts a
 * consumer's immediately, because replication fetches thousands of partitions at least twice a second.
 */
import type { Uuid } from '../../base/uuid.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { Partition } from '../partition/partition.ts';

/** One partition in a fetch request. Requests set either `topic` or `topicId` and leave the other empty. */
export interface FetchPartitionRequest {
  readonly topic: string;
  readonly topicId: Uuid;
  readonly partition: number;
  readonly fetchOffset: number;
  readonly currentLeaderEpoch: number;
  readonly lastFetchedEpoch: number;
  readonly logStartOffset: number;
  readonly maxBytes: number;
}

/** The fields that decide whether an incremental response must include a partition. */
export interface PartitionUpdate {
  readonly errorCode: number;
  readonly highWatermark: number;
  readonly logStartOffset: number;
  readonly hasRecords: boolean;
  readonly diverging: boolean;
  /** The client is redirected to its preferred read replica. */
  readonly isRedirected: boolean;
}

/** The state of one fetched partition, kept in a session or for a single sessionless request. */
export interface CachedPartition {
  /** Empty for a request outside a session. */
  readonly key: string;
  request: FetchPartitionRequest;
  /** The hosted partition, once resolved. It is resolved again if the partition has been closed. */
  partition: Partition | null;
  /** The high watermark last sent to the client, or -1 before the first response. */
  highWatermark: number;
  logStartOffset: number;
}

export interface ForgottenPartitions {
  readonly topic: string;
  readonly topicId: Uuid;
  readonly partitions: readonly number[];
}

export const INITIAL_EPOCH = 0;
export const FINAL_EPOCH = -1;
const MAX_EPOCH = 0x7fffffff;

function keyOf(topic: string, topicId: Uuid, partition: number, byId: boolean): string {
  return `${byId ? topicId : topic}:${partition}`;
}

function newEntry(key: string, request: FetchPartitionRequest): CachedPartition {
  return { key, request, partition: null, highWatermark: -1, logStartOffset: -1 };
}

/** One client's fetch session. A partition that returns records moves to the end, so partitions are served fairly. */
export class FetchSession {
  readonly id: number;
  readonly byTopicId: boolean;
  readonly isFollower: boolean;
  epoch = 1;
  lastUsedMs: number;
  readonly #partitions = new Map<string, CachedPartition>();
  /** Cached list of the entries, dropped when their order changes. */
  #entries: readonly CachedPartition[] | null = null;

  constructor(id: number, request: SessionRequest, nowMs: number) {
    this.id = id;
    this.byTopicId = request.byTopicId;
    this.isFollower = request.isFollower;
    this.lastUsedMs = nowMs;
  }

  get size(): number {
    return this.#partitions.size;
  }

  update(requested: readonly FetchPartitionRequest[], forgotten: readonly ForgottenPartitions[]): void {
    if (requested.length > 0 || forgotten.length > 0) this.#entries = null;
    for (const request of requested) {
      const key = keyOf(request.topic, request.topicId, request.partition, this.byTopicId);
      const known = this.#partitions.get(key);
      // A follower that has discarded a response needs the log start offset again before it may join the ISR.
      if (known && this.isFollower && request.logStartOffset < known.logStartOffset) known.logStartOffset = -1;
      if (known) known.request = request;
      else this.#partitions.set(key, newEntry(key, request));
    }
    for (const topic of forgotten) {
      for (const partition of topic.partitions) {
        this.#partitions.delete(keyOf(topic.topic, topic.topicId, partition, this.byTopicId));
      }
    }
  }

  entries(): readonly CachedPartition[] {
    this.#entries ??= [...this.#partitions.values()];
    return this.#entries;
  }

  /**
   * Reports whether the response must include the partition. Remembers the state sent, and moves a partition with
   * records to the end.
   */
  recordResponse(entry: CachedPartition, update: PartitionUpdate): boolean {
    const changed =
      update.hasRecords ||
      update.diverging ||
      update.isRedirected ||
      update.highWatermark !== entry.highWatermark ||
      update.logStartOffset !== entry.logStartOffset;
    entry.highWatermark = update.highWatermark;
    entry.logStartOffset = update.logStartOffset;
    if (update.errorCode !== ErrorCode.NONE || update.diverging) {
      // An error is repeated in every response until it clears. A diverging follower ignores the offsets.
      entry.highWatermark = -1;
      return true;
    }
    if (update.hasRecords && this.#partitions.delete(entry.key)) {
      this.#partitions.set(entry.key, entry);
      this.#entries = null;
    }
    return changed;
  }
}

export interface SessionRequest {
  readonly sessionId: number;
  readonly epoch: number;
  readonly byTopicId: boolean;
  /** The request was sent by another broker. */
  readonly isFollower: boolean;
  readonly partitions: readonly FetchPartitionRequest[];
  readonly forgotten: readonly ForgottenPartitions[];
}

/** How to serve one request. For a sessionless request, `session` is null and `incremental` is false. */
export interface SessionContext {
  readonly errorCode: number;
  readonly session: FetchSession | null;
  /** The response contains only changed partitions. */
  readonly incremental: boolean;
  readonly entries: readonly CachedPartition[];
}

export interface FetchSessionLimits {
  /** `max.incremental.fetch.session.cache.slots`. */
  readonly slots: number;
  readonly evictionMs: number;
}

export class FetchSessionCache {
  /** The number of sessions evicted to make room for another. */
  evictions = 0;
  readonly #sessions = new Map<number, FetchSession>();
  readonly #limits: FetchSessionLimits;
  readonly #randomInt: (limit: number) => number;

  constructor(limits: FetchSessionLimits, randomInt: (limit: number) => number) {
    this.#limits = limits;
    this.#randomInt = randomInt;
  }

  get size(): number {
    return this.#sessions.size;
  }

  /** The total number of partitions in all sessions. */
  get partitionCount(): number {
    let count = 0;
    for (const session of this.#sessions.values()) count += session.size;
    return count;
  }

  /** Finds or creates the request's session, following the epoch rules of KIP-227. */
  open(request: SessionRequest, nowMs: number): SessionContext {
    if (request.epoch === INITIAL_EPOCH || request.epoch === FINAL_EPOCH) return this.#openFull(request, nowMs);
    const session = this.#sessions.get(request.sessionId);
    if (!session) return failed(ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
    if (session.epoch !== request.epoch) return failed(ErrorCode.INVALID_FETCH_SESSION_EPOCH);
    if (session.byTopicId !== request.byTopicId) return failed(ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR);
    session.update(request.partitions, request.forgotten);
    if (session.size === 0) {
      this.#sessions.delete(session.id);
      return { errorCode: ErrorCode.NONE, session: null, incremental: false, entries: [] };
    }
    session.epoch = session.epoch === MAX_EPOCH ? 1 : session.epoch + 1;
    this.#touch(session, nowMs);
    return contextOf(session, true);
  }

  get(sessionId: number): FetchSession | undefined {
    return this.#sessions.get(sessionId);
  }

  /** Discards a session whose id will not be sent to the client. */
  close(session: FetchSession): void {
    this.#sessions.delete(session.id);
  }

  #openFull(request: SessionRequest, nowMs: number): SessionContext {
    if (request.sessionId !== 0) this.#sessions.delete(request.sessionId);
    const entries = request.partitions.map((partition) => newEntry('', partition));
    const sessionless = { errorCode: ErrorCode.NONE, session: null, incremental: false, entries };
    if (request.epoch === FINAL_EPOCH || request.partitions.length === 0) return sessionless;
    if (!this.#makeRoom(request.isFollower, nowMs)) return sessionless;
    const session = new FetchSession(this.#freeId(), request, nowMs);
    session.update(request.partitions, []);
    this.#sessions.set(session.id, session);
    return contextOf(session, false);
  }

  #makeRoom(forFollower: boolean, nowMs: number): boolean {
    if (this.#sessions.size < this.#limits.slots) return true;
    const oldest = this.#sessions.values().next().value;
    if (!oldest) return false;
    const isIdle = nowMs - oldest.lastUsedMs >= this.#limits.evictionMs;
    const evicted = isIdle ? oldest : forFollower ? this.#oldestOfConsumers() : undefined;
    if (evicted === undefined) return false;
    this.evictions++;
    return this.#sessions.delete(evicted.id);
  }

  #oldestOfConsumers(): FetchSession | undefined {
    for (const session of this.#sessions.values()) if (!session.isFollower) return session;
    return undefined;
  }

  /** The map is kept in order of use, so the first entry is the least recently used. */
  #touch(session: FetchSession, nowMs: number): void {
    session.lastUsedMs = nowMs;
    this.#sessions.delete(session.id);
    this.#sessions.set(session.id, session);
  }

  #freeId(): number {
    for (;;) {
      const id = 1 + this.#randomInt(MAX_EPOCH - 1);
      if (!this.#sessions.has(id)) return id;
    }
  }
}

function contextOf(session: FetchSession, incremental: boolean): SessionContext {
  return { errorCode: ErrorCode.NONE, session, incremental, entries: session.entries() };
}

function failed(errorCode: number): SessionContext {
  return { errorCode, session: null, incremental: false, entries: [] };
}
