/** Reads old records and searches them by time through ordinary clients, and compares the results with the history. */

import type { ClusterClient } from '../../../src/client/cluster/cluster-client.ts';
import { Consumer } from '../../../src/client/consumer/consumer.ts';
import type { ConsumerRecord } from '../../../src/client/consumer/record.ts';
import { listOffsets, OffsetSpec } from '../../../src/client/offsets.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { KafkaError } from '../../../src/protocol/kafka-error.ts';
import { clusterClient } from '../client.ts';
import type { TieredContext } from './context.ts';
import { type Batch, type History, visibleBatches } from './history.ts';

/** Returns what contradicts a path of a partition's history, or null. */
type Judge = (history: History, path: readonly Batch[]) => string | null;

interface Reading {
  readonly history: History;
  readonly readCommitted: boolean;
  /** Undefined for the beginning. */
  readonly offset?: number;
  /** The final content. Without it, the faults are not over, and the reading ends after a few polls. */
  readonly path?: readonly Batch[];
}

export class Readers {
  readonly counts = { oldRecordsRead: 0, timeSearches: 0 };
  readonly #context: TieredContext;
  readonly #cluster: ClusterClient;

  constructor(context: TieredContext) {
    this.#context = context;
    this.#cluster = clusterClient(context, 'historian');
  }

  /** Reads at random places until the faults are over. */
  async browse(): Promise<void> {
    const { auditor, random, pause, isStopped } = this.#context;
    while (!isStopped()) {
      await pause(random.between(50, 600));
      const history = random.pick(auditor.histories.filter((one) => auditor.exists(one))) as History | undefined;
      const batch = random.pick(history?.latest ?? []) as Batch | undefined;
      if (history === undefined || batch === undefined) continue;
      if (random.chance(0.3)) await this.#search(history, batch.maxTimestamp - random.int(50));
      else await this.#read({ history, readCommitted: random.chance(0.6), offset: batch.nextOffset - 1 });
    }
  }

  /** Checks a partition whose content is final. */
  async checkAll(history: History, path: readonly Batch[]): Promise<void> {
    const { random, pause } = this.#context;
    await Promise.all([false, true].map((readCommitted) => this.#read({ history, readCommitted, path })));
    if (path.length === 0) return;
    for (const timestamp of [0, random.pick(path).maxTimestamp, OffsetSpec.maxTimestamp]) {
      while (!(await this.#search(history, timestamp, path))) await pause(200);
    }
  }

  async #read({ history, readCommitted, offset, path }: Reading): Promise<void> {
    const { random, pause, fail } = this.#context;
    const { topic, partition } = history;
    const consumer = new Consumer(clusterClient(this.#context, 'historian'), {
      autoCommit: false,
      offsetReset: 'earliest',
      readCommitted,
      partitionMaxBytes: random.pick([2_000, 1_048_576]),
    });
    consumer.assign([{ topic, partition, ...(offset !== undefined && { offset }) }]);
    const end = path === undefined ? 0 : readableEnd(path, readCommitted);
    let next = offset ?? 0;
    const isDone = (polls: number) => (path === undefined ? polls >= 3 : Math.max(next, history.allowedStart) >= end);
    for (let polls = 0; !isDone(polls); polls++) {
      const records = await consumer.poll(300).catch((error: unknown) => {
        if (!(error instanceof KafkaError)) throw error;
        if (error.code === ErrorCode.CORRUPT_MESSAGE && path !== undefined) fail(`${history.name}: ${error.message}`);
        return pause(50).then(() => []);
      });
      if (records.length === 0) continue;
      this.counts.oldRecordsRead += records.length;
      const from = next;
      this.#judge(history, path && withLateBatches(history, path), ({ allowedStart }, batches) =>
        wrongRecords(records, visibleBatches(batches, readCommitted), { from, allowedStart }),
      );
      next = (records.at(-1) as ConsumerRecord).offset + 1;
    }
    await consumer.close({ timeoutMs: 100 });
    consumer.cluster.close();
  }

  /** Resolves to false if the request has failed. */
  async #search(history: History, timestamp: number, path?: readonly Batch[]): Promise<boolean> {
    const { topic, partition, name } = history;
    const results = await listOffsets(this.#cluster, [{ topic, partition, timestamp }]).catch(() => null);
    const found = results?.get(name);
    if (found?.errorCode !== ErrorCode.NONE) return false;
    // While records are being written, the one that was searched for may not be committed.
    if (found.offset < 0 && path === undefined) return true;
    this.counts.timeSearches++;
    this.#judge(history, path && withLateBatches(history, path, found.offset), ({ allowedStart }, batches) => {
      if (found.offset >= 0 && found.offset < (batches[0]?.baseOffset ?? allowedStart)) return null;
      const all = batches.flatMap(({ records }) => records);
      const records = all.filter(({ offset }) => offset >= allowedStart || offset === found.offset);
      const wanted = timestamp < 0 ? Math.max(...records.map((record) => record.timestamp)) : timestamp;
      const expected = records.find((record) => record.timestamp >= wanted)?.offset ?? -1;
      return found.offset === expected ? null : `the search for ${timestamp} found ${found.offset}, not ${expected}`;
    });
    return true;
  }

