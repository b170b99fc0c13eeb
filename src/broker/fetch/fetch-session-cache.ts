/**
 * A broker's fetch sessions (KIP-227). Their number is bounded. A new session evicts the least recently used one only if
 * that has been idle for `evictionMs`. A follower's session evicts a consumer's immediately, because replication fetches
 * thousands of partitions at least twice a second.
 */

import { SmallSet } from '../../base/small-set.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { FINAL_EPOCH, INITIAL_EPOCH, nextSessionEpoch } from '../../protocol/session-epoch.ts';
import { CachedPartition } from './cached-partition.ts';
import { FetchSession, type SessionRequest } from './fetch-session.ts';

const MAX_SESSION_ID = 0x7fff_ffff;

/** How to serve one request. For a sessionless request, `session` is null and `incremental` is false. */
export interface SessionContext {
  readonly errorCode: number;
  readonly session: FetchSession | null;
  /** The response contains only changed partitions. */
  readonly incremental: boolean;
  /** The partitions that an attempt at the fetch must read. In a session, they change between attempts. */
  readonly entries: Iterable<CachedPartition>;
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
  /** The same sessions, the least recently used first. */
  readonly #byUse = new SmallSet<FetchSession>();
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
    session.update(request, nowMs);
    if (session.size === 0) {
      this.close(session);
      return { errorCode: ErrorCode.NONE, session: null, incremental: false, entries: [] };
    }
    session.epoch = nextSessionEpoch(session.epoch);
    this.#byUse.delete(session);
    this.#byUse.add(session);
    return contextOf(session, true);
  }

  get(sessionId: number): FetchSession | undefined {
    return this.#sessions.get(sessionId);
  }

  close(session: FetchSession): void {
    this.#sessions.delete(session.id);
    this.#byUse.delete(session);
    session.close();
  }

  /** Brings the topics' request counts up to date, which lack the requests that have skipped idle partitions. */
  recordSkippedRequests(): void {
    for (const session of this.#sessions.values()) for (const entry of session.entries()) entry.recordSkippedRequests();
  }

  #openFull(request: SessionRequest, nowMs: number): SessionContext {
    const previous = this.#sessions.get(request.sessionId);
    if (previous !== undefined) this.close(previous);
    const wantsSession = request.epoch !== FINAL_EPOCH && request.partitions.length > 0;
    if (!wantsSession || !this.#makeRoom(request.reader.replicaId >= 0, nowMs)) {
      const entries = request.partitions.map((partition) => new CachedPartition(partition));
      return { errorCode: ErrorCode.NONE, session: null, incremental: false, entries };
    }
    const session = new FetchSession(this.#freeId(), request);
    session.update({ ...request, forgotten: [] }, nowMs);
    this.#sessions.set(session.id, session);
    this.#byUse.add(session);
    return contextOf(session, false);
  }

  #makeRoom(forFollower: boolean, nowMs: number): boolean {
    if (this.#sessions.size < this.#limits.slots) return true;
    const oldest = this.#byUse.first;
    if (!oldest) return false;
    const isIdle = nowMs - oldest.lastUsedMs >= this.#limits.evictionMs;
    const evicted = isIdle ? oldest : forFollower ? this.#oldestOfConsumers() : undefined;
    if (evicted === undefined) return false;
    this.evictions++;
    this.close(evicted);
    return true;
  }

  #oldestOfConsumers(): FetchSession | undefined {
    for (const session of this.#byUse) if (!session.isFollower) return session;
    return undefined;
  }

  #freeId(): number {
    for (;;) {
      const id = 1 + this.#randomInt(MAX_SESSION_ID - 1);
      if (!this.#sessions.has(id)) return id;
    }
  }
}

function contextOf(session: FetchSession, incremental: boolean): SessionContext {
  return { errorCode: ErrorCode.NONE, session, incremental, entries: session.active };
}

function failed(errorCode: number): SessionContext {
  return { errorCode, session: null, incremental: false, entries: [] };
}
