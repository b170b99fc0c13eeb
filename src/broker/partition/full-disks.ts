/**
 * A replica whose disk is full takes no records, and acks=all writes of its partition would wait for it, or be refused
 * as long as it leads. So it leaves the ISR: the controller is told that its directory is lost (AssignReplicasToDirs),
 * which moves the leadership too, and hears of the true directory as soon as the metadata says so (DirectoryMoves). From
 * then on the replica follows, and joins the ISR again once it has caught up.
 *
 * Invariant: the last member of an ISR stays, and goes on to serve readers. Members leave one after the other, the
 * leader first, since two that left at once could be the last two. A replica that has left stays for a minute once it is
 * back, and twice as long each time that it would leave again soon after: where all disks are full it catches up at once,
 * and the leadership would go round and round, with records in the metadata log for each move.
 */
import type { Logger } from '../../base/logger.ts';
import { LOST_DIR, type Uuid } from '../../base/uuid.ts';
import type { TimerHandle, Timers } from '../../runtime/runtime.ts';
import type { Partition } from './partition.ts';
import type { ReplicaManager } from './replica-manager.ts';

const LOOK_MS = 500;
const LOOKS_BETWEEN_LEAVES = 120;
const MOST_LOOKS_BETWEEN_LEAVES = 64 * LOOKS_BETWEEN_LEAVES;

export interface FullDisksOptions {
  readonly nodeId: number;
  readonly replicas: Pick<ReplicaManager, 'all'>;
  /** How many appends were refused because a disk was full. */
  readonly refusals: () => number;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly assignDirectory: (topicId: Uuid, partition: number, directoryId: Uuid) => void;
}

interface Waiting {
  readonly partitionEpoch: number;
  looks: number;
}

interface Pause {
  /** For so many looks the replica stays. It is forgotten after as many more. */
  readonly looks: number;
  past: number;
}

export class FullDisks {
  readonly #options: FullDisksOptions;
  /** How often each partition without space was looked at since its ISR changed. */
  readonly #waiting = new Map<Partition, Waiting>();
  /** The partitions whose ISR was left lately. */
  readonly #left = new Map<Partition, Pause>();
  #refusals = 0;
  /** Some log had no space when it was looked at last. */
  #isFull = false;
  #timer: TimerHandle | null = null;

  constructor(options: FullDisksOptions) {
    this.#options = options;
  }

  start(): void {
    this.#timer = this.#options.timers.after(
      LOOK_MS,
      () => {
        this.#look();
        this.start();
      },
      { unref: true },
    );
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = null;
  }

  #look(): void {
    for (const [partition, pause] of this.#left) {
      if (++pause.past >= 2 * pause.looks) this.#left.delete(partition);
    }
    // A broker may have many thousands of partitions, and nearly always space for all of them.
    const refusals = this.#options.refusals();
    if (refusals === this.#refusals && !this.#isFull) return;
    this.#refusals = refusals;
    this.#isFull = false;
    for (const partition of this.#options.replicas.all()) {
      const { lacksSpace } = partition.log.health;
      if (lacksSpace) this.#isFull = true;
      if (lacksSpace && this.#mayLeave(partition)) this.#wait(partition);
      else if (this.#waiting.size > 0) this.#waiting.delete(partition);
    }
  }

  #mayLeave(partition: Partition): boolean {
    const { isr, isClosed } = partition;
    if (isClosed || isr.length < 2 || !isr.includes(this.#options.nodeId)) return false;
    const pause = this.#left.get(partition);
    return pause === undefined || pause.past >= pause.looks;
  }

  #wait(partition: Partition): void {
    const { partitionEpoch } = partition;
    let waiting = this.#waiting.get(partition);
    if (waiting?.partitionEpoch !== partitionEpoch) {
      waiting = { partitionEpoch, looks: 0 };
      this.#waiting.set(partition, waiting);
    }
    if (waiting.looks++ === this.#turnOf(partition)) this.#leave(partition);
  }

  /** The number of looks to wait: none for the leader, then two more for each follower in the ISR. */
  #turnOf({ isLeader, leader, isr }: Partition): number {
    if (isLeader) return 0;
    const followers = isr.filter((id) => id !== leader).sort((a, b) => a - b);
    return 2 * (followers.indexOf(this.#options.nodeId) + 1);
  }

  #leave(partition: Partition): void {
    const { name, id, log } = partition;
    const { logger, assignDirectory } = this.#options;
    const looks = 2 * (this.#left.get(partition)?.looks ?? LOOKS_BETWEEN_LEAVES / 2);
    this.#left.set(partition, { looks: Math.min(looks, MOST_LOOKS_BETWEEN_LEAVES), past: 0 });
    logger.warn(`The disk of ${log.directory} is full: this replica of ${name} leaves the ISR until it has caught up`);
    // The next append tells anew whether there is space.
    log.health.lacksSpace = false;
    assignDirectory(log.topicId, id, LOST_DIR);
  }
}
