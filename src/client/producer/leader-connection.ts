/** The sender's state for one leader. */
import type { Link } from '../../network/client/link.ts';
import type { PartitionQueue } from './partition-queue.ts';

/** The connection to one broker, and the partitions that wait to send to it. */
export class LeaderConnection {
  readonly node: number;
  link: Link | undefined;
  isOpening = false;
  isScheduled = false;
  /** The number of requests in flight. */
  inFlight = 0;
  /** Partitions with batches to send, the longest waiting first. */
  readonly waiting = new Set<PartitionQueue>();
  /** When batches started to wait without being sendable. Undefined if none are waiting. */
  stuckSinceMs: number | undefined;

  constructor(node: number) {
    this.node = node;
  }
}
