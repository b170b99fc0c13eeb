/** The connection to one broker, and the partitions that wait to send to it. */
import type { Link } from '../../network/client/link.ts';
import type { PartitionQueue } from './partition-queue.ts';

export class LeaderConnection {
  readonly node: number;
  link: Link | undefined;
  isOpening = false;
  isScheduled = false;
  /** The number of requests under way. */
  inFlight = 0;
  /** Partitions with batches to send, the longest waiting first. */
  readonly waiting = new Set<PartitionQueue>();
  /** The time since when batches wait that cannot be sent; undefined while none do. */
  stuckSinceMs: number | undefined;

  constructor(node: number) {
    this.node = node;
  }
}
