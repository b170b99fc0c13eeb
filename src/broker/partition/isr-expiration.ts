/**
 * Every half of `replica.lag.time.max.ms`, checks each partition that this broker leads for ISR members that have
 * fallen behind (Kafka's isr-expiration task).
 */

import type { Clock, TimerHandle, Timers } from '../../runtime/runtime.ts';
import { inSlices } from '../../runtime/scheduling/time-slicer.ts';
import type { ReplicaManager } from './replica-manager.ts';

export interface IsrExpirationOptions {
  readonly replicas: ReplicaManager;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly maxLagMs: () => number;
}

export class IsrExpiration {
  readonly #options: IsrExpirationOptions;
  #timer: TimerHandle | null = null;

  constructor(options: IsrExpirationOptions) {
    this.#options = options;
  }

  start(): void {
    const { replicas, timers, maxLagMs } = this.#options;
    this.#timer = timers.after(
      maxLagMs() / 2,
      () => {
        void inSlices(this.#options, replicas.all(), (partition) => {
          if (this.#timer !== null) partition.maybeShrinkIsr();
        });
        this.start();
      },
      { unref: true },
    );
  }

  stop(): void {
    this.#timer?.cancel();
    this.#timer = null;
  }
}
