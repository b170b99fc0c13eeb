/** Validates the host names, user names and validity period given to `kts certificates create`. */
import { isAddress } from '../../base/ip-address.ts';
import { usageError } from '../../console/command-error.ts';

const RESERVED = ['authority', 'nodes'];
/** A user name must be a valid folder name, and need no escaping in any notation for distinguished names. */
const USER = /^\w[\w.@-]*$/;
const HOST = /^(?:\*\.)?(?:[a-z\d_](?:[a-z\d_-]*[a-z\d_])?\.)*[a-z\d_](?:[a-z\d_-]*[a-z\d_])?$/i;
/** A certificate for localhost also covers both loopback addresses. */
const LOCAL = ['localhost', '127.0.0.1', '::1'];
const MAX_DAYS = 3650;

const listed = (values: readonly string[]) => values.flatMap((value) => value.split(',')).filter((name) => name !== '');

export function checkHosts(values: readonly string[]): readonly string[] {
  const hosts = listed(values);
  for (const host of hosts) {
    if (isAddress(host)) continue;
    const isWrong = !HOST.test(host) || /^[\d.]+$/.test(host);
    if (isWrong)
      throw usageError(`'${host}' is no host name or address`, 'for example: --host kafka1.example.com 10.0.0.1');
  }
  if (RESERVED.includes(hosts[0] ?? ''))
    throw usageError(`no node can be named ${hosts[0]}`, 'name its full host name first');
  return [...new Set(hosts.includes('localhost') ? [...hosts, ...LOCAL] : hosts)];
}

export function checkUsers(values: readonly string[]): readonly string[] {
  const users = [...new Set(listed(values))];
  for (const user of users) {
    if (!USER.test(user)) throw usageError(`'${user}' cannot name a user`, 'letters, digits and . _ - @ can');
    if (RESERVED.includes(user)) throw usageError(`no user can be named ${user}`, 'choose another name');
  }
  return users;
}

export function checkDays(days: number): number {
  if (days >= 1 && days <= MAX_DAYS) return days;
  throw usageError(`certificates cannot be valid for ${days} days`, `from 1 to ${MAX_DAYS}`);
}
