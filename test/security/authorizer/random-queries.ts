/** Seeded random sets of ACLs and queries. There are few names, principals and hosts, so that they often match. */
import {
  ACL_OPERATIONS,
  type Acl,
  Operation,
  PATTERN_TYPES,
  PatternType,
  PERMISSIONS,
  Permission,
  RESOURCE_TYPES,
  ResourceType,
  WILDCARD,
} from '../../../src/security/authorizer/acl.ts';
import { SeededRandom } from '../../storage/support.ts';

export interface DrawnQuestion {
  readonly principal: string;
  readonly host: string;
  readonly operation: number;
  readonly resourceType: number;
  /** Null queries any resource of the type. */
  readonly name: string | null;
}

export interface World {
  readonly allowIfNoAcl: boolean;
  readonly superUsers: readonly string[];
  readonly acls: readonly Acl[];
  readonly questions: readonly DrawnQuestion[];
}

const { READ, WRITE, DELETE, ALTER, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS, ALL } = Operation;
const ASKED = [READ, WRITE, DELETE, ALTER, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS];
// For names that sort before the asterisk, Kafka logs a different ACL if several allow.
const NAMES = ['a', 'ab', 'abc', 'abcd', 'abd', 'b', 'ba', '*a', '*ab', '-a', 'Ab', 'hardcode', 'äb'];
const PATTERNS = [...NAMES, WILDCARD, WILDCARD, '-', 'hard'];
const PRINCIPALS = ['User:bob', 'User:alice', 'User:CN=a,O=b:c', 'Group:bob'];
const HOSTS = ['10.0.0.1', '10.0.1.1', '192.168.1.1', '0:0:0:0:0:0:0:1', '2001:db8:0:0:0:0:0:7'];
const HOST_PATTERNS = [
  ...['*', '*', '*', '*', '*', '*', '*', '*', ...HOSTS],
  ...['10.0.0.0/24', '10.0.0.0/8', '0.0.0.0/0', '192.168.1.1/31', '2001:db8::/32', '::/0', '::1/128', '10.0.0.1/33'],
];

export const WORLDS = 100;

export function drawWorld(seed: number): World {
  const random = new SeededRandom(seed * 7919);
  for (let i = 0; i < 8; i++) random.int(2);
  const one = <T>(of: readonly T[]): T => of[random.int(of.length)] as T;
  const types = [ResourceType.TOPIC, ResourceType.GROUP];
  const drawAcl = (): Acl => ({
    resourceType: one(types),
    resourceName: one(PATTERNS),
    patternType: one([PatternType.LITERAL, PatternType.PREFIXED]),
    principal: one([...PRINCIPALS, 'User:*', 'User:*', 'User:*']),
    host: one(HOST_PATTERNS),
    operation: one([...ASKED, ALL, ALL, ALL]),
    permissionType: random.int(4) === 0 ? Permission.DENY : Permission.ALLOW,
  });
  // An authorizer rejects the same ACL under a second id.
  const acls = new Map<string, Acl>();
  for (let left = 1 + random.int(40); left > 0; left--) {
    const acl = drawAcl();
    acls.set(JSON.stringify(acl), acl);
  }
  return {
    allowIfNoAcl: random.int(4) === 0,
    superUsers: random.int(6) === 0 ? [one(PRINCIPALS)] : [],
    acls: [...acls.values()],
    questions: Array.from({ length: 50 }, () => ({
      principal: one(PRINCIPALS),
      host: one(HOSTS),
      operation: one(ASKED),
      resourceType: one(types),
      name: random.int(8) === 0 ? null : one(NAMES),
    })),
  };
}

const RULE =
  /resourceName=(.*), patternType=(\w+), principal=(.*), host=(.*), operation=(\w+), permissionType=(\w+)\]\)$/;

/** Extracts the deciding rule from each authorizer log line: the index of an ACL, or the name of another rule. */
export function rulesOf(lines: readonly string[], { acls }: World): string {
  const short = (line: string): string => {
    const fields = RULE.exec(line)?.slice(1).join();
    if (fields === undefined) return line.slice(line.lastIndexOf(' ') + 1);
    const asFields = (acl: Acl) =>
      [
        ...[acl.resourceName, PATTERN_TYPES[acl.patternType], acl.principal, acl.host],
        ...[ACL_OPERATIONS[acl.operation], PERMISSIONS[acl.permissionType]],
      ].join();
    const type = /on resource = (\w+):/.exec(line)?.[1]?.toUpperCase();
    return String(acls.findIndex((acl) => RESOURCE_TYPES[acl.resourceType] === type && asFields(acl) === fields));
  };
  return lines.map(short).join(' ');
}
