/** What the clients of a run with tiered storage share, and the configuration of its nodes and topics. */
import type { Seeded } from '../../../src/base/seeded.ts';
import type { ClientOptions } from '../client.ts';
import type { Cluster } from '../shapes.ts';
import type { Auditor } from './auditor.ts';

/** The topic whose records are deleted in all the ways that tiered storage allows. */
export const ARCHIVE = 'archive';

export interface TieredContext extends ClientOptions {
  readonly cluster: Cluster;
  readonly auditor: Auditor;
  readonly partitions: number;
  /** The offsets of the archive's acknowledged records, by value. */
  readonly acknowledged: Map<string, number>;
  readonly pause: (ms: number) => Promise<void>;
  readonly say: (line: string) => void;
  readonly fail: (reason: string) => void;
  /** True once the faults are over. */
  readonly isStopped: () => boolean;
}

export function tieredProperties(random: Seeded): Record<string, string> {
  const fastElections = { 'replica.lag.time.max.ms': '2000', 'broker.session.timeout.ms': '3000' };
  return {
    ...(random.chance(0.7) && { ...fastElections, 'broker.heartbeat.interval.ms': '500' }),
    'kts.remote.storage.url': 's3://simulated',
    'rlmm.config.remote.log.metadata.topic.num.partitions': String(random.pick([1, 1, 2])),
    'remote.log.manager.task.interval.ms': String(random.pick([200, 500])),
    'remote.log.manager.task.retry.backoff.ms': '100',
    'follower.fetch.last.tiered.offset.enable': String(random.chance(0.3)),
    'log.retention.check.interval.ms': String(random.pick([200, 500])),
    'log.initial.task.delay.ms': '100',
    'unclean.leader.election.interval.ms': '1000',
  };
}

/** The configs of a tiered topic that keeps all of its records. */
export function tieredConfigs(random: Seeded): Record<string, string> {
  return {
    'remote.storage.enable': 'true',
    'segment.ms': '1000',
    'index.interval.bytes': String(random.pick([200, 4_096])),
    'file.delete.delay.ms': String(random.pick([0, 500])),
    'retention.ms': '-1',
    'local.retention.ms': String(random.pick([100, 500, 1_500])),
    'local.retention.bytes': String(random.pick([-2, -2, 1_000])),
  };
}
