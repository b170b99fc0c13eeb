/** A broker's quota for uploads or for remote reads (KIP-956). */
import { pause } from '../../runtime/scheduling/deadline.ts';
import { ReplicationQuota } from '../replication/replication-quota.ts';
import type { BrokerServices } from '../services.ts';

const QUOTA_KEYS = {
  copy: {
    rate: 'remote.log.manager.copy.max.bytes.per.second',
    windows: 'remote.log.manager.copy.quota.window.num',
    windowSeconds: 'remote.log.manager.copy.quota.window.size.seconds',
  },
  fetch: {
    rate: 'remote.log.manager.fetch.max.bytes.per.second',
    windows: 'remote.log.manager.fetch.quota.window.num',
    windowSeconds: 'remote.log.manager.fetch.quota.window.size.seconds',
  },
} as const;

/** How long throttled work waits before it checks the quota again. */
const CHECK_MS = 50;

export class Throttle {
  /** The time for which any work has been held back. */
  throttledMs = 0;
  readonly #runtime: BrokerServices['runtime'];
  readonly #quota: ReplicationQuota;
  #pause: Promise<void> | null = null;

  constructor(services: Pick<BrokerServices, 'config' | 'runtime'>, kind: keyof typeof QUOTA_KEYS) {
    const keys = QUOTA_KEYS[kind];
    this.#runtime = services.runtime;
    this.#quota = new ReplicationQuota({
      clock: services.runtime.clock,
      limit: () => services.config[keys.rate],
      windows: services.config[keys.windows],
      windowMs: services.config[keys.windowSeconds] * 1000,
    });
  }

  record(bytes: number): void {
    this.#quota.record(bytes);
  }

  /** Returns null if the quota allows more, and otherwise a promise after which to ask again. */
  wait(): Promise<void> | null {
    if (!this.#quota.isExceeded) return null;
    this.#pause ??= pause(this.#runtime, CHECK_MS, { unref: true }).then(() => {
      this.#pause = null;
      this.throttledMs += CHECK_MS;
    });
    return this.#pause;
  }
}
