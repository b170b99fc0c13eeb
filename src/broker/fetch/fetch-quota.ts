/**
 * A consumer's byte quota. A client that is ahead of it is answered at once, without records; with or without, the answer says
 * how long the client has to wait. Followers have quotas of their own (`replication-quota.ts`).
 */
import type { RequestContext } from '../../network/server/handler.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { fetchResponse } from '../../protocol/messages/fetch.ts';
import type { Encodable } from '../../protocol/schema.ts';
import type { BrokerServices } from '../services.ts';
import type { FetchContext } from './fetch-session.ts';

/** More than this would have to wait in any case, and a consumer that asks for it would never get on. */
export function maxBytesWithinQuota({ clientQuotas }: BrokerServices, context: RequestContext): number {
  return clientQuotas.fetch.isSet ? clientQuotas.maxFetchBytes(context) : Number.MAX_SAFE_INTEGER;
}

interface ConsumerFetch {
  readonly services: BrokerServices;
  readonly context: RequestContext;
  readonly plan: FetchContext;
}

/** Null where the client may have these bytes now. */
export function throttledAnswer(
  { services, context, plan }: ConsumerFetch,
  bytes: number,
): Encodable<typeof fetchResponse> | null {
  const { clientQuotas, fetchSessions } = services;
  const throttleTimeMs = clientQuotas.fetch.isSet && bytes > 0 ? clientQuotas.fetching(context, bytes) : 0;
  if (throttleTimeMs === 0) return null;
  const { session, incremental } = plan;
  // The first answer of a session would have to name every partition, so that the client begins anew.
  if (session !== null && !incremental) fetchSessions.close(session);
  const sessionId = incremental && session !== null ? session.id : 0;
  return { throttleTimeMs, errorCode: ErrorCode.NONE, sessionId, responses: [] };
}

/** For how long the client has to wait with its next fetch, now that it gets these bytes. */
export function throttleTimeOf({ services, context }: ConsumerFetch, bytes: number): number {
  const { clientQuotas } = services;
  return clientQuotas.fetch.isSet && bytes > 0 ? clientQuotas.fetched(context, bytes) : 0;
}
