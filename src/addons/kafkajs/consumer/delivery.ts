/** Passes one batch to `eachMessage` or `eachBatch`, and tracks how far the handler got. */

import type { FetchedPartition } from '../../../client/consumer/fetch/fetched-partition.ts';
import type { ConsumerTracing } from '../../../client/tracing/consumer-tracing.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { nodeClock } from '../../../runtime/node/node-time.ts';
import { nodeTimers } from '../../../runtime/node/node-timers.ts';
import type { InContext } from '../../../runtime/process/async-context.ts';
import { nextTurn } from '../../../runtime/scheduling/deadline.ts';
import { protocolError } from '../convert-error.ts';
import type { Emitter } from '../events.ts';
import { flattenOffsets, nestOffsets, parseOffset } from '../offset-text.ts';
import { tracedEachBatch, tracedEachMessage } from '../tracing.ts';
import type { Batch, ConsumerRunConfig, EachBatchHandler, EachMessageHandler } from '../types/consumer.ts';
import { decodeBatch } from './batch.ts';
import type { Committer } from './committer.ts';
import type { OwnedPartition, Partitions } from './partitions.ts';
import { whileCommitting } from './stall-watch.ts';

/** A handler that never awaits I/O would block heartbeats, so the event loop gets a turn at this interval. */
const YIELD_MS = 20;

export interface DeliveryContext {
  readonly config: ConsumerRunConfig;
  readonly partitions: Partitions;
  readonly committer: Committer;
  readonly emitter: Emitter;
  readonly tracing: () => ConsumerTracing | undefined;
  readonly isRunning: () => boolean;
  readonly setPaused: (topic: string, partitions: number[], isPaused: boolean) => void;
  readonly convert: (error: unknown) => Error;
  /** Keeps a handler from inheriting the async context of the previous one. */
  readonly inRunContext: InContext;
}

export class HandlerDelivery {
  /** The offset at which processing continues. */
  next: number;
  readonly #context: DeliveryContext;
  readonly #owned: OwnedPartition;
  readonly #chunk: FetchedPartition;
  readonly #epoch: number;
  #lastMessage = Number.NaN;
  /** The offset after the decoded batch. It is before the end of the chunk if the chunk has a corrupt batch. */
  #endOffset = Number.NaN;
  #yieldedAtMs = nodeClock.monotonicMs();

  constructor(context: DeliveryContext, owned: OwnedPartition, chunk: FetchedPartition) {
    this.#context = context;
    this.#owned = owned;
    this.#chunk = chunk;
    this.#epoch = owned.epoch;
    this.next = chunk.offset;
  }

  get isStale(): boolean {
    return this.#epoch !== this.#owned.epoch;
  }

  /** Rejects with the handler's error, or with a `CorruptBatchError`. */
  async run(): Promise<void> {
    const { config, emitter, tracing } = this.#context;
    const batch = await decodeBatch(this.#chunk);
    if (this.#mustStop()) return;
    const { topic, partition, highWatermark, messages } = batch;
    const batchSize = messages.length;
    this.#lastMessage = Number(messages.at(-1)?.offset);
    this.#endOffset = Number(batch.lastOffset()) + 1;
    const progress = () => ({
      topic,
      partition,
      highWatermark,
      offsetLag: batch.offsetLag(),
      offsetLagLow: batch.offsetLagLow(),
      batchSize,
      firstOffset: batch.firstOffset(),
      lastOffset: batch.lastOffset(),
    });
    const startedMs = nodeClock.monotonicMs();
    emitter.emit('START_BATCH_PROCESS', progress);
    if (batchSize === 0) this.#resolve(this.#endOffset - 1);
    else if (config.eachMessage) await this.#eachMessage(batch, tracedEachMessage(tracing(), config.eachMessage));
    else if (config.eachBatch) await this.#eachBatch(batch, tracedEachBatch(tracing(), config.eachBatch));
    emitter.emit('END_BATCH_PROCESS', () => ({
      ...progress(),
      duration: Math.round(nodeClock.monotonicMs() - startedMs),
    }));
  }

  #mustStop(): boolean {
    return this.isStale || this.#owned.isPaused || this.#owned.isRevoking || !this.#context.isRunning();
  }

  #resolve(offset: number): void {
    if (this.isStale) return;
    // Only transaction markers and aborted records follow the last message.
    const next = offset === this.#lastMessage ? this.#endOffset : offset + 1;
    this.#context.committer.resolvedCount += Math.max(0, next - this.next);
    this.next = next;
    this.#owned.resolved = next;
  }

  #isTurnOver(): boolean {
    const nowMs = nodeClock.monotonicMs();
    this.#owned.progressAtMs = nowMs;
    if (nowMs - this.#yieldedAtMs < YIELD_MS) return false;
    this.#yieldedAtMs = nowMs;
    return true;
  }

  readonly #heartbeat = async (): Promise<void> => {
    if (this.#isTurnOver()) await nextTurn(nodeTimers);
  };

  readonly #pause = (): (() => void) => {
    const { topic, partition } = this.#owned;
    this.#context.setPaused(topic, [partition], true);
    return () => this.#context.setPaused(topic, [partition], false);
  };

  async #eachMessage({ topic, partition, messages }: Batch, handler: EachMessageHandler): Promise<void> {
    const { committer, inRunContext } = this.#context;
    for (const message of messages) {
      if (this.#mustStop()) return;
      const offset = Number(message.offset);
      await inRunContext(handler, { topic, partition, message, heartbeat: this.#heartbeat, pause: this.#pause });
      this.#resolve(offset);
      if (committer.isDue) await whileCommitting([this.#owned], committer.auto());
      if (this.#isTurnOver()) await nextTurn(nodeTimers);
    }
  }

  async #eachBatch(batch: Batch, handler: EachBatchHandler): Promise<void> {
    const { config, committer, partitions, isRunning, convert, inRunContext } = this.#context;
    await inRunContext(handler, {
      batch,
      isRunning,
      isStale: () => this.isStale,
      pause: this.#pause,
      resolveOffset: (offset) => this.#resolve(parseOffset(offset)),
      uncommittedOffsets: () => ({ topics: nestOffsets(partitions.uncommitted()) }),
      heartbeat: async () => {
        await this.#heartbeat();
        // A handler that has resolved nothing may finish, because interrupting it would discard all of its work.
        const mayEnd = this.isStale || this.next > this.#chunk.offset;
        if (this.#owned.isRevoking && mayEnd) throw protocolError(ErrorCode.REBALANCE_IN_PROGRESS);
      },
      commitOffsetsIfNecessary: async (offsets) => {
        if (!offsets && !committer.isDue) return;
        await whileCommitting(
          [this.#owned],
          committer.commit(offsets ? flattenOffsets(offsets.topics) : undefined),
        ).catch((error) => Promise.reject(convert(error)));
      },
    });
    if (config.eachBatchAutoResolve ?? true) this.#resolve(this.#endOffset - 1);
  }
}
