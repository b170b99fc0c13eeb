/** Plans the ACLs of a restore. A topic's new name must not lift a denial, or allow more without a warning. */
import { aclSubject, type Change } from '../../../admin/apply/plan.ts';
import type { Acl } from '../../../client/admin/acls.ts';
import { coversTopic } from '../../covers-topic.ts';
import { aclSelector } from '../../sync/acls.ts';
import type { Run } from '../run.ts';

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
