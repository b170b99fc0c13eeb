/**
 * Limits replication throughput (KIP-73). The rate is measured over a few recent windows, including the current partial
 * one. Only replicas listed in a topic's `*.replication.throttled.replicas` are counted and throttled.
 */
import type { BrokerConfig } from '../../config/broker-config.ts';
import { ConfigResourceType, configsOf, type MetadataImage } from '../../metadata/image.ts';
import type { Clock } from '../../runtime/runtime.ts';

export interface ReplicationQuotaOptions {
  readonly clock: Clock;
  /** Returns the current limit in bytes per second. */
  readonly limit: () => number;
  /** `replication.quota.window.num`, including the current window. */
  readonly windows: number;
  /** `replication.quota.window.size.seconds`. */
  readonly windowMs: number;
}

interface Sample {
  startMs: number;
  bytes: number;
}

export class ReplicationQuota {
  readonly #options: ReplicationQuotaOptions;
  /** One sample per window, oldest first. */
  #samples: Sample[] = [];

  constructor(options: ReplicationQuotaOptions) {
    this.#options = options;
  }

  record(bytes: number): void {
    const { clock, windowMs } = this.#options;
    const nowMs = clock.monotonicMs();
    this.#forget(nowMs);
    const current = this.#samples.at(-1);
    if (current && nowMs - current.startMs < windowMs) current.bytes += bytes;
    else this.#samples.push({ startMs: nowMs, bytes });
  }

  /** The measured rate is above the limit. */
  get isExceeded(): boolean {
    return this.#samples.length > 0 && this.bytesPerSecond > this.#options.limit();
  }

  get bytesPerSecond(): number {
    const { clock, windowMs } = this.#options;
    const nowMs = clock.monotonicMs();
    this.#forget(nowMs);
    const first = this.#samples[0];
    if (!first) return 0;
    let bytes = 0;
    for (const sample of this.#samples) bytes += sample.bytes;
    return (bytes * 1000) / Math.max(nowMs - first.startMs, windowMs);
  }

  #forget(nowMs: number): void {
    const { windows, windowMs } = this.#options;
    const oldest = nowMs - windows * windowMs;
    let gone = 0;
    while (gone < this.#samples.length && (this.#samples[gone] as Sample).startMs <= oldest) gone++;
    if (gone > 0) this.#samples.splice(0, gone);
  }
}

/** The partitions that a topic's `leader.` or `follower.replication.throttled.replicas` lists for a broker. */
export type ThrottledPartitions = 'all' | ReadonlySet<number>;

const NONE: ThrottledPartitions = new Set();

export function throttledPartitions(value: string | undefined, brokerId: number): ThrottledPartitions {
  const text = value?.trim() ?? '';
  if (text === '' || text === 'none') return NONE;
  if (text === '*') return 'all';
  const partitions = new Set<number>();
  for (const entry of text.split(',')) {
    const [partition, broker] = entry.trim().split(':');
    if (Number(broker) === brokerId) partitions.add(Number(partition));
  }
  return partitions;
}

export function isThrottled(throttled: ThrottledPartitions, partition: number): boolean {
  return throttled === 'all' || throttled.has(partition);
}

/** The config keys for the rate limits, which can only be set dynamically, and for their measurement windows. */
const KEYS = {
  leader: {
    rate: 'leader.replication.throttled.rate',
    windows: 'replication.quota.window.num',
    windowSeconds: 'replication.quota.window.size.seconds',
  },
  follower: {
    rate: 'follower.replication.throttled.rate',
    windows: 'replication.quota.window.num',
    windowSeconds: 'replication.quota.window.size.seconds',
  },
  directories: {
    rate: 'replica.alter.log.dirs.io.max.bytes.per.second',
    windows: 'alter.log.dirs.replication.quota.window.num',
    windowSeconds: 'alter.log.dirs.replication.quota.window.size.seconds',
  },
} as const;

export type ThrottledSide = keyof typeof KEYS;

/** Creates this broker's quota for one side of replication. */
export function replicationQuota(
  side: ThrottledSide,
  of: { readonly clock: Clock; readonly config: BrokerConfig; readonly image: () => MetadataImage },
): ReplicationQuota {
  const { clock, config, image } = of;
  const keys = KEYS[side];
  return new ReplicationQuota({
    clock,
    limit: () => throttledRate(image(), config.nodeId, side),
    windows: config[keys.windows],
    windowMs: config[keys.windowSeconds] * 1000,
  });
}

/** Returns a broker's limit in bytes per second: its own dynamic config, or else the cluster-wide default. */
export function throttledRate(image: MetadataImage, brokerId: number, side: ThrottledSide): number {
  const key = KEYS[side].rate;
  const { BROKER } = ConfigResourceType;
  const text = configsOf(image, BROKER, String(brokerId)).get(key) ?? configsOf(image, BROKER, '').get(key);
  return text === undefined ? Number.POSITIVE_INFINITY : Number(text);
}