  /** During the faults, a response may come from a deposed leader, or from a deleted topic with the same name. */
  #judge(history: History, path: readonly Batch[] | undefined, judge: Judge): void {
    const { auditor, fail } = this.#context;
    const namesakes = auditor.histories.filter(({ name }) => name === history.name);
    const explains = (one: History) => one.hadUncleanElection || judge(one, one.latest) === null;
    if (path === undefined && namesakes.some(explains)) return;
    const wrong = judge(history, path ?? history.latest);
    if (wrong !== null) fail(`${history.name}: ${wrong}`);
  }
}

/**
 * Adds the batches up to `offset` that were appended after the clients had stopped. A coordinator may repeat a marker, and
 * a node that was frozen may still handle a request that its client has given up.
 */
function withLateBatches(history: History, path: readonly Batch[], offset = Number.POSITIVE_INFINITY): Batch[] {
  const end = path.at(-1)?.nextOffset ?? 0;
  return [...path, ...history.latest.filter(({ baseOffset }) => baseOffset >= end && baseOffset <= offset)];
}

/** Returns the offset after the last record that a consumer can get. An unclean election may leave a transaction open. */
function readableEnd(path: readonly Batch[], readCommitted: boolean): number {
  const hasEnded = (batch: Batch) =>
    path.some(
      (other) => other.isControl && other.producerId === batch.producerId && other.baseOffset >= batch.baseOffset,
    );
  const open = readCommitted ? path.findIndex((batch) => batch.isTransactional && !hasEnded(batch)) : -1;
  const stable = open < 0 ? Number.POSITIVE_INFINITY : (path[open] as Batch).baseOffset;
  return visibleBatches(path, readCommitted).findLast(({ baseOffset }) => baseOffset < stable)?.nextOffset ?? 0;
}

/** Below `allowedStart`, records may be missing, and the history may not reach back that far. */
function wrongRecords(
  records: readonly ConsumerRecord[],
  batches: readonly Batch[],
  { from, allowedStart }: { readonly from: number; readonly allowedStart: number },
): string | null {
  const received = records.filter(({ offset }) => offset >= allowedStart);
  const [first = Number.POSITIVE_INFINITY, last = -1] = [received[0]?.offset, received.at(-1)?.offset];
  const start = Math.max(allowedStart, Math.min(from, first));
  const expected = batches
    .filter(({ baseOffset, nextOffset }) => nextOffset > start && baseOffset <= last)
    .flatMap((batch) => batch.records)
    .filter(({ offset }) => offset >= start);
  for (const [i, { offset, value }] of received.entries()) {
    const wanted = expected[i];
    if (wanted === undefined || offset < wanted.offset) return `a reader got offset ${offset}, which is not visible`;
    if (offset > wanted.offset) return `a reader skipped offset ${wanted.offset}`;
    if (String(value) !== String(wanted.value)) return `a reader got another record at offset ${offset}`;
  }
  return null;
}
