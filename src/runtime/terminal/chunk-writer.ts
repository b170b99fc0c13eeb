/** The worker side of a BackgroundReader: reads the descriptor and fills the chunks for the main thread. */
import { readSync } from 'node:fs';
import { parentPort, workerData } from 'node:worker_threads';
import { awaitState, endAt, FREE, FULL, handOver, markAt, type SharedChunks, STOP_AT } from './shared-chunks.ts';

/** Messages from the thread. The errno of a failed read is posted as a negative number. */
export const END = 0;
export const CHUNK = 1;
export const CUT = 2;

/** Values that `read` returns instead of a byte count. */
export const NOTHING_YET = -1;
export const STOPPED = -2;

const SHORTEST_WAIT_MS = 0.05;
const LONGEST_WAIT_MS = 20;

export interface ThreadInput<Settings> extends SharedChunks {
  readonly settings: Settings;
}

export class ChunkWriter<Settings> {
  readonly settings: Settings;
  readonly #input: ThreadInput<Settings>;
  #next = 0;
  #isCut = false;
  #waitMs = SHORTEST_WAIT_MS;
  /**
   * The time spent waiting since the last chunk was submitted. Slowly arriving lines are not delayed until the chunk is
   * full.
   */
  #waitedMs = 0;

  constructor(input: ThreadInput<Settings>) {
    this.settings = input.settings;
    this.#input = input;
  }

  /** Whether reading stopped before the end of the input. */
  get isCut(): boolean {
    return this.#isCut;
  }

  /**
   * Reads into `target` at `at` and returns the number of bytes, or 0 at the end. NOTHING_YET means that no input
   * arrived for a while, so the caller should submit what it has. STOPPED means that nothing more will be read, so the
   * caller should submit everything that is complete.
   */
  read(target: Uint8Array, at: number): number {
    const { descriptor, control } = this.#input;
    // Pipes are read without blocking, because a blocked thread could not be stopped. A read may therefore find no
    // data.
    for (;;) {
      this.#isCut = Atomics.load(control, STOP_AT) !== 0;
      if (this.#isCut) return STOPPED;
      try {
        const bytes = readSync(descriptor, target, at, target.length - at, null);
        this.#waitMs = SHORTEST_WAIT_MS;
        return bytes;
      } catch (error) {
        if ((error as { code?: string }).code !== 'EAGAIN') throw error;
      }
      const startMs = performance.now();
      Atomics.wait(control, STOP_AT, 0, this.#waitMs);
      this.#waitedMs += performance.now() - startMs;
      this.#waitMs = Math.min(LONGEST_WAIT_MS, this.#waitMs * 2);
      if (this.#waitedMs >= LONGEST_WAIT_MS) return NOTHING_YET;
    }
  }

  /** Returns the next buffer to fill, once it is free. */
  chunk(): Uint8Array {
    const { chunks, control } = this.#input;
    awaitState(control, this.#next, FREE);
    return new Uint8Array(chunks[this.#next] as SharedArrayBuffer);
  }

  /** Submits the buffer that `chunk` returned, up to `end`. */
  submit(end: number, mark: number): void {
    const { chunks, control } = this.#input;
    control[endAt(this.#next)] = end;
    control[markAt(this.#next)] = mark;
    handOver(control, this.#next, FULL);
    parentPort?.postMessage(CHUNK);
    this.#next = (this.#next + 1) % chunks.length;
    this.#waitedMs = 0;
  }
}

/** The main function of a `-worker.ts` file. `run` reads and submits chunks until the input ends or it is stopped. */
export function writeChunks<Settings>(run: (writer: ChunkWriter<Settings>) => void): void {
  const writer = new ChunkWriter(workerData as ThreadInput<Settings>);
  try {
    run(writer);
    parentPort?.postMessage(writer.isCut ? CUT : END);
  } catch (error) {
    const { errno } = error as { errno?: number };
    if (errno === undefined) throw error;
    parentPort?.postMessage(errno);
  }
}
