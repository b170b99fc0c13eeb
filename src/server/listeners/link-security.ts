/**
 * What this node passes to get to other nodes: the protocol of the listener over which brokers talk, and that of the
 * controllers, with this node's own certificate and credentials. Plain links load nothing.
 */
import { KtsError } from '../../base/kts-error.ts';
import { causeText, type Logger } from '../../base/logger.ts';
import type { BrokerConfig } from '../../config/broker-config.ts';
import { ListenerValues } from '../../config/listener-values.ts';
import type { SecurityProtocol } from '../../config/listeners.ts';
import { type ChannelSecurity, PLAINTEXT } from '../../network/client/channel-security.ts';
import type { ClientTls, Runtime, ServerTls } from '../../runtime/runtime.ts';

export interface LinkSecurity {
  /** Of links to other brokers. */
  readonly brokers: ChannelSecurity;
  readonly controllers: ChannelSecurity;
}

export const PLAIN_LINKS: LinkSecurity = { brokers: PLAINTEXT, controllers: PLAINTEXT };

export interface LinkSecurityOptions {
  readonly config: BrokerConfig;
  /** What the node's own listener of that name shows and trusts now, where it has one. */
  readonly listenerTls: (listener: string) => ServerTls | undefined;
  readonly runtime: Runtime;
  readonly logger: Logger;
  /** Those of KAFKA_OPTS. */
  readonly systemProperties?: ReadonlyMap<string, string> | undefined;
}

interface Way {
  readonly listener: string;
  readonly protocol: SecurityProtocol;
  readonly mechanism: string;
}

/** Rejects with a KtsError where a link cannot be protected as the configuration asks for. */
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
 * A link shows and trusts what its listener does, which takes new files and dynamic configs only after it has checked them. Without
 * such a listener, as from a broker alone to its controllers, the link follows the files that the node's own file names.
 */
function asListener(ofFiles: () => ClientTls, ofListener: () => ServerTls | undefined): () => ClientTls {
  const { verifyHostName = true } = ofFiles();
  const made = new WeakMap<ServerTls, ClientTls>();
  return () => {
    const settings = ofListener();
    if (settings === undefined) return ofFiles();
    const tls = made.get(settings) ?? { ...settings, verifyHostName };
    made.set(settings, tls);
    return tls;
  };
}

async function channelTo(options: LinkSecurityOptions, way: Way): Promise<ChannelSecurity> {
  const { listener, protocol, mechanism } = way;
  if (protocol === 'PLAINTEXT') return PLAINTEXT;
  const { config, runtime, logger, systemProperties } = options;
  const [{ clientSecurity }, { nodeModule }, { secureChannel }] = await Promise.all([
    import('../../security/client-security.ts'),
    import('../../security/sasl/node-jaas.ts'),
    import('../../network/client/secure-channel.ts'),
  ]);
  const values = new ListenerValues(config.values.given, listener);
  const jaas = () => nodeModule({ values, mechanism, files: runtime.files, ...options });
  const value = (name: string): string | null => values.text(name, mechanism);
  const certificatesKept = (failure: unknown): void =>
    logger.error(
      `Links over listener ${listener} keep their certificates, the new ones are refused: ${causeText(failure)}`,
    );
  try {
    const { tls, login } = await clientSecurity({
      protocol,
      mechanism,
      value,
      jaas,
      runtime,
      systemProperties,
      certificatesKept,
    });
    return secureChannel({ login, tls: tls && asListener(tls, () => options.listenerTls(listener)) });
  } catch (error) {
    throw new KtsError(`This node cannot get to others over listener ${listener}: ${causeText(error)}`, {
      cause: error,
      ...(error instanceof KtsError && error.hint !== undefined ? { hint: error.hint } : {}),
    });
  }
}
