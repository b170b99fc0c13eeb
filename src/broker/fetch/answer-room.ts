/**
 * How many bytes of records an answer may hold, as the memory for answers fills up.
 *
 * Some is there for every fetch, also while slow consumers fill that memory. With one batch at a time the quick ones would
 * crawl, and followers would fall behind, for which writes wait.
 */
import type { BrokerServices } from '../services.ts';

const LEAST_BYTES = { consumer: 64 * 1024, follower: 1024 * 1024 } as const;

export function answerRoom(
  services: Pick<BrokerServices, 'responseBytesLeft'>,
  reader: keyof typeof LEAST_BYTES,
): number {
  return Math.max(services.responseBytesLeft(), LEAST_BYTES[reader]);
}
