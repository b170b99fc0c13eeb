/**
 * Collects records in large pieces for stdout. Large outputs are written by a separate thread, so that the next piece
 * is filled while the reader of a pipe takes the last one.
 */
import { BackgroundWriter } from '../../runtime/terminal/background-writer.ts';
import type { Output } from '../output.ts';

const PIECE_BYTES = 1 << 18;
/** The number of full pieces after which a thread is worth its start. */
const FULL_PIECES = 8;

export class BulkOutput {
  readonly #output: Output;
  /** Set once the thread runs. */
  #background: BackgroundWriter | undefined;
  #starting: BackgroundWriter | undefined;
  #buffer: Buffer = Buffer.allocUnsafeSlow(PIECE_BYTES);
  #used = 0;
  /** The number of pieces handed over, including those that the thread has not written yet. */
  #pieces = 0;
  #fullPieces = 0;
  /** The number of pieces that were written before the thread was started. */
  #written = 0;

  constructor(output: Output) {
    this.#output = output;
  }

  /** Adds a copy of the bytes. */
  bytes(source: Uint8Array, start: number, length: number): void {
    let from = start;
    for (let left = length; left > 0; ) {
      if (this.#used === PIECE_BYTES) this.#turn();
      const some = Math.min(left, PIECE_BYTES - this.#used);
      this.#copy(source, from, some);
      from += some;
      left -= some;
    }
  }

  #copy(source: Uint8Array, start: number, length: number): void {
    const target = this.#buffer;
    const at = this.#used;
    if (length > 24) target.set(source.subarray(start, start + length), at);
    else for (let i = 0; i < length; i++) target[at + i] = source[start + i] as number;
    this.#used = at + length;
  }

  /** Adds a value and the byte that ends its line. */
  line(source: Buffer, start: number, length: number, ending: number): void {
    if (this.#used + length + 1 > PIECE_BYTES) {
      this.bytes(source, start, length);
      this.byte(ending);
      return;
    }
    const target = this.#buffer;
    let at = this.#used;
    if (length > 24) source.copy(target, at, start, start + length);
    else for (let i = 0; i < length; i++) target[at + i] = source[start + i] as number;
    at += length;
    target[at] = ending;
    this.#used = at + 1;
  }

  byte(value: number): void {
    if (this.#used === PIECE_BYTES) this.#turn();
    this.#buffer[this.#used++] = value;
  }

  /** Hands over everything so far. */
  submit(): void {
    if (this.#used > 0) this.#turn();
  }

  /** Writes everything so far. */
  flush(): void {
    this.submit();
    this.#background?.drain();
  }

  /** A ticket for all bytes so far, with which their writing can be checked. */
  get ticket(): number {
    return this.#used > 0 ? this.#pieces + 1 : this.#pieces;
  }

  isWritten(ticket: number): boolean {
    return ticket <= this.#written + (this.#background?.written ?? 0);
  }

  #turn(): void {
    const end = this.#used;
    this.#used = 0;
    this.#pieces++;
    if (this.#background !== undefined) {
      this.#background.give(end);
      this.#buffer = this.#background.piece();
      return;
    }
    this.#output.bytes(this.#buffer, 0, end);
    this.#written = this.#pieces;
    if (end === PIECE_BYTES && ++this.#fullPieces === FULL_PIECES) this.#starting = inBackground(this.#output);
    if (this.#starting?.isReady !== true) return;
    this.#background = this.#starting;
    this.#buffer = this.#background.piece();
  }
}

function inBackground({ descriptor, outIsTerminal }: Output): BackgroundWriter | undefined {
  if (descriptor === undefined || outIsTerminal) return undefined;
  try {
    return new BackgroundWriter(descriptor, PIECE_BYTES);
  } catch {
    // The thread cannot be started, because of a limit of tasks or Node's permissions.
    return undefined;
  }
}
