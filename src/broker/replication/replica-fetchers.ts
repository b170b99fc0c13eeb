/**
 * A broker's replica fetchers (Kafka's ReplicaFetcherManager): `num.replica.fetchers` loops per leader, each with its
 * own connection. A partition has at most one fetcher, and none if this broker leads it or it has no leader.
 */
import { javaHashCode } from '../../base/java/order.ts';
import type { Logger } from '../../base/logger.ts';
import type { Address } from '../../network/address.ts';
import type { ChannelSecurity } from '../../network/client/channel-security.ts';
import type { OpenLink } from '../../network/client/link.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import type { UnifiedLog } from '../../storage/log/unified-log.ts';
import type { Partition } from '../partition/partition.ts';
import type { ReplicaFetcherSettings } from './fetcher-settings.ts';
import { LeaderEndpoint } from './leader-endpoint.ts';
import { type FollowerQuota, ReplicaFetcher, type ReplicaFetcherOptions } from './replica-fetcher.ts';

export interface ReplicaFetchersOptions {
  readonly nodeId: number;
  readonly runtime: Runtime;
  readonly logger: Logger;
  readonly security: ChannelSecurity;
  readonly openLink?: OpenLink;
  /** Returns a broker's inter-broker address, or undefined while the metadata has none. */
  readonly endpointOf: (brokerId: number) => Address | undefined;
  readonly brokerEpoch: () => number;
  /** The broker's current settings. */
  readonly settings: () => ReplicaFetcherSettings;
  /** The memory that the responses of all fetchers share. */
  readonly memoryBytes?: number;
  readonly quota: FollowerQuota;
  readonly checkpoint: ReplicaFetcherOptions['checkpoint'];
  readonly handovers?: ReplicaFetcherOptions['handovers'];
}

/** The interface through which the metadata publisher starts and stops following partitions. */
export interface Followers {
  follow(partition: Partition, leaderId: number, leaderEpoch: number): void;
  unfollow(partition: Partition): void;
}

interface Running {
  readonly key: string;
  readonly fetcher: ReplicaFetcher;
}

export class ReplicaFetchers implements Followers {
  readonly #options: ReplicaFetchersOptions;
  readonly #fetchers = new Map<string, Running>();
  readonly #following = new Map<Partition, Running>();
  readonly #unwritten = new WeakSet<UnifiedLog>();
  #willSweep = false;
  #stopped = false;

  constructor(options: ReplicaFetchersOptions) {
    this.#options = options;
  }

  follow(partition: Partition, leaderId: number, leaderEpoch: number): void {
    if (this.#stopped) return;
    const fetcherId = fetcherOf(partition, this.#options.settings().fetchers);
    const key = `${leaderId}-${fetcherId}`;
    if (this.#following.get(partition)?.key !== key) this.unfollow(partition);
    let running = this.#fetchers.get(key);
    if (running === undefined) {
      running = { key, fetcher: this.#start(leaderId, fetcherId) };
      this.#fetchers.set(key, running);
    }
    this.#following.set(partition, running);
    running.fetcher.follow(partition, leaderEpoch);
  }

  /** After this call the fetchers append nothing to the partition's log. */
  unfollow(partition: Partition): void {
    const running = this.#following.get(partition);
    if (running === undefined) return;
    this.#following.delete(partition);
    running.fetcher.unfollow(partition);
    if (running.fetcher.partitionCount === 0) this.#sweepLater();
  }

  /** The largest lag of any followed partition, in records, or 0 if there are none. */
  get maxLag(): number {
    let max = 0;
    for (const { fetcher } of this.#fetchers.values()) max = Math.max(max, fetcher.maxLag);
    return max;
  }

  /** The lowest request rate of any fetcher, per second, or 0 if there are no fetchers. */
  get minRequestRate(): number {
    if (this.#fetchers.size === 0) return 0;
    return Math.min(...Array.from(this.#fetchers.values(), ({ fetcher }) => fetcher.requestRate));
  }

  /** Redistributes partitions after num.replica.fetchers has changed. */
  resize(): void {
    for (const partition of [...this.#following.keys()]) {
      this.follow(partition, partition.leader, partition.leaderEpoch);
    }
  }

  /** Stops all fetchers for a controlled shutdown. */
  stop(): void {
    this.#stopped = true;
    for (const { fetcher } of this.#fetchers.values()) fetcher.stop();
    this.#fetchers.clear();
    this.#following.clear();
  }

  #start(leaderId: number, fetcherId: number): ReplicaFetcher {
    const settings = (): ReplicaFetcherSettings => this.#settingsOfEach();
    const { nodeId, quota, checkpoint, handovers, runtime } = this.#options;
    const logger = this.#options.logger.named('kafka.server.ReplicaFetcherThread');
    const leader = new LeaderEndpoint({
      ...this.#options,
      leaderId,
      clientId: `broker-${nodeId}-fetcher-${fetcherId}`,
      timeoutMs: settings().socketTimeoutMs,
    });
    const shared = { nodeId, runtime, settings, quota, checkpoint, handovers, unwritten: this.#unwritten };
    return new ReplicaFetcher({ leaderId, leader, logger, ...shared });
  }

  #settingsOfEach(): ReplicaFetcherSettings {
    const { memoryBytes = Number.POSITIVE_INFINITY } = this.#options;
    const settings = this.#options.settings();
    const shareBytes = Math.floor(memoryBytes / Math.max(1, this.#fetchers.size));
    return shareBytes < settings.responseMaxBytes ? { ...settings, responseMaxBytes: shareBytes } : settings;
  }

  /** Stops idle fetchers after this turn, because partitions that change leader are removed one at a time. */
  #sweepLater(): void {
    if (this.#willSweep) return;
    this.#willSweep = true;
    this.#options.runtime.timers.soon(() => {
      this.#willSweep = false;
      for (const { key, fetcher } of [...this.#fetchers.values()]) {
        if (fetcher.partitionCount > 0) continue;
        this.#fetchers.delete(key);
        fetcher.stop();
      }
    });
  }
}

/** Distributes a topic's partitions over the fetchers round-robin, as Kafka does. */
function fetcherOf(partition: Partition, fetchers: number): number {
  return Math.abs((31 * javaHashCode(partition.topic) + partition.id) | 0) % fetchers;
}
