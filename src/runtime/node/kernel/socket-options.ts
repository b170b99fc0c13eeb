/** The options of a Linux socket that decide how much memory its buffers take. Without the C library, they do nothing. */
import { libc } from './libc.ts';

type Option = readonly [level: number, name: number];

const SOL_SOCKET = 1;
const IPPROTO_TCP = 6;
const SO_SNDBUF: Option = [SOL_SOCKET, 7];
const SO_RCVBUF: Option = [SOL_SOCKET, 8];
const SO_LINGER: Option = [SOL_SOCKET, 13];
const SO_MEMINFO: Option = [SOL_SOCKET, 55];
/** Since Linux 5.14. */
const SO_BUF_LOCK: Option = [SOL_SOCKET, 72];
const TCP_NOTSENT_LOWAT: Option = [IPPROTO_TCP, 25];
const RECEIVE_LOCK = 2;

export interface SocketMemory {
  /** The size of the receive buffer, which the kernel raises while the connection could be faster. */
  readonly receiveBufferBytes: number;
  readonly unreadBytes: number;
  /** The bytes that are not sent yet, or not acknowledged. */
  readonly queuedBytes: number;
}

const values = new Int32Array(9);
const length = new Int32Array(1);

/** Leaves the option's value in `values`. */
function get(descriptor: number, [level, name]: Option): boolean {
  const calls = libc();
  length[0] = values.byteLength;
  return typeof calls !== 'string' && calls.getsockopt(descriptor, level, name, values, length) === 0;
}

function set(descriptor: number, [level, name]: Option, ...fields: number[]): void {
  const calls = libc();
  values.set(fields);
  const bytes = fields.length * values.BYTES_PER_ELEMENT;
  if (typeof calls !== 'string') calls.setsockopt(descriptor, level, name, values, bytes);
}

/** Returns null if the socket is closed, or the system does not tell. */
export function socketMemory(descriptor: number): SocketMemory | null {
  if (!get(descriptor, SO_MEMINFO)) return null;
  const [unreadBytes = 0, receiveBufferBytes = 0, , , , queuedBytes = 0] = values;
  return { receiveBufferBytes, unreadBytes, queuedBytes };
}

/** The kernel doubles the size for its bookkeeping, and no longer adapts it. */
export function setReceiveBuffer(descriptor: number, bytes: number): void {
  set(descriptor, SO_RCVBUF, bytes);
}

export function setSendBuffer(descriptor: number, bytes: number): void {
  set(descriptor, SO_SNDBUF, bytes);
}

/** Keeps the receive buffer at its current size, or lets the kernel adapt it again. */
export function lockReceiveBuffer(descriptor: number, isLocked: boolean): void {
  if (!get(descriptor, SO_BUF_LOCK)) return;
  const locks = values[0] as number;
  const wanted = isLocked ? locks | RECEIVE_LOCK : locks & ~RECEIVE_LOCK;
  if (wanted !== locks) set(descriptor, SO_BUF_LOCK, wanted);
}

/** Limits the bytes that wait to be sent. Those in flight do not count, so a distant peer is not slowed down. */
export function limitUnsentBytes(descriptor: number, bytes: number): void {
  set(descriptor, TCP_NOTSENT_LOWAT, bytes);
}

/** Makes closing reset the connection. Otherwise the kernel keeps the unsent bytes for as long as the peer does not read. */
export function discardOnClose(descriptor: number): void {
  set(descriptor, SO_LINGER, 1, 0);
}
