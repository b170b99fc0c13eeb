/**
 * Resumes the connections that have used up their time slice. Node accepts one connection per turn of the event loop, so
 * among busy clients the last of many new ones would wait for as many long turns before its first request is read. While
 * connections keep arriving, the busy ones therefore stay paused, for at most as long as their own turn took.
 */
import type { Runtime } from '../../runtime/runtime.ts';

export class YieldedConnections {
  readonly #runtime: Pick<Runtime, 'clock' | 'timers'>;
  #resumes: (() => void)[] = [];
  #busyMs = 0;
  #hasAccepted = false;

  constructor(runtime: Pick<Runtime, 'clock' | 'timers'>) {
    this.#runtime = runtime;
  }

  /** Called for each connection that a listener accepts. */
  accepted(): void {
    this.#hasAccepted = true;
  }

  /** Calls `resume` after this turn, or after the turns that accept the waiting connections. */
  add(resume: () => void, busyMs: number): void {
    this.#busyMs += busyMs;
    if (this.#resumes.push(resume) > 1) return;
    const { clock, timers } = this.#runtime;
    timers.soon(() => this.#endTurn(clock.monotonicMs() + this.#busyMs));
  }

  #endTurn(latestMs: number): void {
    const { clock, timers } = this.#runtime;
    const mayHaveMore = this.#hasAccepted;
    this.#hasAccepted = false;
    if (mayHaveMore && clock.monotonicMs() < latestMs) {
      timers.soon(() => this.#endTurn(latestMs));
      return;
    }
    const resumes = this.#resumes;
    this.#resumes = [];
    this.#busyMs = 0;
    for (const resume of resumes) resume();
  }
}
