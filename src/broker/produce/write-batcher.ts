/**
 * Combines the appends of one event-loop turn into one write batch per partition. When requests arrive one at a time,
 * each is written immediately, because delaying it would gain nothing.
 */

import { SmallSet } from '../../base/small-set.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import type { WriteMode } from '../../storage/log/log-writer.ts';
import type { Partition } from '../partition/partition.ts';

/** A producer's burst often begins with one request in a turn of its own, so batching continues for a few such turns. */
const BUSY_TURNS = 4;

/**
 * The writes at the end of a turn are not sliced. librdkafka sends a request for each partition, so a turn could collect
 * hundreds of writes that have nothing to share.
 */
const MAX_SINGLE_PARTITIONS = 16;

export interface BatchedRequest {
  /** Called at the end of the turn. `busyMs` is this request's share of the time spent writing. */
  turnEnded(busyMs: number): void;
}

export class WriteBatcher {
  readonly #runtime: Pick<Runtime, 'clock' | 'timers'>;
  readonly #end = (): void => this.#endTurn();
  /** The number of requests in this turn so far. */
  #requests = 0;
  /** The number of turns in which even the first request joins a write batch. */
  #busyTurns = 0;
  #partitions = new SmallSet<Partition>();
  #waiting: BatchedRequest[] = [];

  constructor(runtime: Pick<Runtime, 'clock' | 'timers'>) {
    this.#runtime = runtime;
  }

  /** Called for each request before it appends. Its appends are held if they may join a write batch. */
  begin(): WriteMode {
    this.#requests++;
    if (this.#requests === 1) this.#runtime.timers.soon(this.#end);
    return this.#busyTurns > 0 || this.#requests > 1 ? 'held' : 'immediate';
  }

  /** Whether a topic's only batch may join a write batch. Otherwise its write counts against its connection's slice. */
  acceptsSingle(partition: Partition): boolean {
    return this.#partitions.size < MAX_SINGLE_PARTITIONS || this.#partitions.has(partition);
  }

  /** Writes the partitions' pending batches at the end of the turn, and then notifies the request. */
  atEndOfTurn(appends: readonly { readonly partition: Partition }[], request: BatchedRequest): void {
    for (const { partition } of appends) this.#partitions.add(partition);
    this.#waiting.push(request);
  }

  #endTurn(): void {
    this.#busyTurns = this.#requests > 1 ? BUSY_TURNS : Math.max(0, this.#busyTurns - 1);
    this.#requests = 0;
    const waiting = this.#waiting;
    if (waiting.length === 0) return;
    this.#waiting = [];
    const { clock } = this.#runtime;
    const startMs = clock.monotonicMs();
    for (const partition of this.#partitions) partition.writePending();
    this.#partitions = new SmallSet();
    const busyMs = (clock.monotonicMs() - startMs) / waiting.length;
    for (const request of waiting) request.turnEnded(busyMs);
  }
}
