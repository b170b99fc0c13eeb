/**
 * Sends selected records of a topic to another topic, as `kts copy --where` does, between offsets that are fixed in
 * advance. Records that fail again and return to the source therefore come after the end. The replay writes
 * transactions, so it always knows what it has sent and what remains, and stores nothing in the cluster.
 */
import { EXIT, KtsError } from '../../../base/kts-error.ts';
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import { TransactionError } from '../../../client/producer/transaction/transaction-error.ts';
import { KafkaError } from '../../../protocol/kafka-error.ts';
import type { RecordBrowser } from '../browser.ts';
import type { OffsetSpan } from '../message-page.ts';
import { createCopyProducer } from './plan.ts';
import { COPY_PREFIX } from './progress.ts';
import { type CopyCriteria, copySelection } from './selection.ts';
import { describeTopicIfExists } from './target.ts';
import { TopicCopy } from './topic-copy.ts';

const COMMIT_INTERVAL_MS = 1_000;
const PRODUCER_SETTINGS = { allowAutoCreate: false, maxBlockMs: 30_000, deliveryTimeoutMs: 30_000 };

export interface ReplayTarget {
  readonly sourceId: string;
  readonly partitions: number;
  /** Whether each record keeps its partition number. Otherwise its key decides. */
  readonly keepsPartitions: boolean;
}

/** Throws unless the target is another topic that exists. */
export async function checkReplayTarget(cluster: ClusterClient, source: string, target: string): Promise<ReplayTarget> {
  if (source === target) throw new KtsError(`cannot replay ${source} to itself`, { hint: 'choose another topic' });
  const [from, to] = await Promise.all([source, target].map((name) => describeTopicIfExists(cluster, name)));
  if (from === undefined || to === undefined) {
    throw new KtsError(`topic '${from ? target : source}' does not exist`, { exitCode: EXIT.notFound });
  }
  const partitions = to.partitions.length;
  return { sourceId: from.id, partitions, keepsPartitions: partitions === from.partitions.length };
}

export interface ReplayOptions {
  /** Unique among the replays of the cluster. */
  readonly id: string;
  readonly source: string;
  readonly target: string;
  readonly spans: readonly OffsetSpan[];
}

export class Replay {
  readonly #options: ReplayOptions;
  #copy: TopicCopy | undefined;
  #sourceId: string | undefined;
  /** The records of committed transactions. */
  sent = 0;
  /** The most records that failed transactions may have left in the target, where `read_uncommitted` consumers get them. */
  aborted = 0;
  /** The records of a transaction whose commit got no response. All or none of them are sent; they count as remaining. */
  inDoubt = 0;
  remaining: readonly OffsetSpan[];
  isCancelled = false;

  constructor(options: ReplayOptions) {
    this.#options = options;
    this.remaining = options.spans.filter(({ start, end }) => start < end);
  }

  /** Makes `run` return after it has committed the open transaction. */
  cancel(): void {
    this.isCancelled = true;
    if (this.#copy !== undefined) this.#copy.isStopped = true;
  }

  /** Sends the remaining records. `browser` must read committed records only, and collects what cannot be read. */
  async run(browser: RecordBrowser, criteria: CopyCriteria, onProgress: () => void): Promise<void> {
    const { id, source, target } = this.#options;
    const { consumer } = browser;
    const { sourceId, ...placement } = await checkReplayTarget(consumer.cluster, source, target);
    this.#sourceId ??= sourceId;
    if (sourceId !== this.#sourceId) {
      throw new KtsError(`${source} was created again, so its offsets hold other records`, {
        hint: 'start a new replay',
      });
    }
    const spans = await this.#readableSpans(browser);
    const transactionalId = `${COPY_PREFIX}replay.${id}`;
    const producer = await createCopyProducer(consumer.cluster, target, { ...PRODUCER_SETTINGS, transactionalId });
    const sentBefore = this.sent;
    const account = () => {
      const { records, positions } = copy.committed;
      this.sent = sentBefore + records;
      this.remaining = this.remaining
        .map((span) => ({ ...span, start: positions.get(span.partition) ?? span.start }))
        .filter(({ start, end }) => start < end);
      onProgress();
    };
    const copy = new TopicCopy({
      ...placement,
      consumer,
      producer,
      source,
      target,
      group: undefined,
      selection: copySelection(browser, criteria),
      copied: new Map(spans.map(({ partition, start }) => [partition, { first: start, next: start }])),
      ends: new Map(spans.map(({ partition, end }) => [partition, end])),
      commitIntervalMs: COMMIT_INTERVAL_MS,
      onCommit: account,
      onGaps: (gaps) => browser.addGaps(gaps),
    });
    this.#copy = copy;
    copy.isStopped = this.isCancelled;
    try {
      await producer.initTransactions();
      await copy.run();
    } catch (error) {
      const uncommitted = copy.records - copy.committed.records;
      if (error instanceof TransactionError && error.mayBeCommitted) this.inDoubt = uncommitted;
      else this.aborted += uncommitted;
      // The advice of a TransactionError is for programs that drive the transaction themselves.
      throw error instanceof TransactionError && error.cause instanceof KafkaError ? error.cause : error;
    } finally {
      this.#copy = undefined;
      account();
      await producer.close({ timeoutMs: PRODUCER_SETTINGS.maxBlockMs });
    }
  }

  /** Leaves out the partitions that are unavailable, and the offsets after the last stable offset. They remain. */
  async #readableSpans(browser: RecordBrowser): Promise<OffsetSpan[]> {
    const wanted = new Set(this.remaining.map(({ partition }) => partition));
    const partitions = browser.selection.partitions.filter(({ partition }) => wanted.has(partition));
    const { readableEnds } = await browser.plan({ from: { kind: 'latest' }, to: { kind: 'latest' } }, partitions);
    const ends = new Map(readableEnds.map(({ partition, offset }) => [partition, offset]));
    return this.remaining
      .map((span) => ({ ...span, end: Math.min(span.end, ends.get(span.partition) ?? 0) }))
      .filter(({ start, end }) => start < end);
  }
}
