/** Resolves names and addresses with the machine's resolver. Nothing here rejects. */
import { nodeTimers } from './node/node-timers.ts';

/** Whether a name is an address or leads to one. */
export async function isResolvable(host: string): Promise<boolean> {
  return (await addressesOf(host)).length > 0;
}

/** The addresses of a host, in the form in which sockets report them; none when the name cannot be resolved. */
export async function addressesOf(host: string): Promise<readonly string[]> {
  const { promises } = process.getBuiltinModule('node:dns');
  const { SocketAddress } = process.getBuiltinModule('node:net');
  try {
    const found = await promises.lookup(host, { all: true });
    return found.map(({ address, family }) => {
      const plain = new SocketAddress({ address, family: family === 6 ? 'ipv6' : 'ipv4' }).address;
      return plain.startsWith('::ffff:') && plain.includes('.') ? plain.slice(7) : plain;
    });
  } catch {
    return [];
  }
}

/** A resolver that does not answer must not delay the start of a node for longer. */
const NAME_TIMEOUT_MS = 2_000;

/**
 * The machine's canonical name, like Java's `getCanonicalHostName`: the name that belongs to the address of its host
 * name. Without such a name it is the address, and without an address the host name.
 */
export async function canonicalHostName(hostname: string): Promise<string> {
  const { promises } = process.getBuiltinModule('node:dns');
  const [address] = await addressesOf(hostname);
  if (address === undefined) return hostname;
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
