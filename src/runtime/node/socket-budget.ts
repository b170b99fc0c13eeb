/**
 * Keeps the kernel's socket buffers within a share of the memory budget. The kernel grows each busy socket's buffers to megabytes,
 * fills them while the socket is paused or its peer does not read, and charges them to the container.
 *
 * Only the directions of sockets that move many bytes are charged, each with what its buffer may hold. A few get large buffers,
 * and many get small ones. Invariant: the charges exceed the share only by buffers of the smallest size.
 */
import type { Socket } from 'node:net';
import type { TimerHandle } from '../runtime.ts';
import { descriptorOf } from './kernel/sendfile.ts';
import { limitUnsentBytes, lockReceiveBuffer, setReceiveBuffer, socketMemory } from './kernel/socket-options.ts';
import { nodeTimers } from './node-timers.ts';
import { reclaimableBytes, resetOverflow } from './socket-overflow.ts';

export type Direction = 'receive' | 'send';

/** Can be passed to another thread, which then uses the same share. */
export interface SocketShare {
  readonly bytes: number;
  /** The limit of the whole process, which the buffers must not make it exceed. */
  readonly processBytes: number;
  /** The directions whose size no key has set. */
  readonly directions: readonly Direction[];
  /** The charged bytes, and the number of charged buffers. */
  readonly counters: Int32Array;
}

const CHARGED_BYTES = 0;
const CHARGED_BUFFERS = 1;
/** On loopback, where a packet has 64 KiB, a receive buffer below the kernel's initial size makes the connection stall. */
const MIN_BYTES: Readonly<Record<Direction, number>> = { receive: 128 * 1024, send: 32 * 1024 };
/**
 * `sendfile` can leave an incomplete packet unsent until more bytes follow. Unless the limit is twice that packet's size, the socket
 * accepts no more bytes, and stands still for 200 ms each time.
 */
const MIN_FILE_SEND_BYTES = 128 * 1024;
/** One buffer never gets more than this part of the share, so that the next busy socket finds room at once. */
const MAX_PART = 1 / 4;
const FIRST_CHECK_BYTES = 32 * 1024;
const CHECK_BYTES = 256 * 1024;
const IDLE_MS = 10_000;
/** A buffer can exceed its limit by one packet, or by one batch of packets. */
const PACKET_BYTES = 64 * 1024;
const OVERFLOW_CHECK_MS = 50;
/** The part of the process's limit that is left for what arrives until the next check. */
const RESERVE_PART = 1 / 16;

let share: SocketShare | null = null;
/** This thread's charged buffers. */
const charged = new Set<SocketBuffer>();
/** This thread's receive buffers that were paused without a charge. Closed ones stay until the next check for an overflow. */
const paused = new Set<SocketBuffer>();
/** The shares whose next check for an overflow is scheduled. A replaced share must not suppress the check of the new one. */
const awaitingCheck = new Set<SocketShare>();
let idleTimer: TimerHandle | null = null;

export function newSocketShare(
  bytes: number,
  directions: readonly Direction[],
  processBytes: number = Number.POSITIVE_INFINITY,
): SocketShare {
  const counters = new Int32Array(new SharedArrayBuffer(2 * Int32Array.BYTES_PER_ELEMENT));
  return { bytes, processBytes, directions, counters };
}

/** Applies to the connections that this thread creates from now on. */
export function useSocketShare(used: SocketShare | null): void {
  share = used;
}

export function socketShare(): SocketShare | null {
  return share;
}

/** Charges beyond the share are left out, because they come from many small buffers, most of which are empty. */
export function chargedSocketBytes(): number {
  return share === null ? 0 : Math.min(share.bytes, Atomics.load(share.counters, CHARGED_BYTES));
}

/** Returns null if this direction is left to the kernel. */
export function budgetedBuffer(socket: Socket, direction: Direction): SocketBuffer | null {
  return share?.directions.includes(direction) ? new SocketBuffer(socket, direction, share) : null;
}

