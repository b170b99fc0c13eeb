/** A compacted topic of JSON records that a worker follows and appends to. State changes only when a record is replayed. */
import { StateFollower } from '../../../../admin/state-topic/follow.ts';
import { causeText, type Logger } from '../../../../base/logger.ts';
import type { ClusterClient } from '../../../../client/cluster/cluster-client.ts';
import { type FetchedPartition, visitRecords } from '../../../../client/consumer/fetch/fetched-partition.ts';
import { OffsetSpec } from '../../../../client/offsets.ts';
import { Producer } from '../../../../client/producer/producer.ts';

/** How long a write to an internal topic, or a read to its end, may take. */
export const STORE_TIMEOUT_MS = 30_000;

/** A null value is a tombstone. */
export type StateRecord = readonly [key: string, value: object | null];

/** Throws if the record is invalid. */
export type Replay = (key: string, value: unknown) => void;

export interface StateLog {
  /** Resolves when the records have been replayed. */
  append(records: readonly StateRecord[]): Promise<void>;
  /** Resolves when all records that were acknowledged before the call have been replayed. */
  catchUp(): Promise<void>;
  close(): void;
}

/** The log of a standalone worker, which keeps its connectors in memory. */
export function memoryLog(replay: Replay): StateLog {
  return {
    async append(records) {
      for (const [key, value] of records) replay(key, value);
    },
    async catchUp() {},
    close() {},
  };
}

export interface TopicLogOptions {
  readonly cluster: ClusterClient;
  readonly topic: string;
  readonly partitions: number;
  readonly logger: Logger;
}

export class TopicLog implements StateLog {
  readonly #options: TopicLogOptions;
  readonly #replay: Replay;
  readonly #follower: StateFollower;
  readonly #producer: Producer;

  constructor(options: TopicLogOptions, replay: Replay) {
    const { cluster, logger } = options;
    this.#options = options;
    this.#replay = replay;
    this.#follower = new StateFollower({
      ...options,
      // A Java worker with exactly-once support writes the config topic in transactions.
      settings: { readCommitted: true },
      replay: (fetched) => this.#replayBatches(fetched),
      warn: (message) => logger.warn(message),
    });
    // Like Java's, this producer needs no IdempotentWrite permission, and keeps the order with one request in flight.
    const writing = { idempotent: false, maxInFlight: 1, lingerMs: 0, allowAutoCreate: false };
    const timeouts = { deliveryTimeoutMs: STORE_TIMEOUT_MS, maxBlockMs: STORE_TIMEOUT_MS };
    this.#producer = new Producer(cluster, { ...writing, ...timeouts, requestTimeoutMs: STORE_TIMEOUT_MS / 2 });
    this.#follower.start();
  }

  async append(records: readonly StateRecord[]): Promise<void> {
    const { topic } = this.#options;
    const sends = records.map(([key, value]) => {
      return this.#producer.send({ topic, key, value: value === null ? null : JSON.stringify(value) });
    });
    const stored = await Promise.all(sends);
    await this.#readTo(stored.map(({ partition, offset }) => ({ partition, offset: offset + 1 })));
  }

  async catchUp(): Promise<void> {
    const ends = await this.#offsets(OffsetSpec.latest);
    if (this.#hasRead(ends)) return;
    // A partition whose records have all been deleted returns nothing that would advance its position.
    const starts = await this.#offsets(OffsetSpec.earliest);
    const startOf = (partition: number) => starts.find((start) => start.partition === partition)?.offset ?? 0;
    await this.#readTo(ends.filter(({ partition, offset }) => offset > startOf(partition)));
  }

  close(): void {
    this.#follower.close();
    this.#producer.abort(new Error('the worker has stopped'));
  }

  #offsets(timestamp: number): Promise<Position[]> {
    return this.#follower.offsets(timestamp, this.#options.cluster.deadline(STORE_TIMEOUT_MS));
  }

  /** A partition that was added while the worker runs is not followed. */
  #hasRead(ends: readonly Position[]): boolean {
    return ends.every(({ partition, offset }) => (this.#follower.positions[partition] ?? offset) >= offset);
  }

  async #readTo(ends: readonly Position[]): Promise<void> {
    // The cause of an earlier failure may be gone.
    const { failedReads, progress } = this.#follower;
    await progress.until(() => this.#hasRead(ends) || this.#follower.failedReads > failedReads, STORE_TIMEOUT_MS);
    if (this.#hasRead(ends)) return;
    throw new Error(`cannot read the topic ${this.#options.topic}: ${this.#follower.failure ?? 'timed out'}`);
  }

  #replayBatches(fetched: FetchedPartition): boolean {
    const { topic, logger } = this.#options;
    visitRecords(fetched, true, ({ key, value, offset }) => {
      try {
        this.#replay(key?.toString() ?? '', value === null ? null : JSON.parse(value.toString()));
      } catch (error) {
        // The message of a syntax error quotes the record, which may hold a password.
        const reason = error instanceof SyntaxError ? 'it is not JSON' : causeText(error);
        logger.warn(`skipping the record at offset ${offset} of ${topic}-${fetched.partition}: ${reason}`);
      }
    });
    return true;
  }
}

interface Position {
  readonly partition: number;
  readonly offset: number;
}
