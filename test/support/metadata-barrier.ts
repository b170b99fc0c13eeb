/** A broker applies a metadata change some time after the controller has responded. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Admin } from '../../src/entry/client.ts';
import {
  describeClientQuotasRequest,
  describeClientQuotasResponse,
} from '../../src/protocol/messages/describe-client-quotas.ts';
import { RawConnection } from './raw-connection.ts';

const NAME = 'metadata-barrier';
const QUERY = { components: [{ entityType: 'client-id', matchType: 0, match: NAME }], strict: true };
const POLL_MS = 2;

async function untilQuotaCount(address: string, count: number): Promise<void> {
  const connection = await RawConnection.open(address);
  const describe = () => connection.send(describeClientQuotasRequest, describeClientQuotasResponse, 1, QUERY);
  try {
    while ((await describe()).entries?.length !== count) await sleep(POLL_MS);
  } finally {
    connection.close();
  }
}

/**
 * Resolves once these brokers have applied every acknowledged change, by setting and removing a quota. Kafka's broker
 * shows the quota before it passes the same batch to its authorizer and replicas. The removal comes in a later batch,
 * so it is visible only when those are up to date too.
 */
export async function untilMetadataApplied(admin: Admin, brokers: readonly string[]): Promise<void> {
  for (const rate of [1, null]) {
    await admin.alterClientQuotas([{ type: 'client-id', name: NAME }], new Map([['producer_byte_rate', rate]]));
    for (const address of brokers) await untilQuotaCount(address, rate === null ? 0 : 1);
  }
}
