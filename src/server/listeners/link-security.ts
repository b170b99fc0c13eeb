/**
 * Secures this node's connections to other nodes, using the protocols of the inter-broker and controller listeners and
 * the node's own certificate and credentials. Plaintext connections load no security code.
 */
import { KtsError } from '../../base/kts-error.ts';
import { causeText, type Logger } from '../../base/logger.ts';
import { getOrCreate } from '../../base/maps.ts';
import type { BrokerConfig } from '../../config/broker-config.ts';
import { SECURITY_LEVEL } from '../../config/keys/kts-keys.ts';
import { ListenerValues } from '../../config/listener-values.ts';
import type { SecurityProtocol } from '../../config/listeners.ts';
import { type ChannelSecurity, PLAINTEXT } from '../../network/client/channel-security.ts';
import type { ClientTls, Runtime, ServerTls } from '../../runtime/runtime.ts';

export interface LinkSecurity {
  /** For connections to other brokers. */
  readonly brokers: ChannelSecurity;
  readonly controllers: ChannelSecurity;
}

export const PLAIN_LINKS: LinkSecurity = { brokers: PLAINTEXT, controllers: PLAINTEXT };

export interface LinkSecurityOptions {
  readonly config: BrokerConfig;
  /** Returns the current TLS settings of the node's own listener with that name, if it has one. */
  readonly listenerTls: (listener: string) => ServerTls | undefined;
  readonly runtime: Runtime;
  readonly logger: Logger;
  /** The system properties in KAFKA_OPTS. */
  readonly systemProperties?: ReadonlyMap<string, string> | undefined;
}

interface LinkTarget {
  readonly listener: string;
  readonly protocol: SecurityProtocol;
  readonly mechanism: string;
}

/** Rejects with a KtsError if a connection cannot be secured as configured. */
export async function linkSecurity(options: LinkSecurityOptions): Promise<LinkSecurity> {
  const { config } = options;
  const name = config.interBrokerListenerName;
  const [controllerListener = 'CONTROLLER'] = config.controllerListenerNames;
  const brokers = await channelTo(options, {
    listener: name,
    protocol: config.brokerListeners.find(({ listener }) => listener === name)?.securityProtocol ?? 'PLAINTEXT',
    mechanism: config['sasl.mechanism.inter.broker.protocol'],
  });
  const controllers = await channelTo(options, {
    listener: controllerListener,
    protocol: config.controllerListenerProtocol,
    mechanism: config['sasl.mechanism.controller.protocol'],
  });
  return { brokers, controllers };
}

/**
 * Outgoing connections use the listener's certificates and trust store, because the listener validates new files and
 * dynamic configs before it applies them. Without such a listener, as on a broker-only node that connects to
 * controllers, they track the stores named in the node's properties file.
 */
function asListener(ofFiles: () => ClientTls, ofListener: () => ServerTls | undefined): () => ClientTls {
  const { verifyHostName = true } = ofFiles();
  const made = new WeakMap<ServerTls, ClientTls>();
  return () => {
    const settings = ofListener();
    if (settings === undefined) return ofFiles();
    return getOrCreate(made, settings, () => ({ ...settings, verifyHostName }));
  };
}

async function channelTo(options: LinkSecurityOptions, target: LinkTarget): Promise<ChannelSecurity> {
  const { listener, protocol, mechanism } = target;
  if (protocol === 'PLAINTEXT') return PLAINTEXT;
  const { config, runtime, logger, systemProperties } = options;
  const [{ clientSecurity }, { nodeModule }, { secureChannel }] = await Promise.all([
    import('../../security/client-security.ts'),
    import('../../security/sasl/node-jaas.ts'),
    import('../../network/client/secure-channel.ts'),
  ]);
  const values = new ListenerValues(config.values.given, listener);
  const jaas = () => nodeModule({ values, mechanism, files: runtime.files, ...options });
  const value = (name: string): string | null =>
    name === SECURITY_LEVEL ? (config.values.given.get(name) ?? null) : values.text(name, mechanism);
  const onReloadFailure = (failure: unknown): void =>
    logger.error(
      `Outgoing connections for listener ${listener} keep their certificates because the new ones were rejected: ${causeText(failure)}`,
    );
  try {
    const { tls, login } = await clientSecurity({
      protocol,
      mechanism,
      value,
      jaas,
      runtime,
      systemProperties,
      onReloadFailure,
    });
    return secureChannel({ login, tls: tls && asListener(tls, () => options.listenerTls(listener)) });
  } catch (error) {
    throw new KtsError(`This node cannot connect to other nodes through listener ${listener}: ${causeText(error)}`, {
      cause: error,
      ...(error instanceof KtsError && error.hint !== undefined ? { hint: error.hint } : {}),
    });
  }
}
