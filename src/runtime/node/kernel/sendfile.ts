/** The system calls that send a file's pages to a socket, and the self-test that must pass before they are used. */
import fs from 'node:fs';
import type { Server, Socket } from 'node:net';
import { type Libc, libc } from './libc.ts';

const AF_UNIX = 1;
const SOCK_STREAM_NONBLOCK_CLOEXEC = 0x80801;
const MSG_DONTWAIT_NOSIGNAL_MORE = 0xc040;
/** EPERM, EINVAL, ENOSYS and EOPNOTSUPP: the file system or a sandbox does not allow the call. */
const REJECTIONS: readonly number[] = [1, 22, 38, 95];

const offset = new BigInt64Array(1);
/** Undefined until the self-test has run. */
let obstacle: string | null | undefined;

/** Returns why files cannot be sent, or null if they can. `socket` is a connected socket for the self-test. */
export function sendfileObstacle(socket: Socket): string | null {
  if (obstacle !== undefined) return obstacle;
  const calls = libc();
  if (typeof calls === 'string') obstacle = calls;
  else if (!sendsCorrectly(calls)) obstacle = 'sendfile has failed its self-test';
  else {
    const port = peerPort(calls, descriptorOf(socket));
    // A socket whose peer has left proves nothing, so the next one is tested instead. Nothing reaches this one anyway.
    if (port === NOT_CONNECTED || socket.destroyed) return null;
    obstacle = port === socket.remotePort ? null : "this version of Node.js does not expose a socket's descriptor";
  }
  return obstacle;
}

/** The descriptor is valid only until the caller returns to the event loop. -1 if the socket is closed. */
export function descriptorOf(socket: Server | Socket): number {
  const fd = (socket as { _handle?: { fd?: unknown } | null })._handle?.fd;
  return typeof fd === 'number' ? fd : -1;
}

/** Whether the self-test has passed, and no file system has rejected the call since. */
export function isSendfileUsable(): boolean {
  return obstacle === null;
}

/** Returns the number of bytes sent. An ordinary read and write of the next bytes reports why it is short. */
export function sendfile(socket: number, file: number, position: number, length: number): number {
  const calls = libc() as Libc;
  offset[0] = BigInt(position);
  const sent = Number(calls.sendfile(socket, file, offset, BigInt(length)));
  if (sent < 0 && REJECTIONS.includes(calls.errno())) obstacle = 'a file system has rejected sendfile';
  return Math.max(sent, 0);
}

/** Sends bytes that may share a packet with the file that follows. Returns the number of bytes sent. */
export function sendBeforeFile(socket: number, bytes: Uint8Array): number {
  return Math.max(0, Number((libc() as Libc).send(socket, bytes, BigInt(bytes.length), MSG_DONTWAIT_NOSIGNAL_MORE)));
}

/** Sends a header and a part of Node's own executable through a pair of sockets, and compares what arrives. */
function sendsCorrectly(calls: Libc): boolean {
  const pair = Int32Array.of(-1, -1);
  let file: number | null = null;
  try {
    if (calls.socketpair(AF_UNIX, SOCK_STREAM_NONBLOCK_CLOEXEC, 0, pair) !== 0) return false;
    const [from, to] = pair as unknown as [number, number];
    file = fs.openSync(process.execPath, 'r');
    const expected = Buffer.alloc(1024, 'header');
    const received = Buffer.alloc(2048);
    fs.readSync(file, expected, 24, 1000, 100);
    if (sendBeforeFile(from, expected.subarray(0, 24)) + sendfile(from, file, 100, 1000) !== 1024) return false;
    return received.subarray(0, fs.readSync(to, received)).equals(expected);
  } catch {
    return false;
  } finally {
    if (file !== null) fs.closeSync(file);
    for (const descriptor of pair) if (descriptor >= 0) calls.close(descriptor);
  }
}

const NOT_CONNECTED = -1;
const ENOTCONN = 107;

function peerPort(calls: Libc, descriptor: number): number | null {
  const address = Buffer.alloc(128);
  if (calls.getpeername(descriptor, address, Int32Array.of(address.length)) === 0) return address.readUInt16BE(2);
  return calls.errno() === ENOTCONN ? NOT_CONNECTED : null;
}
