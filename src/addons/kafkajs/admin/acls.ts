/** The admin methods for ACLs. kafkajs uses the protocol's numbers and response layout, so these send the requests themselves. */
import { CREATE_ACLS, DELETE_ACLS, DESCRIBE_ACLS } from '../../../client/admin/acls.ts';
import type { Connection } from '../connection/connection.ts';
import { ensure } from '../convert-error.ts';
import { AclOperationTypes, AclPermissionTypes, AclResourceTypes, ResourcePatternTypes } from '../enums.ts';
import type { AclFilter, Admin, DeleteAclResponse, DescribeAclResponse } from '../types/admin.ts';

const NAMES = ['principal', 'host', 'resourceName'] as const;
const ENUMS = [
  { field: 'operation', noun: 'operation', values: AclOperationTypes },
  { field: 'resourcePatternType', noun: 'resource pattern', values: ResourcePatternTypes },
  { field: 'permissionType', noun: 'permission', values: AclPermissionTypes },
  { field: 'resourceType', noun: 'resource', values: AclResourceTypes },
] as const;

const isOptionalString = (value: unknown) => value === undefined || typeof value === 'string';

function checkList(list: readonly AclFilter[], noun: string, isName: (value: unknown) => boolean): void {
  ensure(Array.isArray(list), `Invalid ${noun} array ${list}`);
  ensure(list.length > 0, `Empty ${noun} array`);
  for (const name of NAMES)
    ensure(
      list.every((entry) => isName(entry[name])),
      `Invalid ${noun} array, the ${name}s have to be a valid string`,
    );
  for (const { field, noun: kind, values } of ENUMS) {
    for (const entry of list)
      ensure(
        Object.values(values).includes(entry[field]),
        `Invalid ${kind} type ${entry[field]}: ${JSON.stringify(entry)}`,
      );
  }
}

function checkFilter(filter: AclFilter): void {
  for (const name of NAMES)
    ensure(isOptionalString(filter[name]), `Invalid ${name}, the ${name} have to be a valid string`);
  for (const { field, noun, values } of ENUMS) {
    const kind = field === 'resourcePatternType' ? `${noun} filter` : noun;
    ensure(Object.values(values).includes(filter[field]), `Invalid ${kind} type ${filter[field]}`);
  }
}

function filterFields({
  resourceType,
  resourceName,
  resourcePatternType,
  principal,
  host,
  operation,
  permissionType,
}: AclFilter) {
  return {
    resourceTypeFilter: resourceType,
    resourceNameFilter: resourceName ?? null,
    patternTypeFilter: resourcePatternType,
    principalFilter: principal ?? null,
    hostFilter: host ?? null,
    operation,
    permissionType,
  };
}

function withPatternType<T extends { readonly patternType: number }>({ patternType, ...rest }: T) {
  return { ...rest, resourcePatternType: patternType };
}

export function aclMethods(connection: Connection): Pick<Admin, 'createAcls' | 'describeAcls' | 'deleteAcls'> {
  return {
    async createAcls({ acl }) {
      checkList(acl, 'ACL', (value) => typeof value === 'string');
      await connection.request(
        (cluster) => cluster.call(CREATE_ACLS, { creations: acl }, { operation: 'createAcls' }),
        ({ results }) => results,
      );
      return true;
    },

    async describeAcls(filter) {
      checkFilter(filter);
      const response = await connection.request(
        (cluster) => cluster.call(DESCRIBE_ACLS, filterFields(filter), { operation: 'describeAcls' }),
        (result) => [result],
      );
      return {
        throttleTime: response.throttleTimeMs,
        errorCode: 0,
        resources: response.resources.map(withPatternType),
      } as DescribeAclResponse;
    },

    async deleteAcls({ filters }) {
      checkList(filters, 'ACL Filter', isOptionalString);
      const request = { filters: filters.map(filterFields) };
      const { filterResults, throttleTimeMs } = await connection.request(
        (cluster) => cluster.call(DELETE_ACLS, request, { operation: 'deleteAcls' }),
        ({ filterResults: all }) => [...all, ...all.flatMap(({ matchingAcls }) => matchingAcls)],
      );
      const filterResponses = filterResults.map((result) => ({
        ...result,
        matchingAcls: result.matchingAcls.map(withPatternType),
      }));
      return { throttleTime: throttleTimeMs, filterResponses } as DeleteAclResponse;
    },
  };
}
