/** Limits failed logins. Each counter runs for five minutes from its first failure, and blocks once it reaches its limit. */
import { hash } from 'node:crypto';
import { hostAddress } from '../base/ip-address.ts';
import type { Clock } from '../runtime/runtime.ts';

const WINDOW_MS = 300_000;

export interface LoginLimits {
  /** Failures from one address. */
  readonly address: number;
  /** Failures for one account. */
  readonly account?: number;
  /** Failures for one account from one address. Keep it below `account`, so that one sender cannot lock a user out. */
  readonly pair?: number;
  /** Bounds the memory: beyond this number, the oldest counters are dropped. */
  readonly counters: number;
}

export interface Login {
  readonly address: string;
  readonly account?: string | undefined;
}

interface Counter {
  readonly failures: Set<string | symbol>;
  readonly untilMs: number;
}

export class LoginThrottle {
  readonly #clock: Clock;
  readonly #limits: LoginLimits;
  /** In the order in which the windows end. */
  readonly #counters = new Map<string, Counter>();

  constructor(clock: Clock, limits: LoginLimits) {
    this.#clock = clock;
    this.#limits = limits;
  }

  /** The time until the login may be tried. It is 0 unless a limit has been reached. */
  waitSeconds(login: Login): number {
    let waitMs = 0;
    for (const [key, limit] of this.#limitsOf(login)) {
      const counter = this.#counters.get(key);
      if (counter === undefined || counter.failures.size < limit) continue;
      waitMs = Math.max(waitMs, counter.untilMs - this.#clock.monotonicMs());
    }
    return Math.ceil(waitMs / 1000);
  }

  /**
   * Counts a failure, and returns a function that takes it back. A caller that checks passwords asynchronously counts
   * each attempt before the check, so that concurrent attempts cannot exceed a limit. With `credentials`, the failure
   * counts only once, however often a misconfigured client repeats them.
   */
  recordFailure(login: Login, credentials?: string): () => void {
    const nowMs = this.#clock.monotonicMs();
    for (const [key, { untilMs }] of this.#counters) {
      if (untilMs > nowMs && this.#counters.size < this.#limits.counters) break;
      this.#counters.delete(key);
    }
    const failure = credentials === undefined ? Symbol() : hash('sha256', credentials, 'base64');
    const counters = this.#limitsOf(login).map(([key]) => {
      const counter = this.#counters.get(key) ?? { failures: new Set(), untilMs: nowMs + WINDOW_MS };
      this.#counters.set(key, counter);
      counter.failures.add(failure);
      return counter;
    });
    return () => {
      for (const { failures } of counters) failures.delete(failure);
    };
  }

  #limitsOf({ address, account }: Login): [key: string, limit: number][] {
    const limits = this.#limits;
    // A dual-stack listener reports an IPv4 client with an IPv4-mapped address.
    const sender = hostAddress(address);
    const found: [string, number][] = [[`address ${sender}`, limits.address]];
    if (account === undefined) return found;
    if (limits.account !== undefined) found.push([`account ${account}`, limits.account]);
    if (limits.pair !== undefined) found.push([`pair ${sender} ${account}`, limits.pair]);
    return found;
  }
}
