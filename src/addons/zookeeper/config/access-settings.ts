/**
 * Settings that restrict access to ZooKeeper. The controller that replaces ZooKeeper cannot enforce them, so they stop
 * the start. Settings that only offer authentication, such as `authProvider.1`, produce a warning.
 */
import { EXIT, KtsError } from '../../../base/kts-error.ts';
import type { Properties } from '../../../config/config-values.ts';

/** Boolean keys of zoo.cfg, and of a broker's server.properties, that restrict access when they are true. */
const RESTRICTING_SWITCHES: ReadonlySet<string> = new Set([
  'sessionRequireClientSASLAuth',
  'enforce.auth.enabled',
  'sslQuorum',
  'quorum.auth.serverRequireSasl',
  'quorum.auth.learnerRequireSasl',
  'zookeeper.set.acl',
  'zookeeper.ssl.client.enable',
]);

/** ZooKeeper accepts unauthenticated clients with these keys too. It never evaluated `requireClientAuthScheme`. */
const OPTIONAL_AUTHENTICATION = /^(?:authProvider\.|requireClientAuthScheme$|quorum\.auth\.enableSasl$)/;

/** Throws for the first setting that restricts access. Returns the warnings for the others. */
export function checkAccessSettings(properties: Properties): string[] {
  const ignored: string[] = [];
  for (const [key, value] of properties) {
    const restricts = RESTRICTING_SWITCHES.has(key)
      ? !/^(?:false)?$/i.test(value)
      : key === 'secureClientPort' && value !== '';
    if (restricts) {
      throw new KtsError(
        `${key}=${value} cannot be enforced: the controller that replaces ZooKeeper accepts every connection`,
        {
          hint: 'remove the key and protect the port with a firewall, or use a KRaft configuration with a secured controller listener',
          exitCode: EXIT.usage,
        },
      );
    }
    if (OPTIONAL_AUTHENTICATION.test(key)) ignored.push(key);
  }
  if (ignored.length === 0) return [];
  return [`Ignoring ${ignored.join(', ')}: the controller that replaces ZooKeeper accepts every connection`];
}
