/**
 * Reads standard input as bytes. A file is read synchronously, which is fastest. A pipe is read through a separate
 * non-blocking descriptor, so that batches are still sent while no input arrives. Systems other than Linux use Node's
 * stream instead.
 */
import { closeSync, constants, fstatSync, openSync, readSync } from 'node:fs';
import type { ReadStream } from 'node:tty';
import { KtsError } from '../base/kts-error.ts';
import type { Runtime } from '../runtime/runtime.ts';
import type { Output } from './output.ts';

export interface Input {
  readonly isTerminal: boolean;
  /** Reads into `target` from index `at`. Returns the number of bytes read, which is 0 at the end of the input. */
  read(target: Buffer, at: number): number | Promise<number>;
  /** The size of the input, if it is a file. */
  readonly bytes?: number;
  /** The file descriptor, for callers that read enough data to benefit from a thread. */
  readonly descriptor?: number;
  /** Transfers reading from the descriptor to `reader`, which is then stopped together with the input. */
  handOver?(reader: Stoppable): void;
  /** Stops waiting for more input; the next read returns 0. */
  stop(): void;
  /** Whether the input was stopped before its end, in which case the last line may be incomplete. */
  readonly isStopped?: boolean;
  /** Whether the input prints its own prompt. */
  readonly hasPrompt?: boolean;
  /** Makes a terminal deliver each key without echoing it, or returns it to delivering lines. */
  setRawMode?(isRaw: boolean): void;
}

/** Unless a Linux terminal is in raw mode, it silently drops the rest of a line after this many bytes. */
export const CUT_LINE_BYTES = 4095;

export function cutLineError(): KtsError {
  return new KtsError(`a line has reached the terminal's limit of ${CUT_LINE_BYTES} bytes, and was probably cut`, {
    hint: 'pass long lines through a file or a pipe, or paste them after the prompt of kts console-producer appears',
  });
}

interface Stoppable {
  stop(): void;
}

const SHORTEST_WAIT_MS = 1;
const HOT_MS = 1;
const LONGEST_WAIT_MS = 20;

class FileInput implements Input {
  readonly isTerminal = false;
  readonly descriptor = 0;
  readonly bytes: number;
  isStopped = false;
  #reader: Stoppable | undefined;

  constructor(bytes: number) {
    this.bytes = bytes;
  }

  read(target: Buffer, at: number): number {
    return this.isStopped ? 0 : readSync(0, target, at, target.length - at, null);
  }

  handOver(reader: Stoppable): void {
    this.#reader = reader;
  }

  stop(): void {
    this.isStopped = true;
    this.#reader?.stop();
  }
}

class PipeInput implements Input {
  readonly isTerminal = false;
  readonly descriptor: number;
  isStopped = false;
  readonly #runtime: Runtime;
  #reader: Stoppable | undefined;

  constructor(descriptor: number, runtime: Runtime) {
    this.descriptor = descriptor;
    this.#runtime = runtime;
  }

  read(target: Buffer, at: number): number | Promise<number> {
    const bytes = this.#try(target, at);
    return bytes >= 0 ? bytes : this.#wait(target, at);
  }

  /** Returns -1 if no input is available yet. */
  #try(target: Buffer, at: number): number {
    if (this.isStopped) return 0;
    try {
      return readSync(this.descriptor, target, at, target.length - at, null);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'EAGAIN') return -1;
      throw error;
    }
  }

  async #wait(target: Buffer, at: number): Promise<number> {
    const { clock, timers } = this.#runtime;
    // A pipe holds 64 KiB, which a busy writer refills within microseconds. Poll briefly, because a timer would be
    // slower.
    const hotUntilMs = clock.monotonicMs() + HOT_MS;
    let ms = SHORTEST_WAIT_MS;
    for (;;) {
      const isHot = clock.monotonicMs() < hotUntilMs;
      await new Promise<void>((resolve) => {
        if (isHot) timers.soon(resolve);
        else timers.after(ms, resolve);
      });
      const bytes = this.#try(target, at);
      if (bytes >= 0) return bytes;
      if (!isHot) ms = Math.min(LONGEST_WAIT_MS, ms * 2);
    }
  }

  handOver(reader: Stoppable): void {
    this.#reader = reader;
  }

  stop(): void {
    if (this.isStopped) return;
    this.isStopped = true;
    if (this.#reader === undefined) closeSync(this.descriptor);
    else this.#reader.stop();
  }
}

class StreamInput implements Input {
  readonly isTerminal: boolean;
  isStopped = false;
  readonly #stream: ReadStream;
  readonly #chunks: Buffer[] = [];
  readonly #onCutLine: (error: KtsError) => void;
  #ended = false;
  #wake: (() => void) | undefined;

  constructor(stream: ReadStream, onCutLine: (error: KtsError) => void) {
    this.#onCutLine = onCutLine;
    this.#stream = stream;
    this.isTerminal = stream.isTTY === true;
    stream.on('data', (chunk: Buffer) => {
      this.#chunks.push(chunk);
      stream.pause();
      this.#wake?.();
    });
    const end = () => {
      this.#ended = true;
      this.#wake?.();
    };
    stream.on('end', end);
    stream.on('error', end);
  }

  read(target: Buffer, at: number): number | Promise<number> {
    const chunk = this.#chunks[0];
    if (chunk === undefined) return this.#ended ? 0 : this.#wait(target, at);
    if (this.isTerminal && !this.#stream.isRaw && chunk.indexOf('\n') === CUT_LINE_BYTES)
      this.#onCutLine(cutLineError());
    const bytes = chunk.copy(target, at);
    if (bytes === chunk.length) this.#chunks.shift();
    else this.#chunks[0] = chunk.subarray(bytes);
    return bytes;
  }

  async #wait(target: Buffer, at: number): Promise<number> {
    this.#stream.resume();
    await new Promise<void>((resolve) => {
      this.#wake = resolve;
    });
    this.#wake = undefined;
    return this.read(target, at);
  }

  setRawMode(isRaw: boolean): void {
    this.#stream.setRawMode(isRaw);
  }

  stop(): void {
    // An input that has already ended is complete.
    this.isStopped ||= !this.#ended;
    this.#ended = true;
    this.#chunks.length = 0;
    this.#stream.pause();
    this.#wake?.();
  }
}

interface InputContext {
  readonly runtime: Runtime;
  readonly mode: 'default' | 'strict';
  readonly output: Pick<Output, 'err'>;
}

/** `stream` is called only when it is needed. */
export function openInput(context: InputContext, stream: () => ReadStream): Input {
  const stat = fstatSync(0);
  if (stat.isFile()) return new FileInput(stat.size);
  if (stat.isFIFO()) {
    try {
      const descriptor = openSync('/proc/self/fd/0', constants.O_RDONLY | constants.O_NONBLOCK);
      return new PipeInput(descriptor, context.runtime);
    } catch {
      // There is no /proc, so fall back to the stream.
    }
  }
  return streamInput(context, stream());
}

export function streamInput({ mode, output }: InputContext, stream: ReadStream): Input {
  return new StreamInput(stream, (error) => {
    if (mode === 'default') throw error;
    // Kafka's tools use the cut line.
    output.err(`WARN ${error.message}; ${error.hint}\n`);
  });
}
