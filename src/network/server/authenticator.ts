/**
 * Who a connection belongs to. A listener with an `Authenticator` asks it about each new connection, before any request
 * is handled: the transport may tell already (the certificate of a TLS client), else a `Login` takes the first frames.
 * Listeners without one serve everybody as User:ANONYMOUS.
 */
import type { KafkaError } from '../../protocol/kafka-error.ts';
import type { Connection } from '../../runtime/runtime.ts';
import type { Principal } from '../../security/principal.ts';

export interface Authenticator {
  open(connection: Connection, names: ConnectionNames): Principal | Login;
}

export interface ConnectionNames {
  readonly connectionId: string;
  readonly listenerName: string;
}

/** The log-in of one connection, and all later ones (KIP-368). */
export interface Login {
  /** Frames before the end of the first log-in may not be larger. */
  readonly maxReceiveBytes: number;
  /** True from the end of the first log-in on. One that takes too long ends its connection by itself. */
  readonly isComplete: boolean;
  /**
   * True for a frame of a log-in, and for what comes behind the end of a session; false for a request that the listener's
   * handlers answer. It may be asked about the same frame again.
   */
  claims(frame: Buffer): boolean;
  /** Takes a frame that it has claimed, once all frames before it are answered. */
  receive(frame: Buffer): Promise<LoginStep>;
  /** The connection has ended. */
  close(): void;
}

export interface LoginStep {
  /** A whole frame with its size; null sends nothing. */
  readonly answer: Buffer | null;
  /** The frame was a request of another kind, which gets this error as its own answer. */
  readonly outOfTurn?: KafkaError;
  /** The log-in is complete: whose the connection is from now on. */
  readonly principal?: Principal;
  /** The log-in has failed: the connection ends behind the answer. */
  readonly hasFailed?: boolean;
}
