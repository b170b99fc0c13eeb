/**
 * The messages between the event loop and a network thread. They are tuples, because those are copied between threads
 * several times faster than objects.
 */
import type { Socket } from 'node:net';
import type { ServerTls } from '../../runtime.ts';
import type { SocketShare } from '../socket-budget.ts';
import type { Payload } from './byte-ring.ts';

/** A connection may always have this much read ahead of its owner. The owner reports its progress at half of it. */
export const MIN_READ_AHEAD_BYTES = 64 * 1024;

export interface ThreadData {
  readonly commandMemory: SharedArrayBuffer;
  readonly reportMemory: SharedArrayBuffer;
  /** See truncation-count.ts. */
  readonly truncations: Int32Array;
  readonly socketShare: SocketShare | null;
}

/** The event loop has checked that a range is cached up to `to`, and that none of the first `truncations` changed it. */
export type Clearance = readonly [to: number, truncations: number];

/** The descriptor stays open until the thread has reported the write or the connection's end, or has exited. */
export interface SharedRange {
  readonly path: string;
  readonly descriptor: number;
  readonly position: number;
  readonly size: number;
  readonly mustCopy: boolean | undefined;
  readonly clearance: Clearance;
}

/** From the event loop to the thread. `id` names a connection. */
export type Command =
  | readonly [kind: 'certificates', listener: number, tls: ServerTls]
  /** `listener` is null for a plaintext connection. */
  | readonly [kind: 'adopt', id: number, socket: Socket, listener: number | null]
  /** `write` is null if no report is wanted. */
  | readonly [kind: 'write', id: number, write: number | null, bytes: Payload]
  | readonly [kind: 'send', id: number, write: number, parts: readonly (Payload | SharedRange)[]]
  | readonly [kind: 'cleared', id: number, clearance: Clearance]
  | readonly [kind: 'consumed', id: number, bytes: number]
  | readonly [kind: 'end' | 'destroy', id: number];

export type Failure = readonly [message: string, code: string | undefined];

/** From the thread to the event loop. */
export type ConnectionReport =
  | readonly [kind: 'secured', id: number, peerCertificate: Uint8Array | undefined]
  | readonly [kind: 'rejected', id: number, failure: Failure]
  | readonly [kind: 'data', id: number, bytes: Payload]
  | readonly [kind: 'written', id: number, write: number, failure: Failure | null]
  /** Asks for a clearance of a part of a write, from `position` on. */
  | readonly [kind: 'clear', id: number, write: number, part: number, position: number]
  | readonly [kind: 'peer-end', id: number]
  | readonly [kind: 'closed', id: number, failure: Failure | null];

export type Report = ConnectionReport | readonly [kind: 'ready'] | readonly [kind: 'sendfile', obstacle: string | null];

export function failureOf(error: unknown): Failure | null {
  if (error === undefined) return null;
  const { message, code } = error as NodeJS.ErrnoException;
  return [message, code];
}

export function errorOf(failure: Failure | null): Error | undefined {
  return failure === null ? undefined : Object.assign(new Error(failure[0]), { code: failure[1] });
}
