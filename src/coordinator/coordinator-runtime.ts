/**
 * Runs an internal topic's state machine, with one shard for each partition that this broker leads. The group,
 * transaction and share coordinators differ only in their records and shards. Operations address a partition; the
 * topic's row in internal-topics.ts maps keys to partitions.
 */

import type { AssertionFailure } from '../base/assert.ts';
import { Histogram } from '../base/histogram.ts';
import type { Logger } from '../base/logger.ts';
import { tryOr } from '../base/try-or.ts';
import type { MetadataDelta } from '../metadata/delta.ts';
import { EMPTY_IMAGE, type MetadataImage } from '../metadata/image.ts';
import { ErrorCode } from '../protocol/error-codes.ts';
import { KafkaError } from '../protocol/kafka-error.ts';
import type { Clock, Random, Timers } from '../runtime/runtime.ts';
import { TimeSlicer } from '../runtime/scheduling/time-slicer.ts';
import { notCoordinator } from './coordinator-error.ts';
import type {
  CoordinatorResult,
  CoordinatorShard,
  OperationOutcome,
  RecordSerde,
  ShardContext,
  TransactionalWrite,
} from './coordinator-shard.ts';
import { type EndOfTransaction, PartitionCoordinator } from './partition-coordinator.ts';
import type { PartitionLoader, PartitionWriter } from './partition-writer.ts';

export interface CoordinatorRuntimeOptions<Shard extends CoordinatorShard<Record>, Record> {
  /** The topic's name. */
  readonly topic: string;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  /** Returns the logger for a partition's shard. */
  readonly partitionLogger: (partition: number) => Logger;
  readonly writer: PartitionWriter;
  readonly serde: RecordSerde<Record>;
  readonly build: (context: ShardContext<Record>) => Shard;
  /** Selects the operations whose records are encoded and replayed in slices. */
  readonly isWide?: (records: readonly Record[]) => boolean;
  /** See `ShardContext`. If absent, nothing is packed. */
  readonly unpackedBytes?: number | undefined;
  /** How long a response waits for its records to be committed. Read on each use. */
  readonly commitTimeoutMs: () => number;
  /** The base sequence written to every batch. It is unused: Kafka writes 0 for groups and -1 for transactions. */
  readonly baseSequence: number;
  /** The compression codec for records, as a CODEC number. Read on each use. */
  readonly compressionCodec: () => number;
  /** Called when an assertion fails outside of any request. */
  readonly onBug: (failure: AssertionFailure) => void;
}

/** Work on more entries than one operation can hold. */
export interface Sweep<Shard, Record, Item, Response> {
  /** Returns the items to work on, one page at a time. They may have changed by the time of their operation. */
  pagesOf(shard: Shard): Iterable<readonly Item[]>;
  operation(shard: Shard, items: readonly Item[]): CoordinatorResult<Record, Response>;
  /** Ends the sweep early. The items that were already found are still worked on. */
  readonly isDone?: (() => boolean) | undefined;
}

/** A sweep waits for the commit of each operation, so it collects this many items for one. */
const ITEMS_PER_OPERATION = 256;

export class CoordinatorRuntime<Shard extends CoordinatorShard<Record>, Record> {
  readonly #options: CoordinatorRuntimeOptions<Shard, Record>;
  readonly #partitions = new Map<number, PartitionCoordinator<Shard, Record>>();
  /** How long each partition took to load. */
  readonly loadTimes = new Histogram();
  #image: MetadataImage = EMPTY_IMAGE;
  #isClosed = false;

  constructor(options: CoordinatorRuntimeOptions<Shard, Record>) {
    this.#options = options;
  }

