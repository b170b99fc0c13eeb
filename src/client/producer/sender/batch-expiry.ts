/** Enforces the delivery timeout: fails each batch that reaches it, whether it is open, queued or in flight. */

import type { TimerHandle } from '../../../runtime/runtime.ts';
import type { ClusterClient } from '../../cluster/cluster-client.ts';
import type { ProducerSettings } from '../settings.ts';
import type { TransactionManager } from '../transaction/transaction-manager.ts';
import { expired } from './batch-errors.ts';
import type { BatchOutcomes } from './batch-outcomes.ts';
import { type IncompleteBatches, NO_DELIVERY } from './incomplete-batches.ts';
import type { Outgoing, PartitionQueue } from './partition-queue.ts';
import { ageMs, type SenderContext } from './sender-context.ts';

interface ExpiringQueues {
  readonly all: () => Iterable<PartitionQueue>;
  /** Seals the queue's open batch and appends it to the ready ones. */
  readonly sealDue: (queue: PartitionQueue) => void;
}

export class BatchExpiry {
  readonly #cluster: ClusterClient;
  readonly #settings: ProducerSettings;
  readonly #transaction: TransactionManager | undefined;
  readonly #incomplete: IncompleteBatches;
  readonly #outcomes: BatchOutcomes;
  readonly #queues: ExpiringQueues;
  #timer: TimerHandle | undefined;

  constructor(context: SenderContext, outcomes: BatchOutcomes, queues: ExpiringQueues) {
    this.#cluster = context.cluster;
    this.#settings = context.settings;
    this.#transaction = context.transaction;
    this.#incomplete = context.incomplete;
    this.#outcomes = outcomes;
    this.#queues = queues;
  }

  /** One timer serves all batches. When it fires, it checks them all and is set again for the oldest remaining one. */
  watch(createdAtMs: number): void {
    if (this.#timer !== undefined) return;
    const left = this.#settings.deliveryTimeoutMs - ageMs(this.#cluster, createdAtMs);
    const { timers } = this.#cluster.runtime;
    this.#timer = timers.after(Math.max(1, left), () => this.#expire(), { unref: true });
  }

  stop(): void {
    this.#timer?.cancel();
  }

  #expire(): void {
    this.#timer = undefined;
    let oldest = Number.POSITIVE_INFINITY;
    for (const queue of this.#queues.all()) {
      for (const out of queue.inFlight) {
        if (out.settled || !this.#isExpired(out.batch)) continue;
        // The batch may still be appended, so the next transaction needs a new epoch.
        this.#transaction?.bump();
        this.#incomplete.settle(out, this.#expiredError(queue, out), NO_DELIVERY);
      }
      if (queue.due !== undefined && this.#isExpired(queue.due)) this.#queues.sealDue(queue);
      while (queue.ready[0] !== undefined && this.#isExpired(queue.ready[0].batch)) {
        const out = queue.ready.shift() as Outgoing;
        this.#outcomes.giveUp(queue, out, this.#expiredError(queue, out));
      }
      const waiting = [...queue.inFlight.filter((out) => !out.settled), ...queue.ready].map(
        (out) => out.batch.createdAtMs,
      );
      oldest = Math.min(oldest, queue.due?.createdAtMs ?? oldest, ...waiting);
    }
    if (Number.isFinite(oldest)) this.watch(oldest);
  }

  #isExpired({ createdAtMs }: { readonly createdAtMs: number }): boolean {
    return ageMs(this.#cluster, createdAtMs) >= this.#settings.deliveryTimeoutMs;
  }

  #expiredError(queue: PartitionQueue, out: Outgoing): Error {
    const { count, createdAtMs } = out.batch;
    const batch = { topic: queue.topic, partition: queue.partition, count, ageMs: ageMs(this.#cluster, createdAtMs) };
    return expired(batch, out.lastError ?? queue.lastError);
  }
}
