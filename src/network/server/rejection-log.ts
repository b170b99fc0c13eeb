/**
 * The requests and connections that a server has recently rejected or throttled, as evidence for a diagnosis. Successful
 * requests never get here. The number of series and the length of their strings are bounded.
 */

import { excerpt } from '../../base/excerpt.ts';
import { BoundedMap } from '../../base/maps.ts';
import type { Rejection } from '../../config/status-keys.ts';
import type { Clock } from '../../runtime/runtime.ts';
import type { RequestContext } from './handler.ts';
import { LOOKUP_APIS, type ResponseError, responseErrors } from './response-errors.ts';

export const MAX_SERIES = 256;
/** A series ends after this pause. An application that crashes on an error may take minutes to restart. */
const PAUSE_MS = 330_000;
const TRANSIENT_PAUSE_MS = 15_000;
const MAX_NAME_LENGTH = 255;
/** The default client ids of the admin tools and the dashboard. */
const TOOL = /^(?:adminclient-\d+|kts-(?:ui|top|cluster|mcp)|completion)$/;

type Subject = ResponseError & Pick<Rejection, 'api' | 'listener' | 'clientId' | 'principal'>;
type Client = Pick<Rejection, 'clientId' | 'principal' | 'address' | 'detail'> & { readonly connectionId?: string };
type Requester = Pick<RequestContext, 'clientId' | 'principal' | 'clientAddress' | 'connectionId'>;

interface Series {
  readonly subject: Subject;
  readonly firstMs: number;
  client: Client;
  count: number;
  seconds: number;
  lastMs: number;
  throttleMs: number;
}

function clientOf({ clientId, principal, clientAddress: address, connectionId }: Requester): Client {
  const name = excerpt(`${principal.type}:${principal.name}`, MAX_NAME_LENGTH);
  return { clientId: excerpt(clientId ?? '', MAX_NAME_LENGTH), principal: name, address, connectionId };
}

function hasEnded({ subject, lastMs }: Series, nowMs: number): boolean {
  return nowMs - lastMs > (subject.isTransient ? TRANSIENT_PAUSE_MS : PAUSE_MS);
}

export class RejectionLog {
  /** The failed SASL authentications and TLS handshakes since the start, by listener. */
  readonly failedAuthentications = new Map<string, number>();
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  /** The least recently extended series comes first. */
  readonly #lasting = new BoundedMap<string, Series>(MAX_SERIES);
  /** These have their own limit, because one election can start a series for every topic. */
  readonly #transient = new BoundedMap<string, Series>(MAX_SERIES);

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock;
  }

  /** Records a response that has an error code. */
  responded(api: string, requester: Requester, request: unknown, response: unknown): void {
    const isProbe = api === 'Fetch' && (request as { maxWaitMs: number }).maxWaitMs === 0;
    if (isProbe || (LOOKUP_APIS.has(api) && TOOL.test(requester.clientId ?? ''))) return;
    for (const found of responseErrors(api, request, response)) {
      // Tools ask for an internal topic to learn whether a feature is in use, whatever their client id.
      if (api === 'Metadata' && found.topic?.startsWith('__')) continue;
      // A shortened name could not be checked against the reader's ACLs.
      const names = [found.topic, found.group, found.transactionalId];
      const isTooLong = names.some((name = '') => name.length > MAX_NAME_LENGTH);
      const { error, isTransient } = found;
      this.#add({ api, ...(isTooLong ? { error, isTransient } : found) }, clientOf(requester));
    }
  }

  throttled(api: string, requester: Requester, throttleMs: number): void {
    if (TOOL.test(requester.clientId ?? '')) return;
    const client = clientOf(requester);
    const { clientId, principal } = client;
    this.#add({ api, error: 'THROTTLED', isTransient: true, clientId, principal }, client, throttleMs);
  }

  authenticationFailed(error: string, listener: string, address: string, detail?: string): void {
    this.failedAuthentications.set(listener, (this.failedAuthentications.get(listener) ?? 0) + 1);
    this.connectionFailed(error, listener, address, detail);
  }

  /** All addresses share a series, so that unauthenticated peers cannot displace the other series. */
  connectionFailed(error: string, listener: string, address: string, detail?: string): void {
    this.#add({ api: 'Connection', error, listener }, { address, detail: detail && excerpt(detail, MAX_NAME_LENGTH) });
  }

  /** Leaves out the reader's own lookups. */
  recent(reader: Pick<Requester, 'connectionId'>): (Rejection & ResponseError)[] {
    const nowMs = this.#clock.monotonicMs();
    const ago = (ms: number) => Math.max(0, Math.round(nowMs - ms));
    return [...this.#lasting.values(), ...this.#transient.values()].flatMap((series) => {
      const { subject, firstMs, lastMs, count, seconds, throttleMs } = series;
      const { connectionId, ...client } = series.client;
      if (hasEnded(series, nowMs) || (connectionId === reader.connectionId && LOOKUP_APIS.has(subject.api))) return [];
      const times = { firstAgoMs: ago(firstMs), lastAgoMs: ago(lastMs), throttleMs: throttleMs || undefined };
      return { ...subject, ...client, count, seconds, ...times };
    });
  }

  #add(subject: Subject, client: Client, throttleMs = 0): void {
    const nowMs = this.#clock.monotonicMs();
    const key = JSON.stringify(subject);
    const all = subject.isTransient ? this.#transient : this.#lasting;
    let series = all.get(key);
    if (series === undefined || hasEnded(series, nowMs)) {
      series = { subject, client, firstMs: nowMs, lastMs: nowMs, count: 0, seconds: 1, throttleMs: 0 };
    }
    const { firstMs } = series;
    const secondOf = (ms: number) => Math.floor((ms - firstMs) / 1000);
    const endMs = Math.max(series.lastMs, nowMs + throttleMs);
    if (secondOf(endMs) > secondOf(series.lastMs)) series.seconds++;
    series.count++;
    // The delays of a client's connections overlap.
    series.throttleMs += Math.round(endMs - Math.max(series.lastMs, nowMs));
    series.lastMs = endMs;
    series.client = client;
    all.set(key, series);
  }
}
