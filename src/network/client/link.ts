/** One connection to a broker, as the client sees it. */
import type { Runtime } from '../../runtime/runtime.ts';
import type { TokenError } from '../../security/sasl/client-login.ts';
import { type Address, addressText } from '../address.ts';
import type { Api } from '../api.ts';
import type { ChannelSecurity } from './channel-security.ts';
import type { LinkTraffic } from './link-traffic.ts';

export interface VersionRange {
  readonly min: number;
  readonly max: number;
}

/** Who the metadata say is at an address. */
export interface NodeIdentity {
  readonly clusterId: string;
  readonly nodeId: number;
}

export interface LinkOptions {
  readonly runtime: Runtime;
  readonly security: ChannelSecurity;
  readonly address: Address;
  readonly clientId: string;
  readonly connectTimeoutMs: number;
  readonly requestTimeoutMs: number;
  /** Closed after so long without a request; below 0 never. */
  readonly idleMs: number;
  /** Set where the connection is of no use with any other node. Brokers before Kafka 4.4 do not tell. */
  readonly expected?: NodeIdentity | undefined;
  /** The connection before this one ended before the node had answered any request. */
  readonly hungUp?: boolean;
  /** Memory for an answer, where it is not to have its own. The same bytes may be given again once that answer is used up. */
  readonly allocate?: (bytes: number) => Buffer;
  /** Where the bytes of this connection are counted. */
  readonly traffic?: LinkTraffic;
  /** The connection has ended, for any reason; called once. */
  readonly onClosed?: (error: Error) => void;
  /** A request ended: answered, or failed with the error. */
  readonly onRequest?: (apiKey: number, durationMs: number, error: Error | null) => void;
}

export interface Link {
  readonly address: Address;
  readonly isOpen: boolean;
  /** False until something was answered besides the question for versions. */
  readonly hasAnswered?: boolean;
  /** The newest version of both sides, at most `limit`; undefined when the broker lacks the API. */
  version(api: Api<unknown, unknown>, limit?: number): number | undefined;
  /** The versions that the other side has of an API; undefined when it lacks it. */
  range?(apiKey: number): VersionRange | undefined;
  send<In, Out>(api: Api<In, Out>, version: number, value: In, timeoutMs: number): Promise<Out>;
  /** Like `send`, with a whole request frame made elsewhere: only its correlation id is set. */
  sendPrepared<In, Out>(api: Api<In, Out>, version: number, frame: Buffer, timeoutMs: number): Promise<Out>;
  /** For requests that are never answered (acks=0). Resolves when the bytes are on their way, for which they get some time. */
  sendPreparedUnanswered(frame: Buffer, timeoutMs: number): Promise<void>;
  close(): void;
}

export type OpenLink = (options: LinkOptions) => Promise<Link>;

interface LinkErrorOptions {
  readonly address?: Address;
  readonly cause?: unknown;
  readonly speaks?: string;
  readonly isRefused?: boolean;
  readonly isOtherNode?: boolean;
  readonly hint?: string;
  readonly theirWords?: string;
  readonly tokenRetry?: TokenError['retry'];
}

/** The connection failed, or ended before the answer came: whether the request was seen is unknown. */
export class LinkError extends Error {
  override readonly name = 'LinkError';
  /** The message without the broker's name. */
  readonly reason: string;
  /** What the other side speaks in place of Kafka's plain protocol: TLS, SASL, HTTP. Another attempt will not help. */
  readonly speaks: string | undefined;
  /** One side does not accept who the other one is. Another attempt will not help. */
  readonly isRefused: boolean;
  /** Another node has the address by now, perhaps of another cluster. */
  readonly isOtherNode: boolean;
  /** What to do about it. */
  readonly hint: string | undefined;
  /** The message that the broker has sent with its refusal. */
  readonly theirWords: string | undefined;
  /** Set if the source of OAuth tokens failed, and not the broker. `reason` then names that source. */
  readonly tokenRetry: TokenError['retry'] | undefined;

  constructor(reason: string, options: LinkErrorOptions = {}) {
    const where = options.address === undefined ? '' : `broker ${addressText(options.address)}: `;
    super(where + reason, options.cause === undefined ? undefined : { cause: options.cause });
    this.reason = reason;
    this.speaks = options.speaks;
    this.isRefused = options.isRefused ?? false;
    this.isOtherNode = options.isOtherNode ?? false;
    this.hint = options.hint;
    this.theirWords = options.theirWords;
    this.tokenRetry = options.tokenRetry;
  }

  /** Another attempt will not help. */
  get isFinal(): boolean {
    return this.isRefused || this.speaks !== undefined;
  }
}

/** Whether a connection failed because no OAuth token could be obtained. The broker must not be blamed for that. */
export function isTokenFailure(error: unknown): error is LinkError {
  return error instanceof LinkError && error.tokenRetry !== undefined;
}

/** Why a broker could not be reached, for people. */
export function reasonOf(error: unknown): string {
  if (error instanceof LinkError) return error.reason;
  const code = (error as NodeJS.ErrnoException | undefined)?.code;
  if (code === 'ECONNREFUSED') return 'connection refused';
  if (code === 'ECONNRESET') return 'connection reset';
  if (code === 'ENOTFOUND' || code === 'EAI_AGAIN') return 'unknown host';
  if (code === 'ETIMEDOUT') return 'no answer to the connection';
  return error instanceof Error ? error.message.replace(/\s*\n\s*/g, ' ') : String(error);
}
