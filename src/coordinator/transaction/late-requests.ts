/**
 * Recognizes transactional requests that arrive on a connection which their producer has abandoned (KAFKA-17754). Before
 * KIP-890, consecutive transactions share an epoch, so nothing in a request says which transaction it belongs to.
 *
 * A client that gets no response reconnects and repeats the request. A producer's first request on a connection may
 * therefore have a delayed copy on any connection that the producer has not used since the new one was opened.
 *
 * Invariant: no producer is locked out. A client with a connection pool can look the same, so the caller rejects a late
 * request with a retriable error, and a retry on that connection proves that the client still reads from it.
 */

import type { Logger } from '../../base/logger.ts';
import { BoundedMap } from '../../base/maps.ts';
import type { Clock } from '../../runtime/runtime.ts';

/** Requests that were delayed together arrive together, whereas a retry follows the client's backoff. */
const MIN_RETRY_DELAY_MS = 10;
/** Applications such as Flink use a new producer id for every transaction. */
const MAX_IDLE_MS = 3_600_000;
const MAX_PRODUCERS = 10_000;
const MAX_CONNECTIONS = 16;

export interface ClientConnection {
  readonly connectionId: string;
  /** On the monotonic clock. Absent if the request did not come over a connection. */
  readonly connectedAtMs?: number;
}

const ACTIONS = ['start an epoch', 'begin a transaction', 'end a transaction', 'commit offsets'] as const;
type Action = (typeof ACTIONS)[number];

export interface ProducerRequest {
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly connection?: ClientConnection;
}

interface ProducerHistory {
  producerEpoch: number;
  /** For each action, when the newest connection that started with this action was opened. */
  readonly reconnectedAtMs: Map<Action, number>;
  /** By connection id. */
  readonly lastUsedAtMs: Map<string, number>;
  /** By connection id. */
  readonly rejectedAtMs: Map<string, number>;
}

export class LateRequests {
  readonly #clock: Clock;
  readonly #logger: Logger;
  /** By producer id, least recently used first. */
  readonly #producers = new BoundedMap<number, ProducerHistory>(MAX_PRODUCERS);

  constructor(clock: Clock, logger: Logger) {
    this.#clock = clock;
    this.#logger = logger;
  }

  /** Whether a request must be rejected because it may belong to an earlier transaction. */
  rejects(action: Action, request: ProducerRequest): boolean {
    const { connection } = request;
    const history = this.#producers.get(request.producerId);
    if (connection === undefined || history?.producerEpoch !== request.producerEpoch) return false;
    if (!isAbandoned(history, action, connection)) return false;
    const { connectionId } = connection;
    const nowMs = this.#clock.monotonicMs();
    const rejectedAtMs = history.rejectedAtMs.get(connectionId);
    if (rejectedAtMs === undefined) {
      history.rejectedAtMs.set(connectionId, nowMs);
      this.#logger.info(
        `Rejected a request to ${action} for transactionalId ${request.transactionalId}: it may be a delayed copy, ` +
          `because the producer has replaced connection ${connectionId}`,
      );
      return true;
    }
    if (nowMs - rejectedAtMs < MIN_RETRY_DELAY_MS) return true;
    markUsed(history, connectionId, nowMs);
    return false;
  }

  /**
   * Records a request that passed validation. `isEpochInUse` says that the producer has sent earlier requests in this
   * epoch. If another coordinator served them, any of them may have been a retry.
   */
  accepted(action: Action, request: ProducerRequest, isEpochInUse = false): void {
    const { producerId, producerEpoch, connection } = request;
    if (connection?.connectedAtMs === undefined) return;
    const known = this.#producers.get(producerId);
    if (known === undefined) this.#forgetIdleProducers();
    const history = known ?? newHistory(producerEpoch);
    this.#producers.set(producerId, history);
    if (producerEpoch < history.producerEpoch) return;
    // A new epoch fences all earlier requests.
    if (producerEpoch > history.producerEpoch) history.reconnectedAtMs.clear();
    history.producerEpoch = producerEpoch;
    if (isAbandoned(history, action, connection)) return;
    if (!history.lastUsedAtMs.has(connection.connectionId)) {
      const retried = known === undefined && isEpochInUse ? ACTIONS : [action];
      for (const each of retried) history.reconnectedAtMs.set(each, connection.connectedAtMs);
    }
    markUsed(history, connection.connectionId, this.#clock.monotonicMs());
  }

  forget(producerId: number): void {
    this.#producers.delete(producerId);
  }

  #forgetIdleProducers(): void {
    const idleBeforeMs = this.#clock.monotonicMs() - MAX_IDLE_MS;
    for (const [producerId, { lastUsedAtMs }] of this.#producers) {
      if (Math.max(...lastUsedAtMs.values()) >= idleBeforeMs) return;
      this.#producers.delete(producerId);
    }
  }
}

function newHistory(producerEpoch: number): ProducerHistory {
  return {
    producerEpoch,
    reconnectedAtMs: new Map(),
    lastUsedAtMs: new BoundedMap(MAX_CONNECTIONS),
    rejectedAtMs: new BoundedMap(MAX_CONNECTIONS),
  };
}

function isAbandoned(history: ProducerHistory, action: Action, connection: ClientConnection): boolean {
  const lastUsedAtMs = history.lastUsedAtMs.get(connection.connectionId) ?? connection.connectedAtMs;
  const reconnectedAtMs = history.reconnectedAtMs.get(action);
  return lastUsedAtMs !== undefined && reconnectedAtMs !== undefined && lastUsedAtMs < reconnectedAtMs;
}

function markUsed(history: ProducerHistory, connectionId: string, nowMs: number): void {
  history.lastUsedAtMs.set(connectionId, nowMs);
  history.rejectedAtMs.delete(connectionId);
}
