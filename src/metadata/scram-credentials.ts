/** Reads users' SCRAM credentials from an image, which stores Kafka's records verbatim. */
import type { UserScramCredentialRecord } from '../protocol/records/metadata.ts';
import type { VerbatimRecords } from './image.ts';
import { scramKey } from './verbatim-replay.ts';

/** `mechanism` is the numeric code used in requests and records. */
export function scramCredential(
  records: VerbatimRecords,
  mechanism: number,
  user: string,
): UserScramCredentialRecord | undefined {
  const record = records.get(scramKey(mechanism, user));
  return record?.type === 'userScramCredential' ? record.value : undefined;
}

export function* scramCredentials(records: VerbatimRecords): Generator<UserScramCredentialRecord> {
  for (const record of records.values()) if (record.type === 'userScramCredential') yield record.value;
}