  /** Called when this broker becomes the partition's leader at this epoch. */
  onElected(partition: number, leaderEpoch: number, loader: PartitionLoader): void {
    if (this.#isClosed) return;
    let coordinator = this.#partitions.get(partition);
    if (coordinator === undefined) {
      coordinator = new PartitionCoordinator(this.#options, partition, () => this.#image, this.loadTimes);
      this.#partitions.set(partition, coordinator);
    }
    coordinator.elect(leaderEpoch, loader);
  }

  /**
   * Called when this broker no longer leads the partition. `leaderEpoch` is the new leader's, if known; a late
   * notification with an older epoch is ignored.
   */
  onResigned(partition: number, leaderEpoch?: number): void {
    const coordinator = this.#partitions.get(partition);
    if (coordinator === undefined || (leaderEpoch !== undefined && leaderEpoch < coordinator.leaderEpoch)) return;
    this.#partitions.delete(partition);
    coordinator.close();
  }

  onMetadataUpdate(delta: MetadataDelta, image: MetadataImage): void {
    this.#image = image;
    for (const coordinator of this.#partitions.values()) coordinator.onMetadataUpdate(delta, image);
  }

  /**
   * Runs an operation and resolves once its records are committed, or rejects with a KafkaError. Transactional records
   * are replayed before the transaction ends, with the transaction's producer id.
   */
  write<Response>(
    partition: number,
    operation: (shard: Shard) => OperationOutcome<Record, Response>,
    transaction: TransactionalWrite | null = null,
  ): Promise<Response> {
    return this.#partitions.get(partition)?.write(operation, transaction) ?? Promise.reject(notCoordinator());
  }

  /** Appends and replays a transaction's end marker. Resolves once it is committed, or rejects with a KafkaError. */
  completeTransaction(partition: number, marker: EndOfTransaction): Promise<void> {
    return this.#partitions.get(partition)?.completeTransaction(marker) ?? Promise.reject(notCoordinator());
  }

  /** Runs an internal operation on every loaded shard. Failures are logged. */
  submitToAll(name: string, operation: (shard: Shard) => CoordinatorResult<Record, unknown>): void {
    for (const coordinator of this.#partitions.values()) coordinator.submit(name, operation);
  }

  /** Runs an internal sweep over every loaded shard. Failures are logged. */
  submitSweep<Item>(name: string, sweep: Sweep<Shard, Record, Item, unknown>): void {
    for (const [coordinator, sweeping] of this.#sweep(sweep, () => {})) coordinator.logFailure(name, sweeping);
  }

  /** Resolves with the responses of all operations. Rejects with a KafkaError while a shard is loading. */
  async sweep<Item, Response>(sweep: Sweep<Shard, Record, Item, Response>): Promise<Response[]> {
    this.readAll(() => {});
    const responses: Response[] = [];
    await Promise.all(this.#sweep(sweep, (response) => responses.push(response)).values());
    return responses;
  }

  /** The shards proceed independently, but share one time slice in each turn. */
  #sweep<Item, Response>(
    { pagesOf, operation, isDone }: Sweep<Shard, Record, Item, Response>,
    respond: (response: Response) => void,
  ) {
    const slicer = new TimeSlicer(this.#options);
    let nextSlice: Promise<void> | null = null;
    const run = async (coordinator: PartitionCoordinator<Shard, Record>): Promise<void> => {
      const items: Item[] = [];
      const write = async (): Promise<void> => {
        const taken = items.splice(0, ITEMS_PER_OPERATION);
        respond(await coordinator.write((shard) => operation(shard, taken)));
      };
      for (const page of coordinator.read(pagesOf)) {
        for (const item of page) items.push(item);
        while (items.length >= ITEMS_PER_OPERATION) await write();
        while (slicer.shouldYield) {
          nextSlice ??= slicer.next().then(() => {
            nextSlice = null;
          });
          await nextSlice;
        }
        if (this.#isClosed) return;
        if (isDone?.()) break;
      }
      if (items.length > 0) await write();
    };
    const active = this.#partitions.values().filter(({ isActive }) => isActive);
    return new Map(active.map((coordinator) => [coordinator, run(coordinator)]));
  }

  /** Runs a query over committed state. Throws a KafkaError. */
  read<Response>(partition: number, query: (shard: Shard) => Response): Response {
    const coordinator = this.#partitions.get(partition);
    if (coordinator === undefined) throw notCoordinator();
    return coordinator.read(query);
  }

  /**
   * Runs a query on every shard. Throws COORDINATOR_LOAD_IN_PROGRESS while any shard is loading; partitions that failed
   * to load are skipped.
   */
  readAll<Response>(query: (shard: Shard) => Response): Response[] {
    const responses: Response[] = [];
    for (const coordinator of this.#partitions.values()) {
      try {
        responses.push(coordinator.read(query));
      } catch (error) {
        if (!(error instanceof KafkaError) || error.code !== ErrorCode.NOT_COORDINATOR) throw error;
      }
    }
    return responses;
  }

  /** Returns the sum of a query's results over the shards that are loaded. */
  sum(query: (shard: Shard) => number): number {
    return this.#partitions.values().reduce((sum, coordinator) => sum + tryOr(() => coordinator.read(query), 0), 0);
  }

  /** Fails waiting operations with NOT_COORDINATOR. */
  close(): void {
    this.#isClosed = true;
    for (const coordinator of this.#partitions.values()) coordinator.close();
    this.#partitions.clear();
  }
}
