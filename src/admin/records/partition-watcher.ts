/** Polls for partitions that are created while topics are followed, and assigns them from their first offset. */
import type { Consumer } from '../../client/consumer/consumer.ts';
import { partitionKey, type TopicPartition } from '../../client/offsets.ts';
import type { TimerHandle } from '../../runtime/runtime.ts';

const POLL_INTERVAL_MS = 2_000;

export interface PartitionWatcherOptions {
  readonly consumer: Consumer;
  /** The partitions that are already assigned. */
  readonly known: readonly TopicPartition[];
  /** Returns all partitions that are selected now. */
  readonly find: () => Promise<readonly TopicPartition[]>;
  /** If given, the watcher reports the first new partitions here and stops, instead of assigning them. */
  readonly onAdded?: ((added: readonly TopicPartition[]) => void) | undefined;
}

export class PartitionWatcher {
  readonly #options: PartitionWatcherOptions;
  readonly #known: Map<string, TopicPartition>;
  #timer: TimerHandle | undefined;
  #isStopped = false;

  constructor(options: PartitionWatcherOptions) {
    this.#options = options;
    this.#known = new Map(options.known.map((partition) => [keyOf(partition), partition]));
    this.#schedule();
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  #schedule(): void {
    if (this.#isStopped) return;
    // Errors are ignored: brokers that are unreachable now may respond to the next poll.
    const next = () => this.#schedule();
    const { timers } = this.#options.consumer.cluster.runtime;
    this.#timer = timers.after(POLL_INTERVAL_MS, () => this.#poll().then(next, next), { unref: true });
  }

  async #poll(): Promise<void> {
    const { consumer, find, onAdded } = this.#options;
    const added = (await find()).filter((partition) => !this.#known.has(keyOf(partition)));
    if (added.length === 0 || this.#isStopped) return;
    if (onAdded !== undefined) {
      this.stop();
      onAdded(added);
      return;
    }
    const firstOffsets = await consumer.beginningOffsets(added);
    if (this.#isStopped) return;
    const starts = added.map((partition) => ({
      ...partition,
      offset: firstOffsets.get(keyOf(partition))?.offset ?? 0,
    }));
    // Partitions that are assigned without an offset keep their position.
    consumer.assign([...this.#known.values(), ...starts]);
    for (const partition of added) this.#known.set(keyOf(partition), partition);
  }
}

function keyOf({ topic, partition }: TopicPartition): string {
  return partitionKey(topic, partition);
}
