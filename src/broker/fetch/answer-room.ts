/**
 * Limits the record bytes in a response as the memory for responses fills up.
 *
 * Every fetch gets a minimum, even while slow consumers exhaust that memory. With only one batch per fetch, fast
 * consumers would crawl and followers would fall behind, which delays writes.
 */
import type { BrokerServices } from '../services.ts';

const LEAST_BYTES = { consumer: 64 * 1024, follower: 1024 * 1024 } as const;

export function answerRoom(
  services: Pick<BrokerServices, 'responseBytesLeft'>,
  reader: keyof typeof LEAST_BYTES,
): number {
  return Math.max(services.responseBytesLeft(), LEAST_BYTES[reader]);
}
