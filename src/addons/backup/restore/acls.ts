/** Plans the ACLs of a restore. A topic's new name must not lift a denial, or allow more without a warning. */

import { aclSubject, type Change } from '../../../admin/apply/plan.ts';
import type { Acl } from '../../../client/admin/acls.ts';
import { configValues, ResourceType } from '../../../client/admin/configs.ts';
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import { coversTopic } from '../../mirror/covers-topic.ts';
import { aclSelector } from '../../mirror/sync/acls.ts';
import type { Run } from '../run.ts';
import { isClusterAcl } from '../store/manifest.ts';

const OPEN_BY_DEFAULT = 'allow.everyone.if.no.acl.found';

const isDenial = ({ entry }: Acl): boolean => entry.permission === 'DENY';

function creationOf(acl: Acl): Change {
  return { type: 'createAcl', action: 'create', subject: aclSubject(acl), acl, settings: [] };
}

/**
 * Returns the missing ACLs in two steps: the denials, and the ACLs that may be created once all denials exist. `names`
 * has the target's name of each restored topic, by its name in the backup.
 */
export function planAcls(
  acls: readonly Acl[],
  present: readonly Acl[],
  names: ReadonlyMap<string, string>,
  run: Run,
): Change[][] {
  const isSelected = aclSelector(run.selection);
  const taken = new Set(names.values());
  const renames = [...names].filter(([from, to]) => from !== to);
  const forTopic = (acl: Acl, name: string): Acl => ({ ...acl, resource: { type: 'TOPIC', name, pattern: 'LITERAL' } });
  const wanted = acls.flatMap((acl): Acl[] => {
    const { type, name, pattern } = acl.resource;
    if (isClusterAcl(acl)) return [];
    if (isDenial(acl)) {
      const escaping = renames.filter(([from, to]) => coversTopic(acl, from) && !coversTopic(acl, to));
      return [acl, ...escaping.map(([, to]) => forTopic(acl, to))];
    }
    if (type === 'TOPIC' && pattern === 'LITERAL') {
      const to = names.get(name);
      if (to !== undefined) return [forTopic(acl, to)];
      if (taken.has(name)) return [];
    }
    return isSelected(acl) ? [acl] : [];
  });
  const prefixes = wanted.filter((acl) => !isDenial(acl) && acl.resource.pattern === 'PREFIXED');
  const exposed = renames.filter(([from, to]) =>
    prefixes.some((acl) => coversTopic(acl, to) && !coversTopic(acl, from)),
  );
  run.warnOf(
    exposed.map(([, to]) => to),
    'topic',
    (topics) => `prefixed ACLs that did not cover the old name allow access to ${topics}`,
  );
  const missing = new Map(wanted.map((acl) => [aclSubject(acl), acl]));
  for (const acl of present) missing.delete(aclSubject(acl));
  const { denials = [], others = [] } = Object.groupBy(missing.values(), (acl) =>
    isDenial(acl) ? 'denials' : 'others',
  );
  return [denials.map(creationOf), others.map(creationOf)];
}

/** Brokers report the key without its value if it is set. */
async function mayBeOpenByDefault(cluster: ClusterClient): Promise<boolean> {
  const id = cluster.metadata.brokers[0]?.id ?? 0;
  const [values] = await configValues(cluster, id, ResourceType.broker, [String(id)], [OPEN_BY_DEFAULT]);
  return !(values instanceof Map) || (values.has(OPEN_BY_DEFAULT) && values.get(OPEN_BY_DEFAULT) !== 'false');
}

/**
 * Plans the ACLs of the cluster, in the same two steps. No request reveals a client's own principal, so every ACL that
 * could revoke its Alter permission is left to the user, together with the permissions that such a denial limits.
 */
export async function planClusterAcls(cluster: ClusterClient, acls: readonly Acl[], present: readonly Acl[]) {
  const isOfCluster = ({ resource }: Acl) => resource.type === 'CLUSTER';
  const absent = new Map(acls.filter(isClusterAcl).map((acl) => [aclSubject(acl), acl]));
  for (const acl of present) absent.delete(aclSubject(acl));
  const own = [...absent.values()].filter(isOfCluster);
  const closes = own.length > 0 && !present.some(isOfCluster) && (await mayBeOpenByDefault(cluster));
  const denied = own.flatMap((acl) =>
    isDenial(acl) && ['ALL', 'ALTER'].includes(acl.entry.operation) ? acl.entry.principal : [],
  );
  const held = own.filter(
    ({ entry: { principal } }) =>
      closes || denied.some((one) => one === principal || [one, principal].includes('User:*')),
  );
  const reason = closes
    ? `the first cluster ACL could lock out those who rely on ${OPEN_BY_DEFAULT}; add ACLs for yourself and the brokers, and run again with --resume`
    : 'a denial of Alter could lock you out; add it with kts acls';
  const safe = [...absent.values()].filter((acl) => !held.includes(acl));
  return {
    steps: [safe.filter(isDenial).map(creationOf), safe.filter((acl) => !isDenial(acl)).map(creationOf)],
    missing: held.map((acl) => `${aclSubject(acl)} is not restored, because ${reason}`),
  };
}
