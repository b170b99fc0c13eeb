/**
 * Passes a connection's writes to its network thread, and keeps what they have borrowed.
 *
 * Invariant: a range retains its file until the thread has reported the write or the connection's end, or has exited. So
 * the thread never uses a descriptor that has been closed and given to another file.
 */
import { microtask } from '../../../base/microtask.ts';
import { releaseRanges } from '../../file-ranges.ts';
import type { FileRange } from '../../runtime.ts';
import { truncationCount } from '../truncation-count.ts';
import type { Payload } from './byte-ring.ts';
import type { Mailbox } from './mailbox.ts';
import type { Clearance, Command, Report, SharedRange } from './messages.ts';

/** Reporting every small write would wake the event loop twice per request. */
const UNREPORTED_BYTES = 32 * 1024;
/** See `Connection.onDrain`. */
const DRAIN_BYTES = 64 * 1024;
/** The most that one clearance covers. It must not be less than what `FileSender` asks for at once. */
const CLEARANCE_BYTES = 4 * 1024 * 1024;

type Part = Uint8Array | FileRange;
type Written = (error?: unknown) => void;

interface PendingWrite {
  /** Includes the earlier writes that asked for no report. */
  readonly bytes: number;
  readonly parts: readonly Part[];
  readonly written: Written | undefined;
  /** Why one of its ranges must not be sent. */
  failure?: unknown;
}

export interface OutputOwner {
  readonly id: number;
  readonly mailbox: Mailbox<Command, Report>;
  readonly drained: () => void;
  readonly destroy: () => void;
}

export class ThreadOutput {
  /** May include up to `UNREPORTED_BYTES` that the kernel has already taken. */
  bufferedBytes = 0;
  readonly #owner: OutputOwner;
  readonly #pending = new Map<number, PendingWrite>();
  #nextWrite = 0;
  #unreportedBytes = 0;
  #needsDrain = false;
  #isStopped = false;

  constructor(owner: OutputOwner) {
    this.#owner = owner;
  }

  get isStopped(): boolean {
    return this.#isStopped;
  }

  write(bytes: Uint8Array, written: (() => void) | undefined): void {
    if (this.#isStopped) {
      if (written !== undefined) microtask(written);
      return;
    }
    this.#count(bytes.length);
    const isReported = written !== undefined || this.bufferedBytes > UNREPORTED_BYTES;
    const write = isReported ? this.#await([], written) : null;
    this.#owner.mailbox.post(['write', this.#owner.id, write, this.#payloadOf(bytes)]);
  }

  /** See `FileSending.write`. */
  writeParts(parts: readonly Part[], written: Written): void {
    let shared: (Payload | SharedRange)[] | null = null;
    let failure: unknown;
    try {
      if (!this.#isStopped) shared = parts.map((part) => this.#share(part));
    } catch (error) {
      failure = error;
      this.#owner.destroy();
    }
    if (shared === null) {
      releaseRanges(parts);
      microtask(() => written(failure));
      return;
    }
    for (const part of parts) this.#count(part instanceof Uint8Array ? part.length : part.size);
    this.#owner.mailbox.post(['send', this.#owner.id, this.#await(parts, written), shared]);
  }

  /** Called when the thread reports a write. */
  written(write: number, error: unknown): void {
    const pending = this.#pending.get(write);
    if (pending === undefined) return;
    this.#pending.delete(write);
    this.bufferedBytes -= pending.bytes;
    releaseRanges(pending.parts);
    pending.written?.(pending.failure ?? error);
    if (!this.#needsDrain || this.#pending.size > 0) return;
    this.#needsDrain = false;
    this.#owner.drained();
  }

  /** Called when the thread asks whether it may continue to send a range. */
  async clear(write: number, part: number, position: number): Promise<void> {
    const pending = this.#pending.get(write);
    if (pending === undefined) return;
    const range = pending.parts[part] as FileRange;
    const to = clearanceEnd(range, position);
    await range.load(position, to - position);
    try {
      this.#owner.mailbox.post(['cleared', this.#owner.id, clearanceOf(range, to)]);
    } catch (error) {
      pending.failure = error;
      this.#owner.destroy();
    }
  }

  /** Later writes are discarded. */
  stop(): void {
    this.#isStopped = true;
  }

  /** Called once the thread can no longer use the connection's ranges. */
  close(): void {
    this.stop();
    for (const write of [...this.#pending.keys()]) this.written(write, undefined);
    this.bufferedBytes = 0;
  }

  #count(bytes: number): void {
    this.bufferedBytes += bytes;
    this.#unreportedBytes += bytes;
    this.#needsDrain ||= this.bufferedBytes > DRAIN_BYTES;
  }

  #await(parts: readonly Part[], written: Written | undefined): number {
    this.#pending.set(this.#nextWrite, { bytes: this.#unreportedBytes, parts, written });
    this.#unreportedBytes = 0;
    return this.#nextWrite++;
  }

  /** The event loop never waits for the thread. A view is copied first, because a message would copy all of its buffer. */
  #payloadOf(bytes: Uint8Array): Payload {
    return this.#owner.mailbox.outgoing.put(bytes) ?? new Uint8Array(bytes);
  }

  #share(part: Part): Payload | SharedRange {
    if (part instanceof Uint8Array) return this.#payloadOf(part);
    const { handle, position, size, mustCopy } = part;
    const to = clearanceEnd(part, position);
    const clearance = clearanceOf(part, part.load(position, to - position) === null ? to : position);
    return { path: handle.path, descriptor: handle.descriptor ?? -1, position, size, mustCopy, clearance };
  }
}

function clearanceEnd(range: FileRange, position: number): number {
  return Math.min(range.position + range.size, position + CLEARANCE_BYTES);
}

/** Throws if the range's file has been truncated. */
function clearanceOf(range: FileRange, to: number): Clearance {
  range.check();
  return [to, Atomics.load(truncationCount(), 0)];
}
