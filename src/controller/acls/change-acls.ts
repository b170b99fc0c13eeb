/**
 * CreateAcls and DeleteAcls: each ACL and each filter gets its own result, in request order, and all records form one
 * batch. Creating an existing ACL is not an error and writes no second record.
 */

import { addressRange, isRange } from '../../base/address-range.ts';
import { appendTo } from '../../base/maps.ts';
import { COSTLY_ITEMS_PER_STEP, ITEMS_PER_STEP, mapInSteps, mapNestedInSteps } from '../../base/steps.ts';
import { randomUuid } from '../../base/uuid.ts';
import { type StoredAcl, storedAcls } from '../../metadata/acls.ts';
import { METADATA_VERSIONS, MV } from '../../metadata/features.ts';
import { type MetadataImage, metadataVersionOf } from '../../metadata/image.ts';
import { type MetadataRecord, metadataRecord } from '../../metadata/records.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import {
  ACL_OPERATIONS,
  type Acl,
  CLUSTER_NAME,
  PATTERN_TYPES,
  PatternType,
  PERMISSIONS,
  Permission,
  RESOURCE_TYPES,
  ResourceType,
} from '../../security/authorizer/acl.ts';
import { type AclFilterFields, matchesAcl } from '../../security/authorizer/acl-filter.ts';
import { MAX_RECORDS_PER_USER_OPERATION, type OperationContext, type OperationSteps } from '../operation.ts';

function reject(message: string): never {
  throw new KafkaError(ErrorCode.INVALID_REQUEST, message);
}

function checkHost(host: string, metadataVersion: number): void {
  if (host === '') reject('Host pattern cannot be null or empty');
  if (!isRange(host)) return;
  if (metadataVersion < MV.cidrAcls) {
    const name = METADATA_VERSIONS.find(({ level }) => level === MV.cidrAcls)?.name;
    const message = `CIDR-based ACL host patterns require metadata version ${name} or higher.`;
    throw new KafkaError(ErrorCode.UNSUPPORTED_VERSION, message);
  }
  try {
    addressRange(host);
  } catch (error) {
    reject(`Invalid CIDR notation '${host}': ${(error as Error).message}`);
  }
}

/** Returns UNKNOWN for codes from later versions too, because this version could not enforce them. */
function nameOf(names: readonly string[], code: number): string {
  return names[code] ?? 'UNKNOWN';
}

const NON_SPECIFIC: readonly string[] = ['UNKNOWN', 'ANY'];

function checkAcl(acl: Acl, metadataVersion: number): void {
  const { resourceType, resourceName, patternType, operation, permissionType, principal } = acl;
  if (resourceType === ResourceType.CLUSTER && resourceName !== CLUSTER_NAME) {
    reject(`The only valid name for the CLUSTER resource is ${CLUSTER_NAME}`);
  }
  if (resourceName === '') reject('Invalid empty resource name');
  const typeName = nameOf(RESOURCE_TYPES, resourceType);
  if (NON_SPECIFIC.includes(typeName)) reject(`Invalid resourceType ${typeName}`);
  if (patternType !== PatternType.LITERAL && patternType !== PatternType.PREFIXED) {
    reject(`Invalid patternType ${nameOf(PATTERN_TYPES, patternType)}`);
  }
  const operationName = nameOf(ACL_OPERATIONS, operation);
  if (NON_SPECIFIC.includes(operationName)) reject(`Invalid operation ${operationName}`);
  if (permissionType !== Permission.DENY && permissionType !== Permission.ALLOW) {
    reject(`Invalid permissionType ${nameOf(PERMISSIONS, permissionType)}`);
  }
  if (!principal.includes(':')) {
    const why = 'no colon is present separating the principal type from the principal name';
    reject(`Could not parse principal from \`${principal}\` (${why})`);
  }
  checkHost(acl.host, metadataVersion);
}

function contentOf(acl: Acl): string {
  const { resourceType, patternType, operation, permissionType, resourceName, principal, host } = acl;
  return JSON.stringify([resourceType, patternType, operation, permissionType, resourceName, principal, host]);
}

/** Returns the content keys of the stored ACLs that have the same resource names as the wanted ones. */
function existingContents(image: MetadataImage, wanted: readonly Acl[]): Set<string> {
  const names = new Set(wanted.map(({ resourceName }) => resourceName));
  const contents = new Set<string>();
  for (const acl of storedAcls(image)) if (names.has(acl.resourceName)) contents.add(contentOf(acl));
  return contents;
}

/** Returns null for each ACL that now exists, otherwise the error. */
export function* createAcls(
  { image, random }: OperationContext,
  acls: readonly Acl[],
): OperationSteps<(KafkaError | null)[]> {
  const metadataVersion = metadataVersionOf(image);
  const existing = existingContents(image, acls);
  const records: MetadataRecord[] = [];
  const response = yield* mapInSteps(
    acls,
    (acl) => {
      try {
        checkAcl(acl, metadataVersion);
      } catch (error) {
        if (error instanceof KafkaError) return error;
        throw error;
      }
      const content = contentOf(acl);
      if (existing.has(content)) return null;
      existing.add(content);
      const id = randomUuid((size) => random.bytes(size));
      records.push(metadataRecord('accessControlEntry', 0, { ...acl, id }));
      return null;
    },
    COSTLY_ITEMS_PER_STEP,
  );
  return { records, response };
}

/** Returns the ACLs that each filter deletes. An ACL that matches several filters is listed for each. */
export function* deleteAcls(
  { image }: OperationContext,
  filters: readonly AclFilterFields[],
): OperationSteps<(readonly StoredAcl[] | KafkaError)[]> {
  const deleted = new Set<string>();
  const byName = new Map<string, StoredAcl[]>();
  const all = yield* mapInSteps(storedAcls(image), (acl) => {
    appendTo(byName, acl.resourceName, acl);
    return acl;
  });
  const response = yield* mapNestedInSteps(filters, function* (filter) {
    const { resourceNameFilter: resourceName, patternTypeFilter: patternType } = filter;
    const candidates =
      resourceName === null || patternType === PatternType.MATCH ? all : (byName.get(resourceName) ?? []);
    if (candidates.length > ITEMS_PER_STEP) yield;
    const matching = candidates.filter((acl) => matchesAcl(filter, acl));
    const total = matching.filter(({ id }) => !deleted.has(id)).length + deleted.size;
    if (total > MAX_RECORDS_PER_USER_OPERATION) {
      const message = `Cannot remove more than ${MAX_RECORDS_PER_USER_OPERATION} acls in a single delete operation.`;
      return new KafkaError(ErrorCode.UNKNOWN_SERVER_ERROR, message);
    }
    for (const { id } of matching) deleted.add(id);
    return matching;
  });
  return { records: [...deleted].map((id) => metadataRecord('removeAccessControlEntry', 0, { id })), response };
}
