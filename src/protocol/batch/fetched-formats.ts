/**
 * Brokers return messages from before Kafka 0.11 unchanged. This converts them to v2 batches for the fetching side. The
 * conversion code is loaded when the first such message arrives.
 */
import { MAGIC_V2, magicAt, wholeBatchSize } from './batch.ts';

interface FetchedRecords {
  records: Uint8Array | null;
}

interface FetchResponseLike {
  readonly responses: readonly { readonly partitions: readonly FetchedRecords[] }[];
}

/** Converts legacy messages in a Fetch response. The resulting batches get the given leader epoch. */
export async function upgradeFetchedRecords<T extends FetchResponseLike>(response: T, leaderEpoch: number): Promise<T> {
  for (const { partitions } of response.responses) {
    for (const data of partitions) if (hasOldMessages(data)) await upgrade(data, leaderEpoch);
  }
  return response;
}

function hasOldMessages({ records }: FetchedRecords): boolean {
  if (records === null) return false;
  for (let at = 0, size = 0; ; at += size) {
    size = wholeBatchSize(records, at, records.length);
    if (size <= 0) return false;
    if (magicAt(records, at) < MAGIC_V2) return true;
  }
}

async function upgrade(data: FetchedRecords, leaderEpoch: number): Promise<void> {
  const { upgradeOldMessages } = await import('./old-message-upgrade.ts');
  data.records = upgradeOldMessages(data.records as Buffer, leaderEpoch);
}
