/** Resolves host names and addresses with the system resolver. These functions never reject. */
import { nodeTimers } from '../node/node-timers.ts';
import { plainAddress } from './socket-options.ts';

/** Reports whether the host is an IP address or resolves to one. */
export async function isResolvable(host: string): Promise<boolean> {
  return (await addressesOf(host)).length > 0;
}

/** Returns a host's addresses in the format that sockets report, or an empty array if the name does not resolve. */
export async function addressesOf(host: string): Promise<readonly string[]> {
  const { promises } = process.getBuiltinModule('node:dns');
  const { SocketAddress } = process.getBuiltinModule('node:net');
  try {
    const found = await promises.lookup(host, { all: true });
    return found.map(({ address, family }) =>
      plainAddress(new SocketAddress({ address, family: family === 6 ? 'ipv6' : 'ipv4' }).address),
    );
  } catch {
    return [];
  }
}

/** The longest that an unresponsive resolver may delay a node's start-up. */
const NAME_TIMEOUT_MS = 2_000;

/**
 * Returns the machine's canonical name, like Java's `getCanonicalHostName`: the reverse lookup of its host name's
 * address. Falls back to the address, and then to the host name.
 */
export async function canonicalHostName(hostname: string): Promise<string> {
  const [address] = await addressesOf(hostname);
  return address === undefined ? hostname : nameOf(address);
}

/** Returns the canonical name of each of the host's addresses, or the host itself if it does not resolve. */
export async function canonicalHostNames(host: string): Promise<string[]> {
  const names = await Promise.all((await addressesOf(host)).map(nameOf));
  return names.length === 0 ? [host] : [...new Set(names)];
}

/** Returns the result of the reverse lookup if that name leads back to the address, and otherwise the address. */
async function nameOf(address: string): Promise<string> {
  const { promises } = process.getBuiltinModule('node:dns');
  const late = Promise.withResolvers<string>();
  const timer = nodeTimers.after(NAME_TIMEOUT_MS, () => late.resolve(address));
  try {
    const named = promises.lookupService(address, 0).then(
      async (found) => ((await addressesOf(found.hostname)).includes(address) ? found.hostname : address),
      () => address,
    );
    return await Promise.race([named, late.promise]);
  } finally {
    timer.cancel();
  }
}
