/**
 * Detects rules that are valid but match nothing, because Kafka reads them differently than intended: an asterisk
 * within a name, a host name, or a list of users. Kafka accepts them silently. A missing permission is noticed
 * eventually, but a deny rule that denies nobody is not.
 */
import type { ResourceAcls } from '../../admin/acls.ts';
import { hostAddress, isAddress } from '../../base/ip-address.ts';
import type { AclEntry, AclResource } from '../../client/admin/acls.ts';

/** Returns one warning per misleading value. */
export function idleRules(rules: readonly ResourceAcls[]): string[] {
  const entries = rules.flatMap((one) => one.entries);
  const found = [
    ...rules.map(({ resource }) => resourceProblem(resource)),
    ...entries.map(({ principal }) => principalProblem(principal)),
    ...entries.map(hostProblem),
  ];
  return [...new Set(found.filter((line) => line !== null))];
}

function resourceProblem({ type, name, pattern }: AclResource): string | null {
  if (!name.endsWith('*') || (name === '*' && pattern === 'LITERAL')) return null;
  const kind = type.toLowerCase().replaceAll('_', ' ');
  const start = name.slice(0, -1);
  if (pattern === 'PREFIXED') {
    const instead = start === '' ? 'for every one leave --resource-pattern-type out' : `write ${start} without it`;
    return `prefixed, '${name}' is a ${kind} whose name has an asterisk; ${instead}`;
  }
  return `'${name}' is one ${kind} with an asterisk in its name; for all that begin so write ${start} with --resource-pattern-type prefixed`;
}

function principalProblem(principal: string): string | null {
  const at = principal.indexOf(':');
  const [type, name] = [principal.slice(0, at), principal.slice(at + 1)];
  if (type !== 'User') {
    return `nobody is ${principal}: brokers call their clients User:NAME, unless they have a principal builder of their own`;
  }
  if (/,\s*User:/i.test(name))
    return `'${principal}' is one user with a comma in the name; name each with an option of its own`;
  if (name.length > 1 && name.endsWith('*')) {
    return `'${principal}' is one user with an asterisk in the name; only User:* stands for others, for all of them`;
  }
  if (/^[\s"']|["']$/.test(name)) return `in '${principal}' quotation marks and blanks belong to the name of the user`;
  return null;
}

function hostProblem({ host, permission }: AclEntry): string | null {
  // The broker itself rejects an invalid range.
  if (host === '*' || host.includes('/')) return null;
  const isOne = isAddress(host);
  if (isOne && hostAddress(host) === host) return null;
  const effect = permission === 'DENY' ? 'this rule denies nobody' : 'this rule allows nobody';
  const instead = isOne ? `write ${hostAddress(host)}` : 'write an address, or a range such as 10.0.0.0/8';
  return `no client comes from '${host}', and ${effect}; ${instead}`;
}
