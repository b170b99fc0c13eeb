/** Finds the address of a client behind reverse proxies. The sign-in limits and the audit log depend on it. */

import { addressRange, isRange } from '../../../../base/address-range.ts';
import { hostAddress, isAddress } from '../../../../base/ip-address.ts';
import { tryOr } from '../../../../base/try-or.ts';

/** Whether the text is an address or a CIDR range. */
export function isValidProxy(proxy: string): boolean {
  return tryOr(() => (isRange(proxy) ? addressRange(proxy) !== undefined : isAddress(proxy)), false);
}

/** Some proxies, such as Azure's Application Gateway, add the client's port. */
function withoutPort(hop: string): string {
  const [, inBrackets, beforePort] = /^\[(.*)\](?::\d+)?$|^([\d.]+):\d+$/.exec(hop) ?? [];
  return inBrackets ?? beforePort ?? hop;
}

/** Each proxy appends the address of its client, so the entries before the first untrusted one could be forged. */
export function clientAddress(peer: string, forwardedFor: string, trustedProxies: readonly string[]): string {
  let address = hostAddress(peer);
  const isPeer = (proxy: string) =>
    isRange(proxy) ? addressRange(proxy).contains(address) : hostAddress(proxy) === address;
  for (const hop of forwardedFor.split(',').reverse()) {
    const next = withoutPort(hop.trim());
    if (!isAddress(next) || !trustedProxies.some(isPeer)) break;
    address = hostAddress(next);
  }
  return address;
}
