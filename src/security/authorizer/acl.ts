/**
 * The parts of an ACL, with Kafka's names and codes. The codes appear in requests, the metadata log and snapshots, and
 * Kafka sorts ACLs by them.
 */
export const RESOURCE_TYPES = [
  'UNKNOWN',
  'ANY',
  'TOPIC',
  'GROUP',
  'CLUSTER',
  'TRANSACTIONAL_ID',
  'DELEGATION_TOKEN',
  'USER',
] as const;
export const PATTERN_TYPES = ['UNKNOWN', 'ANY', 'MATCH', 'LITERAL', 'PREFIXED'] as const;
export const PERMISSIONS = ['UNKNOWN', 'ANY', 'DENY', 'ALLOW'] as const;
export const ACL_OPERATIONS = [
  'UNKNOWN',
  'ANY',
  'ALL',
  'READ',
  'WRITE',
  'CREATE',
  'DELETE',
  'ALTER',
  'DESCRIBE',
  'CLUSTER_ACTION',
  'DESCRIBE_CONFIGS',
  'ALTER_CONFIGS',
  'IDEMPOTENT_WRITE',
  'CREATE_TOKENS',
  'DESCRIBE_TOKENS',
  'TWO_PHASE_COMMIT',
] as const;

type Codes<Name extends string> = Readonly<Record<Name, number>>;

function codesOf<Name extends string>(names: readonly Name[]): Codes<Name> {
  return Object.fromEntries(names.map((name, code) => [name, code])) as Codes<Name>;
}

export const ResourceType = codesOf(RESOURCE_TYPES);
export const PatternType = codesOf(PATTERN_TYPES);
export const Permission = codesOf(PERMISSIONS);
export const Operation = codesOf(ACL_OPERATIONS);

/** The only resource of type CLUSTER. */
export const CLUSTER_NAME = 'kafka-cluster';
/** As a literal resource name or a host, it matches everything. */
export const WILDCARD = '*';
export const WILDCARD_PRINCIPAL = 'User:*';

/** The fields of an AccessControlEntryRecord, without its id. */
export interface Acl {
  readonly resourceType: number;
  readonly resourceName: string;
  readonly patternType: number;
  readonly principal: string;
  readonly host: string;
  readonly operation: number;
  readonly permissionType: number;
}

const { READ, WRITE, CREATE, DELETE, ALTER, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS } = Operation;

/** The operations that Kafka supports on each resource type, indexed by the type's code. */
export const SUPPORTED_OPERATIONS: readonly (readonly number[])[] = [
  [],
  [],
  [READ, WRITE, CREATE, DELETE, ALTER, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS],
  [READ, DELETE, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS],
  [CREATE, ALTER, DESCRIBE, Operation.CLUSTER_ACTION, DESCRIBE_CONFIGS, ALTER_CONFIGS, Operation.IDEMPOTENT_WRITE],
  [WRITE, DESCRIBE, Operation.TWO_PHASE_COMMIT],
  [DESCRIBE],
  [Operation.CREATE_TOKENS, Operation.DESCRIBE_TOKENS],
];
