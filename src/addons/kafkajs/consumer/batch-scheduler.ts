/**
 * Runs the handlers: at most one per partition, and at most `partitionsConsumedConcurrently` in total. Records that a
 * handler has not resolved are delivered again before any later record of their partition.
 */
import { asError } from '../../../base/as-error.ts';
import { CorruptBatchError } from '../../../client/consumer/corrupt-batch-error.ts';
import type { FetchedPartition } from '../../../client/consumer/fetch/fetched-partition.ts';
import { waitAtMost } from '../../../client/wait-at-most.ts';
import { nodeClock } from '../../../runtime/node/node-time.ts';
import { nodeTimers } from '../../../runtime/node/node-timers.ts';
import { nextTurn } from '../../../runtime/scheduling/deadline.ts';
import { retriesExceeded } from '../convert-error.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import type { RetryPolicy } from '../retry.ts';
import type { Logger } from '../types/config.ts';
import { remainderOf } from './batch.ts';
import { isRebalanceError } from './committer.ts';
import { type DeliveryContext, HandlerDelivery } from './delivery.ts';
import type { OwnedPartition } from './partitions.ts';
import type { StallWatch } from './stall-watch.ts';

/** These errors indicate a bug in the handler, which a retry would only repeat. */
const BUGS: ReadonlySet<string> = new Set(['RangeError', 'ReferenceError', 'SyntaxError', 'TypeError']);

/**
 * How long a handler may run before fetching stops for its partition. A fetch without that partition may wait for
 * `maxWaitTimeInMs` on idle partitions, which would leave a fast handler without records.
 */
const HOLD_DELAY_MS = 100;

export interface SchedulerContext extends DeliveryContext {
  readonly retry: RetryPolicy;
  readonly logger: Logger;
  readonly stalls: StallWatch;
  readonly onCrash: (error: Error) => void;
  /** Called when a handler has finished. */
  readonly onIdle: () => void;
}

export class BatchScheduler {
  readonly #context: SchedulerContext;
  /** The partitions with queued records, the longest waiting first. */
  readonly #waiting = new Set<OwnedPartition>();
  #free: number;
  #lastCommit: Promise<void> = Promise.resolve();

  constructor(context: SchedulerContext) {
    this.#context = context;
    this.#free = Math.max(1, Number(context.config.partitionsConsumedConcurrently) || 1);
  }

  get hasCapacity(): boolean {
    return this.#free > 0;
  }

  /** Resolves when the caller may take the next chunk from the client. */
  async add(chunk: FetchedPartition): Promise<void> {
    const { partitions } = this.#context;
    const owned = partitions.find(chunk);
    if (owned === undefined) return;
    owned.queue.push(chunk);
    this.#waiting.add(owned);
    this.schedule();
    const leftMs = owned.startedAtMs + HOLD_DELAY_MS - nodeClock.monotonicMs();
    if (owned.queue.length > 0 && owned.work !== undefined && leftMs > 0)
      await waitAtMost(nodeTimers, leftMs, owned.work);
    partitions.updateHold(owned);
  }

  /** Starts the handlers that can run now. */
  schedule(): void {
    for (const owned of this.#waiting) {
      if (!this.hasCapacity || !this.#context.isRunning()) return;
      if (owned.work !== undefined || owned.backoff !== undefined || owned.isPaused || owned.isRevoking) {
        if (owned.queue.length === 0) this.#waiting.delete(owned);
        continue;
      }
      this.#waiting.delete(owned);
      const chunk = owned.queue.shift();
      if (chunk !== undefined) this.#start(owned, chunk);
    }
  }

  #start(owned: OwnedPartition, chunk: FetchedPartition): void {
    const { partitions, onCrash, onIdle } = this.#context;
    this.#free--;
    owned.startedAtMs = nodeClock.monotonicMs();
    partitions.updateHold(owned);
    owned.work = this.#process(owned, chunk)
      .catch(onCrash)
      .then(() => {
        this.#free++;
        owned.work = undefined;
        if (owned.queue.length > 0) this.#waiting.add(owned);
        this.schedule();
        onIdle();
      });
  }

  async #process(owned: OwnedPartition, chunk: FetchedPartition): Promise<void> {
    const { partitions, stalls } = this.#context;
    const delivery = new HandlerDelivery(this.#context, owned, chunk);
    owned.progressAtMs = owned.startedAtMs;
    stalls.running.add(owned);
    const failure = await delivery.run().then(() => undefined, asError);
    stalls.running.delete(owned);
    const { next } = delivery;
    if (next > chunk.offset) owned.failures = 0;
    if (!delivery.isStale && next !== chunk.nextOffset) {
      // A handler that returns without resolving anything may be waiting for a larger batch, which needs a new fetch.
      const isRemainder =
        next < chunk.nextOffset && (next > chunk.offset || (next === chunk.offset && failure !== undefined));
      const remainder = isRemainder ? remainderOf(chunk, next) : undefined;
      if (remainder !== undefined) owned.queue.unshift(remainder);
      else partitions.refetch(owned, next);
      partitions.updateHold(owned);
      partitions.keepStart(owned, next);
    }
    try {
      if (failure !== undefined && !isRebalanceError(failure)) this.#failed(owned, failure, next);
    } finally {
      await this.#startCommit();
    }
  }

  /**
   * Sends a batch's commit without waiting for the response, which would cost a round trip per batch. Waiting for the
   * previous commit keeps the handlers from running further ahead.
   */
  async #startCommit(): Promise<void> {
    const { committer, onCrash } = this.#context;
    await this.#lastCommit;
    this.#lastCommit = committer.auto().catch(onCrash);
    await nextTurn(nodeTimers);
  }

  /** Schedules a retry, or throws the error that crashes the consumer. */
  #failed(owned: OwnedPartition, error: Error & { retriable?: boolean }, offset: number): void {
    if (error instanceof CorruptBatchError) throw error;
    const { config, logger, retry } = this.#context;
    const { topic, partition } = owned;
    const handler = config.eachMessage ? 'eachMessage' : 'eachBatch';
    logger.error(`Error when calling ${handler}`, {
      topic,
      partition,
      offset: String(offset),
      stack: error.stack,
      error,
    });
    if (error.retriable === false || BUGS.has(error.name)) {
      throw new KafkaJSNonRetriableError(error, { cause: (error.cause as Error | undefined) ?? error });
    }
    // Pausing and then throwing is the documented way to postpone a message, so it does not use up the retries.
    if (owned.isPaused) return;
    if (owned.failures >= retry.retries) throw retriesExceeded(error, retry);
    const resume = () => {
      owned.backoff = undefined;
      this.schedule();
    };
    owned.backoff = nodeTimers.after(retry.delayMs(owned.failures++), resume, { unref: true });
  }
}
