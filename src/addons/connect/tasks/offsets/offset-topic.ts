/** Source offsets in a compacted topic, which is read on demand. */
import { readCommitted, stateEnds } from '../../../../admin/state-topic/read.ts';
import { KtsError } from '../../../../base/kts-error.ts';
import { serially } from '../../../../base/serially.ts';
import type { ClusterClient } from '../../../../client/cluster/cluster-client.ts';
import { Producer } from '../../../../client/producer/producer.ts';
import { getString } from '../../plugin/config.ts';
import type { SourceOffset } from '../../plugin/plugin.ts';
import { openCluster, workerClient } from '../config/clients.ts';
import { errorLine, isOutage } from '../failures.ts';
import type { WorkerContext } from '../task.ts';
import type { OffsetChange, OffsetStore } from './offset-store.ts';
import { type OffsetRecord, OffsetTable } from './offset-table.ts';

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
  readonly #inTurn = serially();

  /** The store closes the clients. */
  constructor(topic: string, reader: ClusterClient, writer: ClusterClient = reader) {
    this.topic = topic;
    this.#reader = reader;
    this.#writer = writer;
  }

  read(connector: string, signal?: AbortSignal): Promise<SourceOffset[]> {
    return this.#inTurn(() => this.#catchUp(signal).then(() => this.#table.offsets(connector)));
  }

  async #catchUp(signal: AbortSignal | undefined): Promise<void> {
    signal?.throwIfAborted();
    const { topic } = this;
    const ends = await stateEnds(this.#reader, topic);
    const nowMs = this.#reader.runtime.clock.monotonicMs();
    const isRecreated = this.#positions
      .entries()
      .some(([partition, position]) => position > (ends.get(partition) ?? 0));
    const isReusable = !isRecreated && nowMs - this.#readAtMs < TABLE_MAX_AGE_MS;
    // A table that is being rebuilt is not used for writes, because it may lack spellings of keys.
    const table = isReusable ? this.#table : new OffsetTable();
    const positions = isReusable ? this.#positions : new Map<number, number>();
    for await (const records of readCommitted(this.#reader, topic, ends, { starts: positions, signal })) {
      for (const { key, value, timestamp, partition, offset } of records) {
        if (key !== null) table.apply({ key: key.toString(), value: value?.toString() ?? null }, timestamp);
        // After a failure, the next read continues here.
        positions.set(partition, offset + 1);
      }
    }
    this.#table = table;
    this.#positions = ends;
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
