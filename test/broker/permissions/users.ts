/** One user per permission set, and the JAAS config that authenticates them all. */

import type { ApiName } from '../../../src/protocol/apis.ts';
import { ApiKey, advertisedVersions, apiOf } from '../../../src/protocol/apis.ts';
import { ALL_PERMISSIONS, basesOf, decidingPermissions, type Permissions, permissionsText } from './permissions.ts';
import { CASES } from './requests/all.ts';
import type { RequestCase } from './requests/request-case.ts';

/** Listed in `super.users`. */
export const ROOT = 'root';

export interface Attempt {
  readonly version: number;
  readonly permissions: Permissions;
  /** The permissions without the last one, to test whether that one matters. */
  readonly base?: Permissions;
}

/** Every version with the deciding permissions, and the newest version with every permission. */
export function attemptsOf(testCase: RequestCase): Attempt[] {
  const { min, max } = versionsOf(testCase.api);
  const first = Math.max(min, testCase.since ?? 0);
  const deciding = decidingPermissions(testCase.needs);
  const attempts: Attempt[] = [];
  for (let version = first; version <= max; version++) {
    attempts.push(...deciding.map((permissions) => ({ version, permissions })));
  }
  const known = new Set(deciding.map(keyOf));
  for (const base of basesOf(testCase.needs)) {
    for (const permission of ALL_PERMISSIONS) {
      const permissions = [...base, permission];
      if (known.has(keyOf(permissions))) continue;
      known.add(keyOf(permissions));
      attempts.push({ version: max, permissions, base });
    }
  }
  return attempts;
}

function versionsOf(name: ApiName) {
  const api = apiOf(ApiKey[name]);
  if (api === undefined) throw new TypeError(`${name} is not an API`);
  return advertisedVersions(api);
}

function keyOf(permissions: Permissions): string {
  return [...new Set(permissions)].sort().join();
}

const SETS = new Map<string, Permissions>();
for (const testCase of Object.values(CASES).flat()) {
  for (const { permissions } of attemptsOf(testCase)) SETS.set(keyOf(permissions), permissions);
}
const NAMES = new Map([...SETS.keys()].map((key, i) => [key, `user${i}`]));

export const USERS: ReadonlyMap<string, Permissions> = new Map(
  [...SETS].map(([key, permissions]) => [NAMES.get(key) as string, permissions]),
);

export function userWith(permissions: Permissions): string {
  const name = NAMES.get(keyOf(permissions));
  if (name === undefined) throw new TypeError(`no user has ${permissionsText(permissions)}`);
  return name;
}

export function jaasText(): string {
  const users = [ROOT, ...USERS.keys()].map((name) => `user_${name}="${name}"`);
  return `org.apache.kafka.common.security.plain.PlainLoginModule required ${users.join(' ')};`;
}
