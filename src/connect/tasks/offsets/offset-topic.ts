/** Source offsets in a compacted topic, which is read on demand. */
import { KtsError } from '../../../base/kts-error.ts';
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import { Consumer } from '../../../client/consumer/consumer.ts';
import { errorText, toKafkaError } from '../../../client/error-text.ts';
import { OffsetSpec, requireOffsets } from '../../../client/offsets.ts';
import { Producer } from '../../../client/producer/producer.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { getString } from '../../plugin/config.ts';
import { RetriableError, type SourceOffset } from '../../plugin/plugin.ts';
import { openCluster, workerClient } from '../config/clients.ts';
import { errorLine, isOutage } from '../failures.ts';
import type { WorkerContext } from '../task.ts';
import type { OffsetChange, OffsetStore } from './offset-store.ts';
import { type OffsetRecord, OffsetTable } from './offset-table.ts';

/** A poll that passes only transaction markers returns at its timeout. */
const POLL_MS = 20;
/** An older table is read again from the start, because compaction may have removed a tombstone that it has not seen. */
const TABLE_MAX_AGE_MS = 600_000;

export class OffsetTopic implements OffsetStore {
  readonly topic: string;
  readonly #reader: ClusterClient;
  readonly #writer: ClusterClient;
  #producer: Producer | undefined;
  #table = new OffsetTable();
  /** The next offset to read in each partition. */
  #positions = new Map<number, number>();
  #readAtMs = 0;
  #reading: Promise<unknown> = Promise.resolve();

  /** The store closes the clients. */
  constructor(topic: string, reader: ClusterClient, writer: ClusterClient = reader) {
    this.topic = topic;
    this.#reader = reader;
    this.#writer = writer;
  }

  read(connector: string, signal?: AbortSignal): Promise<SourceOffset[]> {
    const offsets = this.#reading.then(() => this.#catchUp(signal)).then(() => this.#table.offsets(connector));
    this.#reading = offsets.catch(() => undefined);
    return offsets;
  }

  /** Returns the high watermarks. The last stable offset would hide commits that follow another task's open transaction. */
  async #endOffsets(): Promise<Map<number, number>> {
    const { topic } = this;
    const [metadata] = (await this.#reader.refresh([topic])).topics;
    const code = metadata?.errorCode ?? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    if (metadata === undefined || code !== 0)
      throw toKafkaError(code, `cannot read the offset topic ${topic}: ${errorText(code)}`);
    const queries = metadata.partitions.map((_, partition) => ({ topic, partition, timestamp: OffsetSpec.latest }));
    const ends = await requireOffsets(this.#reader, queries);
    return new Map(ends.values().map(({ partition, offset }) => [partition, offset]));
  }

  async #catchUp(signal: AbortSignal | undefined): Promise<void> {
    signal?.throwIfAborted();
    const { topic } = this;
    const ends = await this.#endOffsets();
    const nowMs = this.#reader.runtime.clock.monotonicMs();
    const isRecreated = this.#positions
      .entries()
      .some(([partition, position]) => position > (ends.get(partition) ?? 0));
    const isReusable = !isRecreated && nowMs - this.#readAtMs < TABLE_MAX_AGE_MS;
    // A table that is being rebuilt is not used for writes, because it may lack spellings of keys.
    const table = isReusable ? this.#table : new OffsetTable();
    const positions = isReusable ? this.#positions : new Map<number, number>();
    const behind = () =>
      [...ends].filter(([partition, end]) => (positions.get(partition) ?? 0) < end).map(([partition]) => partition);
    const consumer = new Consumer(this.#reader, {
      readCommitted: true,
      autoCommit: false,
      offsetReset: 'earliest',
      allowAutoCreate: false,
      fetchMaxWaitMs: POLL_MS,
    });
    try {
      consumer.assign(behind().map((partition) => ({ topic, partition, offset: positions.get(partition) ?? 0 })));
      for (let deadline = this.#reader.deadline(); behind().length > 0; ) {
        signal?.throwIfAborted();
        if (deadline.passed) {
          throw new RetriableError(
            `cannot read partition ${behind()[0]} of the offset topic ${topic} to its end, because it is offline or has an open transaction`,
          );
        }
        const records = await consumer.poll(POLL_MS);
        for (const { key, value, timestamp } of records) {
          if (key !== null) table.apply({ key: key.toString(), value: value?.toString() ?? null }, timestamp);
        }
        for (const place of consumer.assignment) {
          const offset = consumer.stateOf(place)?.position?.offset;
          if (offset !== undefined) positions.set(place.partition, offset);
        }
        if (records.length > 0) deadline = this.#reader.deadline();
      }
    } finally {
      consumer.abort();
    }
    this.#table = table;
    this.#positions = positions;
    this.#readAtMs = nowMs;
  }

  /** Returns the records that store the changes, for a caller that sends them in its own transaction. */
  records(connector: string, changes: readonly OffsetChange[]): OffsetRecord[] {
    return this.#table.records(connector, changes);
  }

  async write(connector: string, changes: readonly OffsetChange[]): Promise<void> {
    this.#producer ??= new Producer(this.#writer, { lingerMs: 0, allowAutoCreate: false });
    await this.#producer.sendAll(this.topic, this.records(connector, changes)).catch((cause: unknown) => {
      if (isOutage(cause)) throw cause;
      throw new KtsError(`cannot write to the offset topic ${this.topic}: ${errorLine(cause)}`, { cause });
    });
  }

  async close(): Promise<void> {
    this.#producer?.abort(new KtsError('the offset store is closed'));
    this.#reader.close();
    this.#writer.close();
  }
}

/** Opens the worker's `offset.storage.topic`, which must exist before the first read. */
export function openOffsetTopic(context: WorkerContext): OffsetStore {
  const { worker } = context;
  const cluster = openCluster(context, workerClient(worker), `${worker['group.id'] ?? 'connect'}-offsets`);
  return new OffsetTopic(getString(worker, 'offset.storage.topic').trim(), cluster);
}
