/** A compacted topic of JSON records that a worker follows and appends to. State changes only when a record is replayed. */
import { causeText, type Logger } from '../../../base/logger.ts';
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import { Consumer } from '../../../client/consumer/consumer.ts';
import { type FetchedPartition, visitRecords } from '../../../client/consumer/fetch/fetched-partition.ts';
import { OffsetSpec, requireOffsets } from '../../../client/offsets.ts';
import { Producer } from '../../../client/producer/producer.ts';
import { pause } from '../../../runtime/scheduling/deadline.ts';
import { Changes } from '../changes.ts';

/** How long a write to an internal topic, or a read to its end, may take. */
export const STORE_TIMEOUT_MS = 30_000;
const POLL_MS = 5_000;
const RETRY_MS = 1_000;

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
  readonly #consumer: Consumer;
  readonly #producer: Producer;
  readonly #progress: Changes;
  /** The offset of the next record to replay, by partition. */
  readonly #positions: number[];
  #readFailure: string | undefined;
  #failedReads = 0;

  constructor(options: TopicLogOptions, replay: Replay) {
    const { cluster, topic, partitions } = options;
    this.#options = options;
    this.#replay = replay;
    this.#progress = new Changes(cluster.runtime);
    this.#positions = new Array<number>(partitions).fill(0);
    // A Java worker with exactly-once support writes the config topic in transactions.
    const reading = { offsetReset: 'earliest', readCommitted: true, fetchMaxWaitMs: POLL_MS } as const;
    this.#consumer = new Consumer(cluster, { ...reading, allowAutoCreate: false });
    // Like Java's, this producer needs no IdempotentWrite permission, and keeps the order with one request in flight.
    const writing = { idempotent: false, maxInFlight: 1, lingerMs: 0, allowAutoCreate: false };
    const timeouts = { deliveryTimeoutMs: STORE_TIMEOUT_MS, maxBlockMs: STORE_TIMEOUT_MS };
    this.#producer = new Producer(cluster, { ...writing, ...timeouts, requestTimeoutMs: STORE_TIMEOUT_MS / 2 });
    this.#consumer.assign(this.#positions.map((_, partition) => ({ topic, partition })));
    void this.#follow();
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
    this.#consumer.abort();
    this.#producer.abort(new Error('the worker has stopped'));
    this.#progress.close();
  }

  async #offsets(timestamp: number): Promise<Position[]> {
    const { cluster, topic } = this.#options;
    const queries = this.#positions.map((_, partition) => ({ topic, partition, timestamp }));
    return [...(await requireOffsets(cluster, queries, { deadline: cluster.deadline(STORE_TIMEOUT_MS) })).values()];
  }

  /** A partition that was added while the worker runs is not followed. */
  #hasRead(ends: readonly Position[]): boolean {
    return ends.every(({ partition, offset }) => (this.#positions[partition] ?? offset) >= offset);
  }

  async #readTo(ends: readonly Position[]): Promise<void> {
    // The cause of an earlier failure may be gone.
    const failedReads = this.#failedReads;
    await this.#progress.until(() => this.#hasRead(ends) || this.#failedReads > failedReads, STORE_TIMEOUT_MS);
    if (this.#hasRead(ends)) return;
    throw new Error(`cannot read the topic ${this.#options.topic}: ${this.#readFailure ?? 'timed out'}`);
  }

  async #follow(): Promise<void> {
    const { cluster, topic, logger } = this.#options;
    while (!this.#consumer.isClosed) {
      try {
        const fetched = await this.#consumer.nextBatches(POLL_MS);
        this.#readFailure = undefined;
        if (fetched !== undefined) this.#replayBatches(fetched);
        this.#progress.notify();
      } catch (error) {
        if (this.#consumer.isClosed) return;
        const failure = causeText(error);
        if (failure !== this.#readFailure) logger.warn(`cannot read the topic ${topic}: ${failure}`);
        this.#readFailure = failure;
        this.#failedReads++;
        this.#progress.notify();
        for (const [partition, offset] of this.#positions.entries()) this.#consumer.seek(topic, partition, offset);
        await pause(cluster.runtime, RETRY_MS, { unref: true });
      }
    }
  }

  #replayBatches(fetched: FetchedPartition): void {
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
    this.#positions[fetched.partition] = fetched.nextOffset;
    this.#consumer.recycle(fetched);
  }
}

interface Position {
  readonly partition: number;
  readonly offset: number;
}
