/**
 * Combines the appends of one event-loop turn into one write batch per partition. When requests arrive one at a time,
 * each is written immediately, because delaying it would gain nothing.
 */
import { DeferredResponse, type HandlerResult } from '../../network/server/handler.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import { wakeAll } from '../fetch/delayed-fetch.ts';
import type { Partition } from '../partition/partition.ts';

export class WriteBatcher {
  readonly #runtime: Pick<Runtime, 'clock' | 'timers'>;
  readonly #end = (): void => this.#endTurn();
  /** The number of requests in this turn so far. `#isBusy` is set if the previous turn had several. */
  #requests = 0;
  #isBusy = false;
  readonly #partitions = new Set<Partition>();
  #responses: { due(busyMs: number): void }[] = [];

  constructor(runtime: Pick<Runtime, 'clock' | 'timers'>) {
    this.#runtime = runtime;
  }

  /** Called for each request before it appends. Returns whether its appends may join a write batch. */
  begin(): boolean {
    this.#requests++;
    if (this.#requests === 1) this.#runtime.timers.soon(this.#end);
    return this.#isBusy || this.#requests > 1;
  }

  /** Defers a request's response until the write batches of its partitions have been written or have failed. */
  whenWritten<Res>(
    deferred: readonly { readonly partition: Partition }[],
    compute: () => HandlerResult<Res> | Promise<HandlerResult<Res>>,
  ): DeferredResponse<Res> {
    for (const { partition } of deferred) this.#partitions.add(partition);
    const response = new DeferredResponse(compute);
    this.#responses.push(response);
    return response;
  }

  #endTurn(): void {
    this.#isBusy = this.#requests > 1;
    this.#requests = 0;
    const responses = this.#responses;
    if (responses.length === 0) return;
    this.#responses = [];
    const { clock } = this.#runtime;
    const startMs = clock.monotonicMs();
    for (const partition of this.#partitions) {
      partition.log.writePending();
      partition.recheck();
      if (partition.appended.waiters.size > 0) wakeAll(partition.appended);
    }
    this.#partitions.clear();
    const busyMs = (clock.monotonicMs() - startMs) / responses.length;
    for (const response of responses) response.due(busyMs);
  }
}
