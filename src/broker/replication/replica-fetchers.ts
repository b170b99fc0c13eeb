/**
 * The fetchers of a broker (Kafka's ReplicaFetcherManager): for each leader `num.replica.fetchers` loops, each over its
 * own connection. At most one of them fetches a partition; none does when this broker leads it or it has no leader.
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
import { LeaderLink } from './leader-link.ts';
import { type FollowerQuota, ReplicaFetcher } from './replica-fetcher.ts';

export interface ReplicaFetchersOptions {
  readonly nodeId: number;
  readonly runtime: Runtime;
  readonly logger: Logger;
  readonly security: ChannelSecurity;
  readonly openLink?: OpenLink;
  /** The inter-broker address; undefined while the metadata has none. */
  readonly endpointOf: (brokerId: number) => Address | undefined;
  readonly brokerEpoch: () => number;
  /** The broker's current settings. */
  readonly settings: () => ReplicaFetcherSettings;
  readonly quota: FollowerQuota;
  /** Writes the recovery points of the logs. */
  readonly checkpoint: () => Promise<ReadonlySet<string>>;
}

/** What the metadata publisher tells of replicas that do not lead. */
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

  /** The number of records that the replica furthest behind its leader lacks; 0 when no partition is followed. */
  get maxLag(): number {
    let max = 0;
    for (const { fetcher } of this.#fetchers.values()) max = Math.max(max, fetcher.maxLag);
    return max;
  }

  /** Requests per second of the loop that sends the fewest; 0 where nothing is followed. */
  get minRequestRate(): number {
    if (this.#fetchers.size === 0) return 0;
    return Math.min(...Array.from(this.#fetchers.values(), ({ fetcher }) => fetcher.requestRate));
  }

  /** Moves partitions to other loops after a change of num.replica.fetchers. */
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
    const { nodeId, settings, quota, checkpoint, runtime } = this.#options;
    const logger = this.#options.logger.named('kafka.server.ReplicaFetcherThread');
    const leader = new LeaderLink({
      ...this.#options,
      leaderId,
      clientId: `broker-${nodeId}-fetcher-${fetcherId}`,
      timeoutMs: settings().socketTimeoutMs,
    });
    const shared = { nodeId, runtime, settings, quota, checkpoint, unwritten: this.#unwritten };
    return new ReplicaFetcher({ leaderId, fetcherId, leader, logger, ...shared });
  }

  /**
   * Partitions that move from one leader to another are removed one by one. Fetchers without partitions are stopped
   * afterwards.
   */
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

/** Distributes the partitions of a topic over the fetchers in turn, as Kafka does. */
function fetcherOf(partition: Partition, fetchers: number): number {
  return Math.abs((31 * javaHashCode(partition.topic) + partition.id) | 0) % fetchers;
}
