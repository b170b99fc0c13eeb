/**
 * Limits the number of connections in total, per listener and per IP address (max.connections and related keys). As in
 * Kafka, a client over the first two limits waits until another connection closes, and a client over the third is
 * rejected.
 */
import { getOrCreate } from '../../base/maps.ts';

export interface ConnectionLimitOptions {
  readonly maxConnections: number;
  /** Limits by listener name. Other listeners are limited by `maxConnections`. */
  readonly perListener?: ReadonlyMap<string, number>;
  readonly maxConnectionsPerIp: number;
  /** Limits by address, in the form in which the socket reports it. */
  readonly perIpOverrides: ReadonlyMap<string, number>;
}

/** A connection that is waiting to be admitted. */
export interface PendingConnection {
  readonly listener: string;
  readonly address: string;
  /**
   * Only the limits of its own listener and address apply: brokers must reach each other even when clients use up the
   * total.
   */
  readonly isProtected: boolean;
  /** Called when the connection is counted and may continue. */
  enter: () => void;
  readonly rejectConnection: (reason: string) => void;
}

/** The maximum number of waiting connections. Each holds a socket, and most clients time out and reconnect anyway. */
export const MAX_WAITING = 1000;

export class ConnectionLimits {
  #options: ConnectionLimitOptions;
  readonly #byAddress = new Map<string, number>();
  readonly #byListener = new Map<string, number>();
  /** Waiting connections by listener, in the order of their arrival. */
  readonly #waiting = new Map<string, Set<PendingConnection>>();
  #waitingCount = 0;
  #count = 0;

  constructor(options: ConnectionLimitOptions) {
    this.#options = options;
  }

  /** The limits can be altered while the node runs. */
  set options(options: ConnectionLimitOptions) {
    this.#options = options;
    this.#admitWaiting();
  }

  get count(): number {
    return this.#count;
  }

  get waitingCount(): number {
    return this.#waitingCount;
  }

  /** How many connections exceed the limit, after protected ones were admitted beyond it or the limit was lowered. */
  get excess(): number {
    return Math.max(0, this.#count - this.#options.maxConnections);
  }

  /**
   * Returns true if the connection has to wait. Otherwise it has been admitted or rejected by the time this returns.
   */
  admit(pending: PendingConnection): boolean {
    const queue = this.#queueOf(pending.listener);
    if (queue.size === 0 && this.#hasSlot(pending)) {
      this.#enter(pending);
      return false;
    }
    if (this.#waitingCount >= MAX_WAITING) {
      pending.rejectConnection(
        `Rejected connection from /${pending.address}, ${MAX_WAITING} connections are already waiting.`,
      );
      return false;
    }
    queue.add(pending);
    this.#waitingCount++;
    return true;
  }

  /** A waiting connection was closed. */
  forget(pending: PendingConnection): void {
    if (this.#queueOf(pending.listener).delete(pending)) this.#waitingCount--;
  }

  /** An admitted connection was closed. */
  release(listener: string, address: string): void {
    decrease(this.#byAddress, address);
    decrease(this.#byListener, listener);
    this.#count--;
    this.#admitWaiting();
  }

  /** Rejects all waiting connections when the node stops. */
  rejectWaiting(reason: string): void {
    for (const queue of this.#waiting.values()) {
      for (const pending of [...queue]) {
        this.forget(pending);
        pending.rejectConnection(reason);
      }
    }
  }

  #admitWaiting(): void {
    if (this.#waitingCount === 0) return;
    for (const queue of this.#waiting.values()) {
      for (const pending of queue) {
        if (!this.#hasSlot(pending)) break;
        this.forget(pending);
        this.#enter(pending);
      }
    }
  }

  #hasSlot({ listener, isProtected }: PendingConnection): boolean {
    const { maxConnections, perListener } = this.#options;
    const own = this.#byListener.get(listener) ?? 0;
    return own < (perListener?.get(listener) ?? maxConnections) && (isProtected || this.#count < maxConnections);
  }

  #enter(pending: PendingConnection): void {
    const { maxConnectionsPerIp, perIpOverrides } = this.#options;
    const { address, listener } = pending;
    const own = this.#byAddress.get(address) ?? 0;
    const maxOwn = perIpOverrides.get(address) ?? maxConnectionsPerIp;
    if (own >= maxOwn) {
      pending.rejectConnection(
        `Rejected connection from /${address}, address already has the configured maximum of ${maxOwn} connections.`,
      );
      return;
    }
    this.#byAddress.set(address, own + 1);
    this.#byListener.set(listener, (this.#byListener.get(listener) ?? 0) + 1);
    this.#count++;
    pending.enter();
  }

  #queueOf(listener: string): Set<PendingConnection> {
    return getOrCreate(this.#waiting, listener, () => new Set());
  }
}

function decrease(counts: Map<string, number>, name: string): void {
  const count = counts.get(name) ?? 0;
  if (count <= 1) counts.delete(name);
  else counts.set(name, count - 1);
}
