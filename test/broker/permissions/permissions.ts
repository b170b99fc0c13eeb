/**
 * Permissions as text: `Read Topic` is the operation and the resource type. For topics, groups, transactional ids and
 * users, a permission covers names starting with `mine`. Names starting with `theirs` are always denied.
 */

const OPERATION_CODES: Readonly<Record<string, number>> = {
  Read: 3,
  Write: 4,
  Create: 5,
  Delete: 6,
  Alter: 7,
  Describe: 8,
  ClusterAction: 9,
  DescribeConfigs: 10,
  AlterConfigs: 11,
  IdempotentWrite: 12,
  CreateTokens: 13,
  DescribeTokens: 14,
  TwoPhaseCommit: 15,
};

const RESOURCES: Readonly<Record<string, { readonly code: number; readonly operations: string }>> = {
  Topic: { code: 2, operations: 'Read Write Create Delete Alter Describe DescribeConfigs AlterConfigs' },
  Group: { code: 3, operations: 'Read Delete Describe DescribeConfigs AlterConfigs' },
  Cluster: {
    code: 4,
    operations: 'Create ClusterAction DescribeConfigs AlterConfigs IdempotentWrite Alter Describe',
  },
  TransactionalId: { code: 5, operations: 'Describe Write TwoPhaseCommit' },
  User: { code: 7, operations: 'CreateTokens DescribeTokens' },
};

const LITERAL = 3;
const PREFIXED = 4;
const ALLOW = 3;

export const ALL_PERMISSIONS: readonly string[] = Object.entries(RESOURCES).flatMap(([resource, { operations }]) =>
  operations.split(' ').map((operation) => `${operation} ${resource}`),
);

/** One user's permissions. */
export type Permissions = readonly string[];

export function permissionsText(permissions: Permissions): string {
  return permissions.length === 0 ? 'nothing' : permissions.join(' + ');
}

export function bindingOf(permission: string, userName: string) {
  const [operation = '', resource = ''] = permission.split(' ');
  const isCluster = resource === 'Cluster';
  const mine = resource === 'User' ? 'User:mine' : 'mine';
  return {
    resourceType: RESOURCES[resource]?.code as number,
    resourceName: isCluster ? 'kafka-cluster' : mine,
    resourcePatternType: isCluster ? LITERAL : PREFIXED,
    principal: `User:${userName}`,
    host: '*',
    operation: OPERATION_CODES[operation] as number,
    permissionType: ALLOW,
  };
}

/** The permission sets tried in every version: none, all that are needed, and all but one. */
export function decidingPermissions(needs: Permissions): Permissions[] {
  return [...basesOf(needs), needs];
}

/** The sets to which each permission is added in turn: none, and all needed but one. */
export function basesOf(needs: Permissions): Permissions[] {
  return needs.length < 2 ? [[]] : [[], ...needs.map((_, i) => needs.toSpliced(i, 1))];
}

/** The names of the bits of `authorizedOperations`. */
export function operationNames(bits: number): string {
  const names = Object.entries(OPERATION_CODES).filter(([, code]) => (bits & (1 << code)) !== 0);
  return names.length === 0 ? 'none' : names.map(([name]) => name).join(' ');
}
