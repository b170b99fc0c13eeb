/**
 * The interface of request handlers: one row per API and kind of listener. Routing and error answers derive from it;
 * its key, versions and ordering come from the API's row in protocol/apis.ts. Handlers know neither sockets nor frames.
 */
import { type Api, advertisedVersions, apiOf } from '../../protocol/apis.ts';
import type { Decoded, Encodable, Message } from '../../protocol/schema.ts';
import type { Principal } from '../../security/principal.ts';
import { ApiTable } from './api-table.ts';

export interface RequestContext {
  readonly apiKey: number;
  readonly apiVersion: number;
  readonly correlationId: number;
  readonly clientId: string | null;
  /** Unique within the process, in Kafka's form `localHost:localPort-remoteHost:remotePort-index`. */
  readonly connectionId: string;
  readonly listenerName: string;
  readonly clientAddress: string;
  readonly principal: Principal;
  /** From ApiVersions version 3 on, else `unknown`. */
  readonly clientSoftwareName: string;
  readonly clientSoftwareVersion: string;
  /** The whole request without its size bytes, for forwarding in an Envelope. Valid until the answer is given. */
  readonly frame: Buffer;
  /** Registers a function that runs when the connection closes before the answer. The returned function removes it. */
  onConnectionClosed(run: () => void): () => void;
  /**
   * For a pipelined request that has to wait before it takes effect: no later request of its connection starts until the
   * returned function is called. Absent where requests do not come over a connection.
   */
  holdConnection?(): () => void;
}

/**
 * NO_RESPONSE sends nothing (acks=0). CLOSE_CONNECTION closes the connection instead (a failed Produce with acks=0).
 */
export const NO_RESPONSE: unique symbol = Symbol('no response');
export const CLOSE_CONNECTION: unique symbol = Symbol('close connection');

export type HandlerResult<Res> = Res | typeof NO_RESPONSE | typeof CLOSE_CONNECTION;

/** An answer that is there before the turn of the event loop is over: what a promise would do, at a fraction of its costs. */
export class LaterAnswer<Res> {
  readonly compute: () => HandlerResult<Res> | Promise<HandlerResult<Res>>;
  #run: ((busyMs: number) => void) | null = null;

  constructor(compute: () => HandlerResult<Res> | Promise<HandlerResult<Res>>) {
    this.compute = compute;
  }

  /** Called once it can be computed, with its share of the time that this has taken. */
  due(busyMs = 0): void {
    this.#run?.(busyMs);
  }

  /**
   * Whoever gets the answer says here what is to be done once it is due. V8 makes a function that is assigned to a property right
   * where it is written in its old memory, where it would keep all that it uses until the next full garbage collection.
   */
  whenDue(run: (busyMs: number) => void): void {
    this.#run = run;
  }

  /** For those who can only wait for promises. */
  promise(): Promise<HandlerResult<Res>> {
    return new Promise<number>((resolve) => this.whenDue(resolve)).then(this.compute);
  }
}

export type Handle<Req, Res> = (
  request: Req,
  context: RequestContext,
) => HandlerResult<Res> | Promise<HandlerResult<Res>> | LaterAnswer<Res>;

export interface ApiRow<Req extends Message = Message, Res extends Message = Message> {
  readonly apiKey: number;
  readonly name: string;
  readonly request: Req;
  readonly response: Res;
  /** The versions that ApiVersions advertises and the dispatcher accepts. */
  readonly minVersion: number;
  readonly maxVersion: number;
  /**
   * A `pipelined` request (Produce) may start before earlier pipelined requests of its connection are answered; all
   * others wait for every request before them. Answers always leave in order of arrival. The frame of a pipelined
   * request is reused once its answer is given, so that decoded views into it must be copied if they are to last.
   */
  readonly ordering: 'serial' | 'pipelined';
  readonly handle: Handle<Decoded<Req>, Encodable<Res>>;
  /** The name in the metrics, where it depends on the request; by default `name`. */
  readonly measuredAs?: (request: Decoded<Req>) => string;
  /** The answer when `handle` has thrown an error: it has `code` in every part that has an error code. */
  readonly errorResponse: (
    request: Decoded<Req>,
    code: number,
    message: string | null,
    context: RequestContext,
  ) => HandlerResult<Encodable<Res>>;
}

type ApiHandler<Req extends Message, Res extends Message> = Pick<
  ApiRow<Req, Res>,
  'request' | 'response' | 'handle' | 'errorResponse' | 'measuredAs'
>;

/** Checks the handler's types against its schemas and then erases them, so that all rows fit one table. */
export function apiRow<Req extends Message, Res extends Message>(handler: ApiHandler<Req, Res>): ApiRow {
  const api = apiOf(handler.request.apiKey) as Api;
  const { min, max } = advertisedVersions(api);
  const { key, name, ordering = 'serial' } = api;
  const row: ApiRow<Req, Res> = { apiKey: key, name, minVersion: min, maxVersion: max, ordering, ...handler };
  return row as unknown as ApiRow;
}

export function handlerTable(rows: readonly ApiRow[]): ApiTable {
  return new ApiTable(rows);
}