/** One direction of a socket. */
export class SocketBuffer {
  readonly socket: Socket;
  /** When the buffer was last seen to move bytes. */
  movedMs = 0;
  readonly #direction: Direction;
  readonly #share: SocketShare;
  readonly #closed = (): void => this.#charge(0);
  #bytesUntilCheck = FIRST_CHECK_BYTES;
  #minBytes: number;
  #chargedBytes = 0;
  /** The size that the receive buffer would have without its limit, or 0 while the kernel chooses the size. */
  #deniedBytes = 0;
  /** What the peer may still send on the strength of the size before the buffer was shrunk. */
  #offeredBytes = 0;
  /** The limit on unsent bytes that was last given to the kernel. */
  #unsentLimitBytes = 0;
  #isIdle = false;

  constructor(socket: Socket, direction: Direction, ofProcess: SocketShare) {
    this.socket = socket;
    this.#direction = direction;
    this.#minBytes = MIN_BYTES[direction];
    this.#share = ofProcess;
  }

  /** Called after bytes have been read, and before bytes are written. */
  moved(bytes: number): void {
    this.#bytesUntilCheck -= bytes;
    if (this.#offeredBytes > 0) this.#offeredBytes -= bytes;
    if (this.#bytesUntilCheck > 0) return;
    this.#bytesUntilCheck = CHECK_BYTES;
    this.#isIdle = false;
    this.movedMs = performance.now();
    const { bytes: shareBytes, counters } = this.#share;
    const buffers = Atomics.load(counters, CHARGED_BUFFERS) + (this.#chargedBytes === 0 ? 1 : 0);
    const freeBytes = shareBytes - Atomics.load(counters, CHARGED_BYTES) + this.#chargedBytes;
    const allowedBytes = Math.min(shareBytes * MAX_PART, shareBytes / buffers, freeBytes);
    this.#charge(this.#limitTo(Math.floor(Math.max(this.#minBytes, allowedBytes))));
  }

  /** Like `moved`, for bytes that may come from files. */
  movedFiles(bytes: number): void {
    if (this.#minBytes < MIN_FILE_SEND_BYTES)
      this.#bytesUntilCheck = Math.min(this.#bytesUntilCheck, FIRST_CHECK_BYTES);
    this.#minBytes = MIN_FILE_SEND_BYTES;
    this.moved(bytes);
  }

  /** The kernel fills the buffer of a paused socket, however little has been read from it. */
  setPaused(isPaused: boolean): void {
    if (!isPaused) paused.delete(this);
    else if (this.#chargedBytes === 0 && Number.isFinite(this.#share.processBytes)) {
      this.movedMs = performance.now();
      paused.add(this);
      checkOverflowLater(this.#share);
    }
  }

  /**
   * Ends the charge if the buffer has moved little since the last call, unless it holds more than it should. A receive buffer keeps
   * its size until its next check: shrinking it would free nothing, and net.core.rmem_max may keep it from growing again.
   */
  releaseIfIdle(): void {
    const minBytes = this.#minBytes;
    if (this.#isIdle) {
      const isSend = this.#direction === 'send';
      const bytes = isSend ? this.#limitTo(minBytes) : (socketMemory(descriptorOf(this.socket))?.unreadBytes ?? 0);
      this.#charge(bytes > minBytes ? bytes : 0);
      this.#bytesUntilCheck = FIRST_CHECK_BYTES;
    }
    this.#isIdle = true;
  }

  /** Returns the most that the buffer holds from now on, or 0 if that is unknown. */
  #limitTo(allowedBytes: number): number {
    const descriptor = descriptorOf(this.socket);
    const memory = socketMemory(descriptor);
    if (memory === null) return 0;
    if (this.#direction === 'send') {
      if (allowedBytes !== this.#unsentLimitBytes) limitUnsentBytes(descriptor, allowedBytes);
      this.#unsentLimitBytes = allowedBytes;
      return Math.max(allowedBytes, memory.queuedBytes);
    }
    const sizeBytes = this.#limitReceiveBuffer(descriptor, memory.receiveBufferBytes, allowedBytes);
    return Math.max(Math.min(allowedBytes, 2 * sizeBytes), memory.unreadBytes);
  }

  /**
   * Returns the new size. The kernel about doubles the buffer in each step, so it may take another one only below half of the limit.
   * Its own growth is preferred, because a size that a program sets cannot exceed net.core.rmem_max, which is often 208 KiB.
   */
  #limitReceiveBuffer(descriptor: number, sizeBytes: number, allowedBytes: number): number {
    if (sizeBytes > allowedBytes / 2) {
      this.#deniedBytes = Math.max(this.#deniedBytes, 2 * sizeBytes);
      if (sizeBytes > allowedBytes) {
        setReceiveBuffer(descriptor, Math.floor(allowedBytes / 2));
        this.#offeredBytes = Math.max(this.#offeredBytes, sizeBytes);
      }
      // A locked buffer drops what the peer sends into an earlier window, and the peer may then wait for many seconds.
      lockReceiveBuffer(descriptor, this.#offeredBytes <= 0);
      return sizeBytes;
    }
    if (this.#deniedBytes === 0) return sizeBytes;
    // Recent kernels grow a buffer only beyond the highest rate that it has ever had, so they would not undo the restriction.
    const restoredBytes = Math.min(this.#deniedBytes, allowedBytes);
    this.#deniedBytes = 0;
    setReceiveBuffer(descriptor, Math.floor(restoredBytes / 2));
    lockReceiveBuffer(descriptor, false);
    return restoredBytes;
  }

  #charge(bytes: number): void {
    const { counters } = this.#share;
    Atomics.add(counters, CHARGED_BYTES, bytes - this.#chargedBytes);
    Atomics.add(counters, CHARGED_BUFFERS, Math.sign(bytes) - Math.sign(this.#chargedBytes));
    this.#chargedBytes = bytes;
    if (bytes === 0 && charged.delete(this)) this.socket.off('close', this.#closed);
    if (bytes > 0 && !charged.has(this)) {
      charged.add(this);
      this.socket.on('close', this.#closed);
    }
    releaseIdleLater();
    checkOverflowLater(this.#share);
  }
}

function releaseIdleLater(): void {
  if (idleTimer !== null || charged.size === 0) return;
  const release = (): void => {
    for (const buffer of charged) buffer.releaseIfIdle();
    idleTimer = null;
    releaseIdleLater();
  };
  idleTimer = nodeTimers.after(IDLE_MS, release, { unref: true });
}

function possibleBytes({ counters }: SocketShare): number {
  const chargedBytes = Atomics.load(counters, CHARGED_BYTES) + Atomics.load(counters, CHARGED_BUFFERS) * PACKET_BYTES;
  return chargedBytes + paused.size * (MIN_BYTES.receive + PACKET_BYTES);
}

/** While the buffers may exceed the share, resets the sockets that have stood still the longest if the process is short of memory. */
function checkOverflowLater(used: SocketShare): void {
  const { bytes, processBytes } = used;
  if (awaitingCheck.has(used) || !Number.isFinite(processBytes) || possibleBytes(used) <= bytes) return;
  const check = (): void => {
    for (const buffer of paused) if (buffer.socket.destroyed) paused.delete(buffer);
    const freeBytes = processBytes * (1 - RESERVE_PART) - process.memoryUsage.rss();
    const roomBytes = Math.max(bytes, freeBytes);
    if (possibleBytes(used) > roomBytes) {
      const stalestFirst = [...charged, ...paused].sort((a, b) => a.movedMs - b.movedMs);
      const unreadAllowanceBytes = Math.max(0, freeBytes + reclaimableBytes() - roomBytes);
      resetOverflow(new Set(stalestFirst.map(({ socket }) => socket)), roomBytes, unreadAllowanceBytes);
    }
    awaitingCheck.delete(used);
    checkOverflowLater(used);
  };
  awaitingCheck.add(used);
  nodeTimers.after(OVERFLOW_CHECK_MS, check, { unref: true });
}
