/** Reads the ACLs of an image, which stores Kafka's records verbatim, and the ACL changes of a delta. */
import type { MetadataDelta } from './delta.ts';
import type { MetadataImage } from './image.ts';
import type { MetadataRecord } from './records.ts';

/** An AccessControlEntryRecord. Its numeric codes are defined in `security/authorizer/acl`. */
export type StoredAcl = Extract<MetadataRecord, { type: 'accessControlEntry' }>['value'];

function aclOf(record: MetadataRecord | undefined): StoredAcl | null {
  return record?.type === 'accessControlEntry' ? record.value : null;
}

export function* storedAcls({ acls }: MetadataImage): Generator<StoredAcl> {
  for (const record of acls.values()) {
    const acl = aclOf(record);
    if (acl !== null) yield acl;
  }
}

/** Yields each changed ACL by id, with null for a removed ACL. */
export function* changedAcls({ verbatim }: MetadataDelta): Generator<readonly [id: string, acl: StoredAcl | null]> {
  for (const [id, record] of verbatim.acls) yield [id, aclOf(record)];
}
