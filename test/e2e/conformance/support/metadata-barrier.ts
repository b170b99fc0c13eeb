/** Apache Kafka's broker applies a metadata change some time after the controller has responded. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Admin } from '../../../../src/entry/client.ts';

const ENTITY = [{ type: 'client-id', name: 'metadata-barrier' }] as const;
const POLL_MS = 2;

/**
 * Resolves once a single broker has applied every acknowledged change, by setting and removing a quota. The broker
 * shows the quota before it passes the same batch to its authorizer and replicas. The removal comes in a later batch,
 * so it is visible only when those are up to date too.
 */
export async function untilMetadataApplied(admin: Admin): Promise<void> {
  for (const rate of [1, null]) {
    await admin.alterClientQuotas(ENTITY, new Map([['producer_byte_rate', rate]]));
    while ((await admin.describeClientQuotas(ENTITY)).length !== (rate === null ? 0 : 1)) await sleep(POLL_MS);
  }
}
