/** One user per permission set, and the JAAS config that authenticates them all. */

import type { ApiName } from '../../../src/protocol/apis.ts';
import { ApiKey, advertisedVersions, apiOf } from '../../../src/protocol/apis.ts';
import { QUESTIONS } from './questions/all.ts';
import type { Question } from './questions/question.ts';
import { ALL_RIGHTS, basesOf, decidingRights, type Rights, rightsText } from './rights.ts';

/** Listed in `super.users`. */
export const ROOT = 'root';

export interface Asking {
  readonly version: number;
  readonly rights: Rights;
  /** The permissions without the last one, to test whether that one matters. */
  readonly base?: Rights;
}

/** Every version with the deciding permissions, and the newest version with every permission. */
export function askingsOf(question: Question): Asking[] {
  const { min, max } = versionsOf(question.api);
  const first = Math.max(min, question.since ?? 0);
  const deciding = decidingRights(question.needs);
  const askings: Asking[] = [];
  for (let version = first; version <= max; version++) {
    askings.push(...deciding.map((rights) => ({ version, rights })));
  }
  const known = new Set(deciding.map(keyOf));
  for (const base of basesOf(question.needs)) {
    for (const right of ALL_RIGHTS) {
      const rights = [...base, right];
      if (known.has(keyOf(rights))) continue;
      known.add(keyOf(rights));
      askings.push({ version: max, rights, base });
    }
  }
  return askings;
}

function versionsOf(name: ApiName) {
  const api = apiOf(ApiKey[name]);
  if (api === undefined) throw new TypeError(`${name} is no API`);
  return advertisedVersions(api);
}

function keyOf(rights: Rights): string {
  return [...new Set(rights)].sort().join();
}

const SETS = new Map<string, Rights>();
for (const question of Object.values(QUESTIONS).flat()) {
  for (const { rights } of askingsOf(question)) SETS.set(keyOf(rights), rights);
}
const NAMES = new Map([...SETS.keys()].map((key, i) => [key, `user${i}`]));

export const USERS: ReadonlyMap<string, Rights> = new Map(
  [...SETS].map(([key, rights]) => [NAMES.get(key) as string, rights]),
);

export function userWith(rights: Rights): string {
  const name = NAMES.get(keyOf(rights));
  if (name === undefined) throw new TypeError(`no user has ${rightsText(rights)}`);
  return name;
}

export function jaasText(): string {
  const users = [ROOT, ...USERS.keys()].map((name) => `user_${name}="${name}"`);
  return `org.apache.kafka.common.security.plain.PlainLoginModule required ${users.join(' ')};`;
}
