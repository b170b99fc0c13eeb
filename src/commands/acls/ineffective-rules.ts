/**
 * Detects rules that are valid but match nothing, because Kafka reads them differently than intended: an asterisk
 * within a name, a host name, or a list of users. Kafka accepts them silently. A missing permission is noticed
 * eventually, but a deny rule that denies nobody is not.
 */
import type { ResourceAcls } from '../../admin/acls.ts';
import { hostAddress, isAddress } from '../../base/ip-address.ts';
import type { AclEntry, AclResource } from '../../client/admin/acls.ts';

/** Returns one warning per misleading value. */
export function ineffectiveRules(rules: readonly ResourceAcls[]): string[] {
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
    const instead = start === '' ? 'omit --resource-pattern-type to match all names' : `use ${start} as the prefix`;
    return `the prefix '${name}' matches only a ${kind} with a literal asterisk in its name; ${instead}`;
  }
  return `'${name}' matches only the ${kind} with a literal asterisk in its name; to match by prefix, use ${start} with --resource-pattern-type prefixed`;
}

function principalProblem(principal: string): string | null {
  const at = principal.indexOf(':');
  const [type, name] = [principal.slice(0, at), principal.slice(at + 1)];
  if (type !== 'User') {
    return `${principal} matches no client: principals have the form User:NAME, unless the brokers use a custom principal builder`;
  }
  if (/,\s*User:/i.test(name))
    return `'${principal}' is a single user with a comma in the name; repeat the option for each user`;
  if (name.length > 1 && name.endsWith('*')) {
    return `'${principal}' is a single user with an asterisk in the name; the only wildcard is User:*`;
  }
  if (/^[\s"']|["']$/.test(name)) return `in '${principal}' the quotation marks and spaces are part of the user name`;
  return null;
}

function hostProblem({ host, permission }: AclEntry): string | null {
  // The broker itself rejects an invalid range.
  if (host === '*' || host.includes('/')) return null;
  const isOne = isAddress(host);
  if (isOne && hostAddress(host) === host) return null;
  const effect = permission === 'DENY' ? 'this rule denies nobody' : 'this rule allows nobody';
  const instead = isOne ? `use ${hostAddress(host)}` : 'use an IP address, or a range such as 10.0.0.0/8';
  return `'${host}' matches no client address, so ${effect}; ${instead}`;
}
