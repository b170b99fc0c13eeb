/** Creates the source's ACLs in the target, and deletes those that it has created once the source has revoked them. */
import { counted } from '../../base/plural.ts';
import { throwFirstError } from '../../base/throw-first.ts';
import { type Acl, createAcls, deleteAcls, describeAcls } from '../../client/admin/acls.ts';
import type { Problem } from '../problems.ts';
import type { Copier } from '../run/copier.ts';
import { groupSelector, type MirrorOptions, type Selection, topicSelector } from '../settings.ts';
import type { MirrorState } from '../state/state.ts';

function keyOf({ resource: { type, name, pattern }, entry: { principal, host, operation, permission } }: Acl): string {
  return JSON.stringify({ resource: { type, name, pattern }, entry: { principal, host, operation, permission } });
}

/** A prefix or a wildcard may cover selected resources. It covers others too, so every denial that limits it is needed. */
export function aclSelector(selection: Selection): (acl: Acl) => boolean {
  const selectors = { TOPIC: topicSelector(selection), GROUP: groupSelector(selection), TRANSACTIONAL_ID: () => true };
  return ({ resource: { type, name, pattern }, entry }) =>
    type in selectors &&
    (entry.permission === 'DENY' ||
      pattern === 'PREFIXED' ||
      name === '*' ||
      selectors[type as keyof typeof selectors](name));
}

export async function syncAcls(
  { source, target, selection, report }: MirrorOptions,
  state: MirrorState,
  copier: Copier,
): Promise<Problem[]> {
  const [all, present] = await Promise.all([describeAcls(source), describeAcls(target)]);
  const [inSource, inTarget] = [new Set(all.map(keyOf)), new Set(present.map(keyOf))];
  const missing = all.filter(aclSelector(selection)).filter((acl) => !inTarget.has(keyOf(acl)));
  const revoked = state.names('acl').flatMap((key): Acl[] => (inSource.has(key) ? [] : [JSON.parse(key)]));
  if (missing.length === 0 && revoked.length === 0) return [];
  // After a crash, an ACL without an entry would never be revoked.
  for (const acl of missing) state.set('acl', [keyOf(acl)], {});
  await copier.saved();
  // In this order, no step allows more than the old or the new ACLs do.
  const steps = [
    [deleteAcls, revoked, 'ALLOW'],
    [createAcls, missing, 'DENY'],
    [createAcls, missing, 'ALLOW'],
    [deleteAcls, revoked, 'DENY'],
  ] as const;
  for (const [change, acls, permission] of steps) {
    const part = acls.filter(({ entry }) => entry.permission === permission);
    if (part.length > 0) throwFirstError(await change(target, part));
  }
  for (const acl of revoked) state.set('acl', [keyOf(acl)], undefined);
  report(`created ${counted(missing.length, 'ACL')}, and deleted ${revoked.length} that the source has revoked`);
  return [];
}
