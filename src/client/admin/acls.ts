/** Describes, creates and deletes ACLs. Types use Kafka's names here, and numbers on the wire. */
import { api } from '../../network/api.ts';
import type { KafkaError } from '../../protocol/kafka-error.ts';
import { createAclsRequest, createAclsResponse } from '../../protocol/messages/create-acls.ts';
import { deleteAclsRequest, deleteAclsResponse } from '../../protocol/messages/delete-acls.ts';
import { describeAclsRequest, describeAclsResponse } from '../../protocol/messages/describe-acls.ts';
import { ACL_OPERATIONS, PATTERN_TYPES, PERMISSIONS, RESOURCE_TYPES } from '../../security/authorizer/acl.ts';
import type { ClusterClient } from '../cluster/cluster-client.ts';
import { errorOrNull, throwOnError, toKafkaError } from '../error-text.ts';

export const DESCRIBE_ACLS = api(describeAclsRequest, describeAclsResponse);
export const CREATE_ACLS = api(createAclsRequest, createAclsResponse);
export const DELETE_ACLS = api(deleteAclsRequest, deleteAclsResponse);

export type AclResourceType = (typeof RESOURCE_TYPES)[number];
export type AclPatternType = (typeof PATTERN_TYPES)[number];
export type AclPermission = (typeof PERMISSIONS)[number];
export type AclOperation = (typeof ACL_OPERATIONS)[number];

/** The resource pattern that an ACL applies to. */
export interface AclResource {
  readonly type: AclResourceType;
  readonly name: string;
  readonly pattern: AclPatternType;
}

/** Allows or denies an operation to a principal that connects from a host. */
export interface AclEntry {
  readonly principal: string;
  readonly host: string;
  readonly operation: AclOperation;
  readonly permission: AclPermission;
}

/** An access control entry, bound to a resource pattern. */
export interface Acl {
  readonly resource: AclResource;
  readonly entry: AclEntry;
}

/** Selects ACLs. An omitted field matches any value. */
export interface AclFilter {
  readonly resource?: AclResource;
  readonly entry?: AclEntry;
}

interface WireAcl {
  readonly principal: string;
  readonly host: string;
  readonly operation: number;
  readonly permissionType: number;
}

function named<T extends string>(names: readonly T[], code: number): T {
  return names[code] ?? (names[0] as T);
}

function filterFields({ resource, entry }: AclFilter) {
  return {
    resourceTypeFilter: RESOURCE_TYPES.indexOf(resource?.type ?? 'ANY'),
    resourceNameFilter: resource?.name ?? null,
    patternTypeFilter: PATTERN_TYPES.indexOf(resource?.pattern ?? 'ANY'),
    principalFilter: entry?.principal ?? null,
    hostFilter: entry?.host ?? null,
    operation: ACL_OPERATIONS.indexOf(entry?.operation ?? 'ANY'),
    permissionType: PERMISSIONS.indexOf(entry?.permission ?? 'ANY'),
  };
}

function entryOf(acl: WireAcl): AclEntry {
  return {
    principal: acl.principal,
    host: acl.host,
    operation: named(ACL_OPERATIONS, acl.operation),
    permission: named(PERMISSIONS, acl.permissionType),
  };
}

function resourceOf(type: number, name: string, pattern: number): AclResource {
  return { type: named(RESOURCE_TYPES, type), name, pattern: named(PATTERN_TYPES, pattern) };
}

/** Converts an ACL record from the metadata log. */
export function storedAcl(
  acl: WireAcl & { readonly resourceType: number; readonly resourceName: string; readonly patternType: number },
): Acl {
  return { resource: resourceOf(acl.resourceType, acl.resourceName, acl.patternType), entry: entryOf(acl) };
}

export async function describeAcls(cluster: ClusterClient, filter: AclFilter = {}): Promise<Acl[]> {
  const response = await cluster.call(DESCRIBE_ACLS, filterFields(filter), { operation: 'describeAcls' });
  throwOnError(response.errorCode, response.errorMessage);
  return response.resources.flatMap(({ resourceType, resourceName, patternType, acls }) => {
    const resource = resourceOf(resourceType, resourceName, patternType);
    return acls.map((acl) => ({ resource, entry: entryOf(acl) }));
  });
}

/** Returns, for each ACL, null on success or its error. */
export async function createAcls(cluster: ClusterClient, acls: readonly Acl[]): Promise<(KafkaError | null)[]> {
  const response = await cluster.call(
    CREATE_ACLS,
    {
      creations: acls.map(({ resource, entry }) => ({
        resourceType: RESOURCE_TYPES.indexOf(resource.type),
        resourceName: resource.name,
        resourcePatternType: PATTERN_TYPES.indexOf(resource.pattern),
        principal: entry.principal,
        host: entry.host,
        operation: ACL_OPERATIONS.indexOf(entry.operation),
        permissionType: PERMISSIONS.indexOf(entry.permission),
      })),
    },
    { operation: 'createAcls' },
  );
  return response.results.map(({ errorCode, errorMessage }) => errorOrNull(errorCode, errorMessage));
}

/** Returns, for each filter, the deleted ACLs or the error. */
export async function deleteAcls(
  cluster: ClusterClient,
  filters: readonly AclFilter[],
): Promise<(readonly Acl[] | KafkaError)[]> {
  const response = await cluster.call(DELETE_ACLS, { filters: filters.map(filterFields) }, { operation: 'deleteAcls' });
  return response.filterResults.map(({ errorCode, errorMessage, matchingAcls }) => {
    const failed = matchingAcls.find((acl) => acl.errorCode !== 0);
    if (errorCode !== 0) return toKafkaError(errorCode, errorMessage);
    if (failed !== undefined) return toKafkaError(failed.errorCode, failed.errorMessage);
    return matchingAcls.map((acl) => ({
      resource: resourceOf(acl.resourceType, acl.resourceName, acl.patternType),
      entry: entryOf(acl),
    }));
  });
}
