/** Validates the host names, user names and validity period given to `kts certificates create`. */
import { isAddress } from '../../base/ip-address.ts';
import { usageError } from '../../cli/command-error.ts';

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
      throw usageError(`invalid host name or address '${host}'`, 'for example: --host kafka1.example.com 10.0.0.1');
  }
  if (RESERVED.includes(hosts[0] ?? ''))
    throw usageError(`the node name '${hosts[0]}' is reserved`, 'give the full host name first');
  return [...new Set(hosts.includes('localhost') ? [...hosts, ...LOCAL] : hosts)];
}

export function checkUsers(values: readonly string[]): readonly string[] {
  const users = [...new Set(listed(values))];
  for (const user of users) {
    if (!USER.test(user)) throw usageError(`invalid user name '${user}'`, 'use letters, digits and . _ - @');
    if (RESERVED.includes(user)) throw usageError(`the user name '${user}' is reserved`, 'choose another name');
  }
  return users;
}

export function checkDays(days: number): number {
  if (days >= 1 && days <= MAX_DAYS) return days;
  throw usageError(`invalid --days ${days}`, `use a number from 1 to ${MAX_DAYS}`);
}
