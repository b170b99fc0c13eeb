/**
 * Work that many callers wait for but that is done once: callers that arrive while it runs share the next run, which
 * begins after they came. For fsync this makes one flush of the disk serve all earlier writes.
 */
export class GroupCommit {
  readonly #work: () => Promise<void>;
  #running: Promise<void> | null = null;
  #next: Promise<void> | null = null;

  constructor(work: () => Promise<void>) {
    this.#work = work;
  }

  get isRunning(): boolean {
    return this.#running !== null;
  }

  /** Resolves when a run that began at or after this call is done; rejects as the work does. */
  run(): Promise<void> {
    if (this.#next !== null) return this.#next;
    if (this.#running === null) return this.#start();
    const start = () => this.#start();
    this.#next = this.#running.then(start, start);
    // A caller need not wait, and its leaving must not turn a failure into the end of the process.
    this.#next.catch(() => {});
    return this.#next;
  }

  #start(): Promise<void> {
    this.#next = null;
    const run = this.#work();
    this.#running = run;
    const done = () => {
      if (this.#running === run) this.#running = null;
    };
    run.then(done, done);
    return run;
  }
}
