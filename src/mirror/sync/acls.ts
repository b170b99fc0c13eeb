/** Creates the source's ACLs in the target, and deletes those that it has created once the source has revoked them. */
import { counted } from '../../base/plural.ts';
import { throwFirstError } from '../../base/throw-first.ts';
import { type Acl, createAcls, deleteAcls, describeAcls } from '../../client/admin/acls.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { prefixOf, type ReplicationPolicy, targetTopicOf } from '../mirror-maker/policy.ts';
import { note, type Problem } from '../problems.ts';
import type { Copier } from '../run/copier.ts';
import { groupSelector, type MirrorOptions, type Selection, topicSelector } from '../settings.ts';
import type { MirrorState } from '../state/state.ts';

function keyOf({ resource: { type, name, pattern }, entry: { principal, host, operation, permission } }: Acl): string {
  return JSON.stringify({ resource: { type, name, pattern }, entry: { principal, host, operation, permission } });
}

/** A prefix or a wildcard may cover selected resources. It covers others too, so every denial that limits it is needed. */
function aclSelector(selection: Selection): (acl: Acl) => boolean {
  const selectors = { TOPIC: topicSelector(selection), GROUP: groupSelector(selection), TRANSACTIONAL_ID: () => true };
  return ({ resource: { type, name, pattern }, entry }) =>
    type in selectors &&
    (entry.permission === 'DENY' ||
      pattern === 'PREFIXED' ||
      name === '*' ||
      selectors[type as keyof typeof selectors](name));
}

/**
 * Returns what MirrorMaker creates for an ACL: literal topic ACLs under the new name, which never allow writing. Denials of
 * prefixes and wildcards are added, because the copied ACLs would allow more without them.
 */
export function remoteAcls(policy: ReplicationPolicy, { resource, entry }: Acl): Acl[] {
  if (resource.type !== 'TOPIC') return [];
  const [prefix, isLiteral] = [prefixOf(policy), resource.pattern === 'LITERAL'];
  const isWildcard = isLiteral && resource.name === '*';
  const name = isLiteral && !isWildcard ? targetTopicOf(policy, resource.name) : `${prefix}${resource.name}`;
  if (entry.permission === 'DENY') {
    const renamed = isWildcard && prefix !== '' ? ({ name: prefix, pattern: 'PREFIXED' } as const) : { name };
    return [{ resource: { ...resource, ...renamed }, entry }];
  }
  if (!isLiteral || entry.operation === 'WRITE' || (isWildcard && prefix !== '')) return [];
  const operation = entry.operation === 'ALL' ? 'READ' : entry.operation;
  return [{ resource: { ...resource, name }, entry: { ...entry, operation } }];
}

/** MirrorMaker copies ACLs by default, so a flow accepts a cluster without an authorizer, and gets undefined for it. */
async function aclsOf(cluster: ClusterClient, isOptional: boolean): Promise<Acl[] | undefined> {
  try {
    return await describeAcls(cluster);
  } catch (error) {
    if (isOptional && error instanceof KafkaError && error.code === ErrorCode.SECURITY_DISABLED) return undefined;
    throw error;
  }
}

export async function syncAcls(
  { source, target, selection, report }: MirrorOptions,
  state: MirrorState,
  copier: Copier,
): Promise<Problem[]> {
  const { policy } = selection;
  const all = await aclsOf(source, policy !== undefined);
  if (all === undefined) return [];
  const copiesOf = (acl: Acl): Acl[] => (policy === undefined ? [acl] : remoteAcls(policy, acl));
  const wanted = all.filter(aclSelector(selection)).flatMap(copiesOf);
  const present = await aclsOf(target, policy !== undefined);
  if (present === undefined)
    return wanted.length === 0
      ? []
      : [note("the target has no authorizer, so the source's ACLs do not protect the copies")];
  const [inSource, inTarget] = [new Set(all.flatMap(copiesOf).map(keyOf)), new Set(present.map(keyOf))];
  const missing = wanted.filter((acl) => !inTarget.has(keyOf(acl)));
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
