/** Warns about unprotected listeners that other machines can reach, because the operator may not be aware of them. */
import { addressText } from '../../base/address-text.ts';
import type { BrokerConfig } from '../../config/broker-config.ts';
import type { Listener } from '../../network/server/request-server.ts';

const isLoopback = (host: string) => /^(?:localhost$|127\.|::1$|::ffff:127\.)/i.test(host);

/** Returns the log line, or undefined if every listener is protected or bound to loopback. */
export function openListenersWarning(config: BrokerConfig, bound: readonly Listener[]): string | undefined {
  // With an authorizer, an anonymous client can do only what the ACLs allow User:ANONYMOUS.
  if (config['authorizer.class.name'] !== '') return undefined;
  const plaintext = new Set(
    config.listeners.filter(({ securityProtocol }) => securityProtocol === 'PLAINTEXT').map(({ listener }) => listener),
  );
  const open = bound.filter(({ name, host }) => plaintext.has(name) && !isLoopback(host));
  if (open.length === 0) return undefined;
  const where = open.map((listener) => `${listener.name} (${addressText(listener)})`).join(' and ');
  return (
    `Every client that reaches ${where} from another machine may do everything: no encryption, no log-in, no authorizer. ` +
    'docs/guides/security.md changes that in ten commands'
  );
}
