/**
 * The logs of leaderless partitions, as each broker has described them in its last heartbeat. This is soft state: brokers
 * repeat their reports, so a new active controller has them after one round of heartbeats.
 */
import type { Uuid } from '../../base/uuid.ts';
import type { BrokerRegistration, PartitionImage } from '../../metadata/image.ts';
import type { ReplicaLog } from '../../protocol/extensions/replica-fields.ts';
import type { LogReport } from './unclean-recovery.ts';

interface BrokerReport {
  readonly brokerEpoch: number;
  /** Null for a broker that cannot report its logs. */
  readonly logs: ReadonlyMap<string, ReplicaLog> | null;
}

export class LogReports {
  readonly #brokers = new Map<number, BrokerReport>();

  /** Whether a broker has reported a leaderless partition. */
  get hasLogs(): boolean {
    return this.#brokers.values().some(({ logs }) => logs !== null && logs.size > 0);
  }

  replace({ id, epoch }: BrokerRegistration, logs: readonly ReplicaLog[] | null): void {
    const byPartition = logs && new Map(logs.map((log) => [`${log.topicId}:${log.partitionId}`, log]));
    this.#brokers.set(id, { brokerEpoch: epoch, logs: byPartition });
  }

  /** A report is valid only for the incarnation that sent it, and until the partition's next leader change. */
  find(broker: BrokerRegistration | undefined, topicId: Uuid, partition: PartitionImage): LogReport {
    const report = broker && this.#brokers.get(broker.id);
    if (report === undefined || report.brokerEpoch !== broker?.epoch) return 'unknown';
    if (report.logs === null) return 'unsupported';
    const log = report.logs.get(`${topicId}:${partition.partitionId}`);
    if (log?.currentLeaderEpoch !== partition.leaderEpoch) return 'pending';
    return log.endOffset < 0 ? 'offline' : log;
  }
}
