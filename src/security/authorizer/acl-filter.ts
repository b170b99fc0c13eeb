/** The filters with which ACLs are listed and deleted. A field that is null or ANY matches everything. */
import { type Acl, Operation, PatternType, Permission, ResourceType, WILDCARD } from './acl.ts';

/** A filter's fields as they appear in requests. */
export interface AclFilterFields {
  readonly resourceTypeFilter: number;
  readonly resourceNameFilter: string | null;
  readonly patternTypeFilter: number;
  readonly principalFilter: string | null;
  readonly hostFilter: string | null;
  readonly operation: number;
  readonly permissionType: number;
}

export function matchesAcl(filter: AclFilterFields, acl: Acl): boolean {
  return (
    (filter.resourceTypeFilter === ResourceType.ANY || filter.resourceTypeFilter === acl.resourceType) &&
    (filter.principalFilter === null || filter.principalFilter === acl.principal) &&
    (filter.hostFilter === null || filter.hostFilter === acl.host) &&
    (filter.operation === Operation.ANY || filter.operation === acl.operation) &&
    (filter.permissionType === Permission.ANY || filter.permissionType === acl.permissionType) &&
    matchesPattern(filter, acl)
  );
}

/** MATCH selects every pattern that applies to the name. All other types compare the patterns themselves. */
function matchesPattern({ patternTypeFilter: type, resourceNameFilter: name }: AclFilterFields, acl: Acl): boolean {
  if (type !== PatternType.MATCH) {
    return (type === PatternType.ANY || type === acl.patternType) && (name === null || name === acl.resourceName);
  }
  if (name === null) return true;
  if (acl.patternType === PatternType.PREFIXED) return name.startsWith(acl.resourceName);
  return name === acl.resourceName || acl.resourceName === WILDCARD;
}
