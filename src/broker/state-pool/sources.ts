/** Measures what a broker's logs and coordinators charge to the `StatePool`. */
import type { StateSize } from '../../coordinator/coordinator.ts';
import type { UnifiedLog } from '../../storage/log/unified-log.ts';
import type { BrokerServices } from '../services.ts';

/** A broker that leads fewer partitions than this suggests has just started, and its few partitions say little about the others. */
const MAX_TAKEOVER_FACTOR = 3;

/** A log encodes its producer snapshot in memory, so there must be room for the largest. */
export function producerSize(logs: Iterable<UnifiedLog>): StateSize {
  let count = 0;
  let bytes = 0;
  let snapshotBytes = 0;
  for (const { producers } of logs) {
    count += producers.size;
    bytes += producers.estimatedBytes;
    snapshotBytes = Math.max(snapshotBytes, producers.snapshotBytes);
  }
  return { count, bytes: bytes + snapshotBytes };
}

/** When other brokers fail, this one must load every partition of the coordinator's topic of which it has a replica. */
export function withTakeover(services: BrokerServices, topic: string, { count, bytes }: StateSize): StateSize {
  const { nodeId } = services;
  const partitions = services.image().topics.byName(topic)?.partitions ?? [];
  const hosted = partitions.filter(({ replicas }) => replicas.includes(nodeId));
  const led = hosted.filter(({ leader }) => leader === nodeId);
  return { count, bytes: bytes * Math.min(MAX_TAKEOVER_FACTOR, hosted.length / Math.max(1, led.length)) };
}
