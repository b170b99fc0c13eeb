/** Tells of listeners that serve other machines without any protection, since people may not know that theirs do. */
import { addressText } from '../../base/address-text.ts';
import type { BrokerConfig } from '../../config/broker-config.ts';
import type { Listener } from '../../network/server/request-server.ts';

const isLoopback = (host: string) => /^(?:localhost$|127\.|::1$|::ffff:127\.)/i.test(host);

/** One sentence for the log; undefined where every listener is protected or for this machine alone. */
export function openListenersWarning(config: BrokerConfig, bound: readonly Listener[]): string | undefined {
  // With an authorizer a client that nobody knows may do what ACLs give to User:ANONYMOUS.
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
