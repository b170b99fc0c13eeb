/**
 * Joins what producers send within one turn of the event loop into one write for each partition. Where one request comes at a time,
 * it is written at once: its client would wait for nothing.
 */
import { type HandlerResult, LaterAnswer } from '../../network/server/handler.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import { wakeAll } from '../fetch/fetch-waiter.ts';
import type { Partition } from '../partition/partition.ts';

export class TurnAppends {
  readonly #runtime: Pick<Runtime, 'clock' | 'timers'>;
  readonly #end = (): void => this.#endTurn();
  /** Of this turn so far, and whether there were several in the one before. */
  #requests = 0;
  #isBusy = false;
  readonly #partitions = new Set<Partition>();
  #answers: { due(busyMs: number): void }[] = [];

  constructor(runtime: Pick<Runtime, 'clock' | 'timers'>) {
    this.#runtime = runtime;
  }

  /** Told of each request before it appends anything. Returns whether its batches may be held. */
  begin(): boolean {
    this.#requests++;
    if (this.#requests === 1) this.#runtime.timers.soon(this.#end);
    return this.#isBusy || this.#requests > 1;
  }

  /** The answer of a request, computed when its partitions have written, or refused, what they hold. */
  whenWritten<Res>(
    held: readonly { readonly partition: Partition }[],
    compute: () => HandlerResult<Res> | Promise<HandlerResult<Res>>,
  ): LaterAnswer<Res> {
    for (const { partition } of held) this.#partitions.add(partition);
    const answer = new LaterAnswer(compute);
    this.#answers.push(answer);
    return answer;
  }

  #endTurn(): void {
    this.#isBusy = this.#requests > 1;
    this.#requests = 0;
    const answers = this.#answers;
    if (answers.length === 0) return;
    this.#answers = [];
    const { clock } = this.#runtime;
    const startMs = clock.monotonicMs();
    for (const partition of this.#partitions) {
      partition.log.writeHeld();
      partition.lookAgain();
      if (partition.appended.waiters.size > 0) wakeAll(partition.appended);
    }
    this.#partitions.clear();
    const busyMs = (clock.monotonicMs() - startMs) / answers.length;
    for (const answer of answers) answer.due(busyMs);
  }
}
