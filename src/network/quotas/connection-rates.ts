/**
 * Limits the connection creation rate (KIP-612) per node, per listener and per IP address. Over the node or listener
 * limit, connections queue. Over the address limit, a connection is closed after a delay, so that its client does not
 * reconnect at once.
 */
import { getOrCreate } from '../../base/maps.ts';
import type { Timers } from '../../runtime/runtime.ts';
import type { PendingConnection } from '../server/connection-limits.ts';
import type { ClientQuotas } from './client-quotas.ts';
import { type QuotaWindows, SampledRate } from './sampled-rate.ts';

export interface ConnectionRateLimits {
  /** `max.connection.creation.rate`. */
  readonly total: number;
  readonly perListener: ReadonlyMap<string, number>;
}

/** Kafka's value for no limit. */
const UNLIMITED = 2 ** 31 - 1;
/** The maximum number of connections queued on one listener. */
export const MAX_WAITING = 1000;
/**
 * Clients time out after ten seconds and reconnect. If their abandoned connections kept their place in the queue, live
 * connections would never be reached in time.
 */
const MAX_QUEUE_TIME_MS = 5000;
/**
 * Kafka's idle acceptor closes throttled connections at this interval. With only the computed delay, a client that
 * reconnects at once would open twice as many connections as its limit.
 */
const MIN_REJECTION_DELAY_MS = 500;

interface Waiting extends PendingConnection {
  readonly arrivedMs: number;
}

export class ConnectionRates {
  readonly #quotas: ClientQuotas;
  readonly #timers: Timers;
  readonly #windows: QuotaWindows;
  readonly #total: SampledRate;
  readonly #listeners = new Map<string, { readonly rate: SampledRate; readonly waiting: Waiting[] }>();
  #limits: ConnectionRateLimits = { total: UNLIMITED, perListener: new Map() };
  #isLimited = false;
  #waitingCount = 0;

  constructor(quotas: ClientQuotas, timers: Timers) {
    this.#quotas = quotas;
    this.#timers = timers;
    this.#windows = quotas.windows;
    this.#total = new SampledRate(this.#windows);
  }

  set limits(limits: ConnectionRateLimits) {
    this.#limits = limits;
    this.#isLimited = [limits.total, ...limits.perListener.values()].some((limit) => limit < UNLIMITED);
  }

  /** Whether any limit applies. If not, callers can skip `admit`. */
  get isSet(): boolean {
    return this.#isLimited || this.#quotas.connection.isSet || this.#waitingCount > 0;
  }

  /** Calls `enter` or `rejectConnection`, immediately or later. */
  admit(arrival: PendingConnection): void {
    const { waiting } = this.#listener(arrival.listener);
    if (!this.#isLimited && waiting.length === 0) {
      this.#enter(arrival);
      return;
    }
    if (waiting.length >= MAX_WAITING) {
      arrival.rejectConnection(
        `Rejected connection from /${arrival.address}, ${MAX_WAITING} connections are already waiting.`,
      );
      return;
    }
    waiting.push({ ...arrival, arrivedMs: this.#quotas.nowMs() });
    this.#waitingCount++;
    if (waiting.length === 1) this.#serve(arrival.listener);
  }

  /** Admits queued connections in order until the rate limit requires a pause. */
  #serve(name: string): void {
    const { waiting } = this.#listener(name);
    for (let next = waiting[0]; next !== undefined; next = waiting[0]) {
      if (this.#quotas.nowMs() - next.arrivedMs > MAX_QUEUE_TIME_MS) {
        waiting.shift();
        this.#waitingCount--;
        next.rejectConnection(
          `Rejected connection from /${next.address}, timed out waiting under max.connection.creation.rate.`,
        );
        continue;
      }
      const waitMs = this.#excessMs(next);
      if (waitMs > 0) {
        this.#timers.after(
          waitMs,
          () => {
            this.#enterFirst(waiting);
            this.#serve(name);
          },
          { unref: true },
        );
        return;
      }
      this.#enterFirst(waiting);
    }
  }

  #enterFirst(waiting: PendingConnection[]): void {
    const first = waiting.shift();
    this.#waitingCount--;
    if (first !== undefined) this.#enter(first);
  }

  /** Counts the connection and returns the delay, which is at most one window, as in Kafka. */
  #excessMs({ listener, isProtected }: PendingConnection): number {
    const nowMs = this.#quotas.nowMs();
    const { total, perListener } = this.#limits;
    const { rate } = this.#listener(listener);
    rate.record(1, nowMs);
    let excessMs = rate.excessMs(perListener.get(listener) ?? UNLIMITED, nowMs);
    if (!isProtected) {
      this.#total.record(1, nowMs);
      excessMs = Math.max(excessMs, this.#total.excessMs(total, nowMs));
    }
    return Math.min(excessMs, this.#windows.windowMs);
  }

  #enter(arrival: PendingConnection): void {
    const waitMs = this.#quotas.connecting(arrival.address);
    if (waitMs === 0) {
      arrival.enter();
      return;
    }
    const reason = `Rejected connection from /${arrival.address}, address has reached its connection_creation_rate.`;
    this.#timers.after(Math.max(waitMs, MIN_REJECTION_DELAY_MS), () => arrival.rejectConnection(reason), {
      unref: true,
    });
  }

  #listener(name: string): { readonly rate: SampledRate; readonly waiting: Waiting[] } {
    return getOrCreate(this.#listeners, name, () => ({ rate: new SampledRate(this.#windows), waiting: [] }));
  }
}
