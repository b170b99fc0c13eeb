/**
 * Replays a state topic as its records arrive. A position advances only after its records have been replayed, and a
 * failed read resumes there, so a caller that waits for an offset sees every record before it.
 */
import { causeText } from '../../base/logger.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { Consumer } from '../../client/consumer/consumer.ts';
import type { FetchedPartition } from '../../client/consumer/fetch/fetched-partition.ts';
import type { ConsumerSettings } from '../../client/consumer/settings.ts';
import { requireOffsets } from '../../client/offsets.ts';
import { Changes } from '../../runtime/scheduling/changes.ts';
import { type Deadline, pause } from '../../runtime/scheduling/deadline.ts';

const POLL_MS = 5_000;
const RETRY_MS = 1_000;
const SETTINGS = { offsetReset: 'earliest', allowAutoCreate: false, fetchMaxWaitMs: POLL_MS } as const;

interface FollowerOptions {
  readonly cluster: ClusterClient;
  readonly topic: string;
  readonly partitions: number;
  readonly settings: Partial<ConsumerSettings>;
  /** Returns false to read the topic again from its start. */
  readonly replay: (fetched: FetchedPartition) => boolean;
  readonly warn: (message: string) => void;
}

export class StateFollower {
  /** The offset of the next record to replay, by partition. */
  readonly positions: number[];
  /** Announces every read, including a failed one. */
  readonly progress: Changes;
  /** The reason why the last read failed. */
  failure: string | undefined;
  failedReads = 0;
  readonly #options: FollowerOptions;
  readonly #consumer: Consumer;

  constructor(options: FollowerOptions) {
    this.#options = options;
    this.positions = new Array<number>(options.partitions).fill(0);
    this.progress = new Changes(options.cluster.runtime);
    this.#consumer = new Consumer(options.cluster, { ...SETTINGS, ...options.settings });
  }

  /** Looks up an `OffsetSpec` in every partition. */
  async offsets(timestamp: number, deadline: Deadline): Promise<{ partition: number; offset: number }[]> {
    const { cluster, topic } = this.#options;
    const queries = this.positions.map((_, partition) => ({ topic, partition, timestamp }));
    return [...(await requireOffsets(cluster, queries, { deadline })).values()];
  }

  /** Reads from `positions` until `close` is called. */
  start(): void {
    const { topic } = this.#options;
    this.#consumer.assign(this.positions.map((offset, partition) => ({ topic, partition, offset })));
    void this.#follow();
  }

  close(): void {
    this.#consumer.abort();
    this.progress.close();
  }

  async #follow(): Promise<void> {
    const { cluster, topic, warn } = this.#options;
    while (!this.#consumer.isClosed) {
      try {
        const fetched = await this.#consumer.nextBatches(POLL_MS);
        if (fetched !== undefined) this.#replay(fetched);
        this.failure = undefined;
        this.progress.notify();
      } catch (error) {
        if (this.#consumer.isClosed) return;
        const failure = causeText(error);
        if (failure !== this.failure) warn(`cannot read the topic ${topic}: ${failure}`);
        this.failure = failure;
        this.failedReads++;
        this.progress.notify();
        for (const [partition, offset] of this.positions.entries()) this.#consumer.seek(topic, partition, offset);
        await pause(cluster.runtime, RETRY_MS, { unref: true });
      }
    }
  }

  #replay(fetched: FetchedPartition): void {
    if (this.#options.replay(fetched)) {
      this.positions[fetched.partition] = fetched.nextOffset;
      this.#consumer.recycle(fetched);
    } else {
      this.positions.fill(0);
      this.#consumer.seekToBeginning();
    }
  }
}
