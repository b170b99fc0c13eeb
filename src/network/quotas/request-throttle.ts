/**
 * Holds the requests of a server against the quotas of their clients. An answer leaves at once and says for how long the
 * client has to wait; its connection is muted for that time whether the client heeds it or not (KIP-219). What nodes ask
 * of each other is exempt, as in Kafka.
 */
import { APIS, ApiKey } from '../../protocol/apis.ts';
import type { FetchRequest } from '../../protocol/messages/fetch.ts';
import type { Timers } from '../../runtime/runtime.ts';
import { CLOSE_CONNECTION, type HandlerResult, NO_RESPONSE } from '../server/handler.ts';
import type { ServerRequest } from '../server/server-request.ts';
import type { ClientQuotas } from './client-quotas.ts';

const OF_NODES: ReadonlySet<number> = new Set(
  APIS.filter(({ authorization }) => authorization.every((needed) => needed === 'ClusterAction Cluster'))
    .filter(({ authorization }) => authorization.length > 0)
    .map(({ key }) => key),
);

function isExempt({ apiKey, body }: ServerRequest): boolean {
  if (apiKey !== ApiKey.Fetch) return OF_NODES.has(apiKey);
  const { replicaId, replicaState } = body as FetchRequest;
  return replicaId >= 0 || replicaState.replicaId >= 0;
}

/** Where a request came from. */
export interface MutableOrigin {
  /** Reads and starts nothing until the returned function is called. */
  mute(): () => void;
  whenClosed(run: () => void): () => void;
}

/** What a request has cost so far. */
interface Work {
  readonly origin: MutableOrigin;
  busyMs: number;
  sinceMs: number;
}

export class RequestThrottle {
  readonly #quotas: ClientQuotas;
  readonly #timers: Timers;
  /** A quota that is set now has not seen the requests that have begun, and leaves them alone. */
  readonly #work = new WeakMap<ServerRequest, Work>();
  /** The time of all requests together, and the last of them. */
  #countedMs = 0;
  #last: ServerRequest | null = null;
  #isInTurn = false;

  constructor(quotas: ClientQuotas, timers: Timers) {
    this.#quotas = quotas;
    this.#timers = timers;
  }

  /** Whether any client has a quota. Otherwise nothing else here is called. */
  get isSet(): boolean {
    return this.#quotas.isSet;
  }

  /**
   * The loop serves a connection until the returned function is called. What it does beside the requests, cutting frames out of
   * the input and handing answers to the system, can take as long as they do, and the client's next answer tells it. `request` is
   * the one that is being answered, if any. Null within another turn.
   */
  beginTurn(request: ServerRequest | null = null): (() => void) | null {
    if (this.#isInTurn) return null;
    const startMs = this.#quotas.nowMs();
    const countedMs = this.#countedMs;
    this.#last = request;
    this.#isInTurn = true;
    return () => {
      this.#isInTurn = false;
      if (this.#last === null || isExempt(this.#last)) return;
      const otherMs = this.#quotas.nowMs() - startMs - (this.#countedMs - countedMs);
      if (otherMs > 0) this.#quotas.busy(this.#last, otherMs);
    };
  }

  begin(request: ServerRequest, origin: MutableOrigin): void {
    this.#work.set(request, { origin, busyMs: 0, sinceMs: this.#quotas.nowMs() });
  }

  /** The handler has returned; its answer may come later, for example when records are committed. */
  pause(request: ServerRequest): void {
    const work = this.#work.get(request);
    if (work === undefined) return;
    work.busyMs = this.#quotas.nowMs() - work.sinceMs;
    this.#countedMs += work.busyMs;
    this.#last = request;
  }

  /** What was done for several requests together is shared among them. */
  add(request: ServerRequest, busyMs: number): void {
    const work = this.#work.get(request);
    if (work !== undefined) work.busyMs += busyMs;
  }

  /** The answer with the time for which its client has to wait, and a mute connection for that time. */
  answer(request: ServerRequest, result: HandlerResult<unknown>): HandlerResult<unknown> {
    const work = this.#work.get(request);
    if (work === undefined || result === CLOSE_CONNECTION || isExempt(request)) return result;
    const busyMs = result === NO_RESPONSE ? 0 : this.#quotas.busy(request, work.busyMs);
    const bytesMs = request.apiKey === ApiKey.Produce ? this.#quotas.produced(request, request.frame.length) : 0;
    // The handler of a fetch, and the controller, may have found that their quotas are exceeded.
    const saidMs = result === NO_RESPONSE ? 0 : ((result as { throttleTimeMs?: number }).throttleTimeMs ?? 0);
    const throttleTimeMs = Math.max(busyMs, bytesMs, saidMs);
    work.sinceMs = this.#quotas.nowMs();
    if (throttleTimeMs === 0) return result;
    this.#mute(work.origin, throttleTimeMs);
    return result === NO_RESPONSE ? result : { ...(result as object), throttleTimeMs };
  }

  /** Reading the records of an answer takes time too, which the client's next answer tells. */
  sent(request: ServerRequest): void {
    const work = this.#work.get(request);
    if (work === undefined || isExempt(request)) return;
    const busyMs = this.#quotas.nowMs() - work.sinceMs;
    this.#countedMs += busyMs;
    this.#quotas.busy(request, busyMs);
  }

  #mute(origin: MutableOrigin, throttleTimeMs: number): void {
    const unmute = origin.mute();
    const end = (): void => {
      forget();
      unmute();
    };
    const timer = this.#timers.after(throttleTimeMs, end, { unref: true });
    const forget = origin.whenClosed(() => timer.cancel());
  }
}
