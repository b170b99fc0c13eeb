/**
 * Limits the size of fetch responses by client quota and by available memory. A client over its quota gets an immediate response without records. Every response
 * carries the throttle time. Followers have separate quotas (`replication-quota.ts`).
 */
import type { RequestContext } from '../../network/server/handler.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { fetchResponse } from '../../protocol/messages/fetch.ts';
import type { Encodable } from '../../protocol/schema.ts';
import type { BrokerServices } from '../services.ts';
import type { SessionContext } from './fetch-session-cache.ts';

/**
 * Returns the largest response that the quota allows. A larger one would always be throttled, so the consumer would
 * stall.
 */
export function maxBytesWithinQuota({ clientQuotas }: BrokerServices, context: RequestContext): number {
  return clientQuotas.fetch.isSet ? clientQuotas.maxFetchBytes(context) : Number.MAX_SAFE_INTEGER;
}

interface ConsumerFetch {
  readonly services: BrokerServices;
  readonly context: RequestContext;
  readonly sessionContext: SessionContext;
}

/** Returns an empty, throttled response, or null if the client may receive these bytes now. */
export function throttledResponse(
  { services, context, sessionContext }: ConsumerFetch,
  bytes: number,
): Encodable<typeof fetchResponse> | null {
  const { clientQuotas, fetchSessions } = services;
  const throttleTimeMs = clientQuotas.fetch.isSet && bytes > 0 ? clientQuotas.fetching(context, bytes) : 0;
  if (throttleTimeMs === 0) return null;
  const { session, incremental } = sessionContext;
  // A session's first response must list every partition, so close the session and let the client start again.
  if (session !== null && !incremental) fetchSessions.close(session);
  const sessionId = incremental && session !== null ? session.id : 0;
  return { throttleTimeMs, errorCode: ErrorCode.NONE, sessionId, responses: [] };
}

/** Records the bytes sent to the client and returns how long it must wait before its next fetch. */
export function throttleTimeOf({ services, context }: ConsumerFetch, bytes: number): number {
  const { clientQuotas } = services;
  return clientQuotas.fetch.isSet && bytes > 0 ? clientQuotas.fetched(context, bytes) : 0;
}

// Limits the record bytes in a response as the memory for responses fills up.
//
// Every fetch gets a minimum, even while slow consumers exhaust that memory. With only one batch per fetch, fast
// consumers would crawl and followers would fall behind, which delays writes.

const MIN_RESPONSE_BYTES = { consumer: 64 * 1024, follower: 1024 * 1024 } as const;

/** A stalled reader keeps its copies, so one response may copy only this fraction of the memory that is left. */
const COPIED_FRACTION = 1 / 8;

/** Limits the records that come in slices too small to be sent from their files. */
export function maxCopiedBytes(
  services: Pick<BrokerServices, 'responseBytesLeft'>,
  requester: keyof typeof MIN_RESPONSE_BYTES,
): number {
  return Math.max(services.responseBytesLeft() * COPIED_FRACTION, MIN_RESPONSE_BYTES[requester]);
}

/** With more readers than this, each gets a part of the size, because every slice in flight takes heap. */
const FULL_SIZE_READERS = 4;
const MIN_PART_BYTES = 3 * 1024 * 1024;

export function maxResponseBytes(
  services: Pick<BrokerServices, 'responseBytesLeft' | 'listeners'>,
  requester: keyof typeof MIN_RESPONSE_BYTES,
): number {
  const leftBytes = services.responseBytesLeft();
  const readers = requester === 'consumer' ? (services.listeners?.splitResponses ?? 0) : 0;
  const partBytes = Math.max(MIN_PART_BYTES, Math.floor((leftBytes * FULL_SIZE_READERS) / (readers + 1)));
  return Math.max(Math.min(leftBytes, partBytes), MIN_RESPONSE_BYTES[requester]);
}
