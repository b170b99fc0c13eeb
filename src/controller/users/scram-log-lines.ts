/**
 * The log lines for a SCRAM credential that was set, changed or removed. They match Kafka's, because scripts that start
 * a cluster wait for them before authenticating.
 */
import type { MetadataDelta } from '../../metadata/delta.ts';
import type { MetadataRecord } from '../../metadata/records.ts';

/** Indexed by the mechanism number in records. `security/sasl/scram` has them too, but is not loaded at start-up. */
const MECHANISMS = ['UNKNOWN', 'SCRAM_SHA_256', 'SCRAM_SHA_512'];

/** Escapes the name, because line feeds in it would look like separate log lines. */
function describeCredential(record: MetadataRecord | undefined): string | undefined {
  if (record?.type !== 'userScramCredential') return undefined;
  const { name, mechanism } = record.value;
  return `${JSON.stringify(name).slice(1, -1)} with mechanism ${MECHANISMS[mechanism] ?? 'UNKNOWN'}.`;
}

/** Looks only at the changed credentials: a cluster may have many thousands of users, each added by its own record. */
export function scramLogLines({ base, verbatim }: Pick<MetadataDelta, 'base' | 'verbatim'>): string[] {
  return [...verbatim.scram].flatMap(([key, record]) => {
    const previous = describeCredential(base.scram.get(key));
    const now = describeCredential(record);
    if (now === undefined)
      return previous === undefined ? [] : [`Replayed RemoveUserScramCredentialRecord for ${previous}`];
    const change = previous === undefined ? 'creating new entry' : 'modifying existing entry';
    return [`Replayed UserScramCredentialRecord ${change} for ${now}`];
  });
}
