/** The interface of a cleaner thread, and the messages exchanged with a worker that implements it. */
import type { Thread } from '../../runtime/runtime.ts';
import { type CleanedSegment, type CleanerJob, type CleanerStats, CleaningAborted } from './cleaner-job.ts';

/** The parts of an error that can be sent between threads. */
interface SentError {
  readonly name: string;
  readonly message: string;
  readonly code?: string;
}

export type ToCleaner =
  | { readonly kind: 'clean'; readonly job: CleanerJob }
  | { readonly kind: 'rate'; readonly bytesPerSecond: number }
  | { readonly kind: 'replaced'; readonly isDone: boolean }
  | { readonly kind: 'abort' };

export type FromCleaner =
  | { readonly kind: 'segment'; readonly segment: CleanedSegment }
  | { readonly kind: 'done'; readonly stats: CleanerStats }
  | { readonly kind: 'failed'; readonly error: SentError };

/** Resolves to false if the log has changed and the cleaning must stop. */
export type ReplaceSegments = (segment: CleanedSegment) => Promise<boolean>;

export interface CleanerThread {
  /** Cleans one log at a time. Rejects with CleaningAborted or with the error that occurred. */
  clean(job: CleanerJob, replace: ReplaceSegments): Promise<CleanerStats>;
  setRate(bytesPerSecond: number): void;
  abort(): void;
  stop(): Promise<void>;
}

export class WorkerCleanerThread implements CleanerThread {
  readonly #thread: Thread;
  #replace: ReplaceSegments = () => Promise.resolve(false);
  #resolve: (stats: CleanerStats) => void = () => {};
  #reject: (error: Error) => void = () => {};
  #end: Error | null = null;
  /** The error that prevented the segment swap. */
  #swapError: Error | null = null;

  constructor(thread: Thread) {
    this.#thread = thread;
    thread.onMessage((message) => this.#receive(message as FromCleaner));
    thread.onEnd((error) => {
      this.#end ??= error ?? new CleaningAborted();
      this.#reject(this.#end);
    });
  }

  clean(job: CleanerJob, replace: ReplaceSegments): Promise<CleanerStats> {
    if (this.#end !== null) return Promise.reject(this.#end);
    this.#replace = replace;
    this.#swapError = null;
    this.#post({ kind: 'clean', job });
    return new Promise((resolve, reject) => {
      this.#resolve = resolve;
      this.#reject = reject;
    });
  }

  setRate(bytesPerSecond: number): void {
    this.#post({ kind: 'rate', bytesPerSecond });
  }

  abort(): void {
    this.#post({ kind: 'abort' });
  }

  stop(): Promise<void> {
    return this.#thread.stop();
  }

  #post(message: ToCleaner): void {
    this.#thread.post(message);
  }

  #receive(message: FromCleaner): void {
    if (message.kind === 'done') this.#resolve(message.stats);
    else if (message.kind === 'failed') this.#reject(this.#swapError ?? received(message.error));
    else {
      this.#replace(message.segment).then(
        (isDone) => this.#post({ kind: 'replaced', isDone }),
        (error: Error) => {
          this.#swapError = error;
          this.#post({ kind: 'replaced', isDone: false });
        },
      );
    }
  }
}

function received({ name, message, code }: SentError): Error {
  if (name === CleaningAborted.name) return new CleaningAborted();
  return Object.assign(new Error(message), { name }, code === undefined ? {} : { code });
}
