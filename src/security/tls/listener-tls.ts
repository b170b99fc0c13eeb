/**
 * One listener's TLS settings on a running node. They track both dynamic configs and the files: a replaced store is
 * reloaded at the next connection. A store that is unreadable or names a different subject is rejected, and the
 * listener keeps its current settings.
 */
import { causeText, type Logger } from '../../base/logger.ts';
import type { BrokerConfig } from '../../config/broker-config.ts';
import { ConfigError } from '../../config/config-error.ts';
import { cryptoModule } from '../../runtime/builtin-modules.ts';
import type { Clock, Files, ServerTls } from '../../runtime/runtime.ts';
import { withDefaultStore } from './default-stores.ts';
import { distrust, purposeProblem, timeProblem } from './distrust.ts';
import { FollowedStores } from './followed-stores.ts';
import { alteredValue, ENGINE, listenerValue, SSL_KEYS } from './listener-keys.ts';
import { type SslValue, serverTls } from './tls-settings.ts';
import { subjectName } from './x509.ts';

const DEFAULT_ENGINE = 'org.apache.kafka.common.security.ssl.DefaultSslEngineFactory';

export interface ListenerTlsOptions {
  /** In upper case. */
  readonly listener: string;
  readonly hasSasl: boolean;
  readonly files: Pick<Files, 'readFileSync' | 'statSync'>;
  readonly clock: Clock;
  readonly logger: Logger;
  /** The system properties in KAFKA_OPTS, which may name a default trust store. */
  readonly systemProperties?: ReadonlyMap<string, string> | undefined;
}

type Peers = 'brokers' | 'nodes';

export class ListenerTls {
  readonly #options: ListenerTlsOptions;
  readonly #ofFile: SslValue;
  #value: SslValue;
  #settings: ServerTls;
  #stores: FollowedStores;
  /** Rejected dynamic configs. Their files may still appear or become valid. */
  #refused: { readonly value: SslValue; readonly stores: FollowedStores } | undefined;
  readonly #isOfControllers: boolean;
  /**
   * The kind of nodes that connect here with the same trust store, and to which outgoing connections present this
   * certificate. Undefined if only clients are known to connect.
   */
  readonly #peers: Peers | undefined;
  /** The dynamic configs that were overridden by the file, as last logged. */
  #left = '';
  /**
   * Why other brokers would reject the start-up certificate. The error is held until it is known whether dynamic
   * configs replace the certificate.
   */
  #doubt: ConfigError | undefined;

  /** Throws a ConfigError if the listener cannot be secured as configured. */
  constructor(config: BrokerConfig, options: ListenerTlsOptions) {
    this.#options = options;
    this.#ofFile = this.#givenIn(config);
    this.#value = this.#ofFile;
    this.#stores = new FollowedStores(this.#value, options);
    this.#isOfControllers = config.controllerListenerNames.includes(options.listener);
    this.#settings = this.#readAtStart();
    this.#peers = peersOf(options.listener, config, this.#settings);
    // Kafka starts a controller regardless of its certificate.
    if (this.#peers === 'brokers')
      this.#doubt = this.#distrusted(this.#settings, this.#settings, options.clock.nowMs());
    if (this.#doubt !== undefined) return;
    this.#warnOfTime(this.#settings, this.#value);
    const unfit = this.#unfit(this.#settings);
    if (unfit !== undefined) options.logger.warn(unfit);
  }

  /** The settings for the next connection. */
  get settings(): ServerTls {
    const refused = this.#refused;
    if (refused?.stores.haveChanged(refused.value)) this.#takeAltered(refused.value, 'its files have changed');
    if (this.#stores.haveChanged(this.#value)) this.#take(this.#value, 'its files have changed');
    return this.#settings;
  }

  /** Throws a ConfigError if the listener could not run with these configs. */
  check(config: BrokerConfig): void {
    const value = this.#valueIn(config);
    if (this.#isSame(value)) return;
    try {
      const [before, next] = [this.settings, this.#read(value)];
      // Other brokers keep the previous trust store and certificates for a while. The previous certificate's expiry is
      // not checked, because that is a reason to renew it.
      this.#checkTrust(next, before, this.#options.clock.nowMs());
      this.#checkTrust(before, next);
      this.#checkSuccessor(next, value);
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      throw new ConfigError(`Validation of dynamic config update of SSLFactory failed: ${error.message}`);
    }
  }

  /**
   * Applies dynamic configs. Configs that another node accepted may be invalid here; they are logged and ignored. The
   * first call, with the dynamic configs found at start-up, throws a ConfigError if other brokers would still reject
   * the certificate.
   */
  update(config: BrokerConfig): void {
    const value = this.#valueIn(config);
    this.#warnOfLeft(this.#givenIn(config), value);
    this.#takeAltered(value, 'its configs have changed');
    const doubt = this.#doubt;
    this.#doubt = undefined;
    if (doubt !== undefined) throw doubt;
  }

  /** Adds the listener's name to errors, because a node has several listeners and most errors name none. */
  #readAtStart(): ServerTls {
    try {
      return this.#read(this.#value);
    } catch (error) {
      const { listener } = this.#options;
      if (!(error instanceof ConfigError) || error.message.includes(`istener ${listener}`)) throw error;
      const hint = error.hint === undefined ? {} : { hint: error.hint };
      throw Object.assign(new ConfigError(`${error.message} (listener ${listener})`, hint), { cause: error });
    }
  }

  #givenIn(config: BrokerConfig): SslValue {
    const { listener, hasSasl, systemProperties } = this.#options;
    return withDefaultStore('trustStore', listenerValue(config, listener, hasSasl), systemProperties);
  }

  #valueIn(config: BrokerConfig): SslValue {
    return alteredValue(this.#ofFile, this.#givenIn(config), this.#isOfControllers);
  }

  #warnOfLeft(given: SslValue, value: SslValue): void {
    const { listener, logger } = this.#options;
    const left = SSL_KEYS.filter((name) => given(name) !== value(name)).join(', ');
    if (left !== '' && left !== this.#left) {
      logger.warn(`Listener ${listener} keeps ${left} as the node's file has it: alter it there, and restart the node`);
    }
    this.#left = left;
  }

  #isSame(value: SslValue): boolean {
    return SSL_KEYS.every((name) => value(name) === this.#value(name));
  }

  #read(value: SslValue): ServerTls {
    const engine = value(ENGINE) ?? DEFAULT_ENGINE;
    if (engine !== DEFAULT_ENGINE) {
      throw new ConfigError(
        `listener ${this.#options.listener} has ${engine} decide whom it trusts, and kts runs no Java`,
        {
          hint: `take ${ENGINE} out, or run this node with Apache Kafka`,
        },
      );
    }
    const settings = serverTls(value, this.#options.files);
    if (settings.cert !== undefined) return settings;
    throw new ConfigError(`listener ${this.#options.listener} speaks SSL, and has no certificate`, {
      hint: 'set ssl.keystore.location and ssl.keystore.password, or ssl.keystore.type=PEM with the certificate itself',
    });
  }

  #takeAltered(value: SslValue, why: string): void {
    const stores = this.#refused?.stores ?? new FollowedStores(null, this.#options);
    this.#refused = undefined;
    if (this.#isSame(value)) return;
    this.#take(value, why, stores);
    if (this.#value === value) this.#stores = stores;
    else this.#refused = { value, stores };
  }

  #take(value: SslValue, why: string, stores = this.#stores): void {
    const { listener, logger } = this.#options;
    const read = (): void => {
      const settings = this.#read(value);
      this.#checkTrust(settings, settings, this.#options.clock.nowMs());
      // If other brokers reject the previous certificate, none relies on its identity.
      if (this.#doubt === undefined) this.#checkSuccessor(settings, value);
      this.#settings = settings;
      this.#value = value;
      this.#doubt = undefined;
      logger.info(`Listener ${listener} has new certificates: ${why}`);
      this.#warnOfTime(settings, value);
    };
    stores.take(value, read, (failure) => {
      logger.error(`Listener ${listener} keeps its certificates, the new ones are refused: ${causeText(failure)}`);
    });
  }

  #checkTrust(shown: ServerTls, trusting: ServerTls, nowMs?: number): void {
    const refusal = this.#distrusted(shown, trusting, nowMs);
    if (refusal !== undefined) throw refusal;
  }

  /** Kafka tests a handshake of the listener with itself, and rejects settings that could not work between brokers. */
  #distrusted(shown: ServerTls, trusting: ServerTls, nowMs?: number): ConfigError | undefined {
    const reason = this.#peers === undefined ? undefined : whyDistrusted(shown, trusting, nowMs);
    if (reason === undefined) return undefined;
    return new ConfigError(
      `Other ${this.#peers} would refuse the certificate of listener ${this.#options.listener}: ${reason}`,
      {
        hint: 'kts certificates show tells what a store or a server.properties has',
      },
    );
  }

  /**
   * Java ignores the key usage of a certificate that is itself in the trust store, but OpenSSL does not. A node starts
   * with such a certificate, which is harmless until it has a kts peer, but does not switch to one.
   */
  #unfit({ cert = [], clientAuth }: ServerTls): string | undefined {
    if (this.#peers === undefined) return undefined;
    const { X509Certificate } = cryptoModule();
    const problems = [cert]
      .flat()
      .map((pem) => purposeProblem(new X509Certificate(pem as string), clientAuth !== 'none'));
    if (problems.includes(undefined)) return undefined;
    return `Other ${this.#peers} of kts would refuse the certificate of listener ${this.#options.listener}: ${problems[0]}`;
  }

  /**
   * As in Kafka, a certificate outside its validity period is accepted on a client listener, and on a broker listener
   * if it is itself in the trust store.
   */
  #warnOfTime({ cert = [] }: ServerTls, value: SslValue): void {
    const { listener, clock, logger } = this.#options;
    const { X509Certificate } = cryptoModule();
    const source = value('ssl.keystore.location') ?? 'ssl.keystore.certificate.chain';
    for (const pem of [cert].flat()) {
      const problem = timeProblem(new X509Certificate(pem as string), clock.nowMs());
      if (problem === undefined) continue;
      logger.warn(`Clients may refuse the certificate of listener ${listener}: ${problem} (${source})`);
    }
  }

  /** Clients identify a node by its names. As in Kafka, a new certificate must keep them unless changes are allowed. */
  #checkSuccessor(next: ServerTls, value: SslValue): void {
    const unfit = this.#unfit(next);
    if (unfit !== undefined && this.#unfit(this.#settings) === undefined) throw new ConfigError(unfit);
    const [old, young] = [identities(this.#settings), identities(next)];
    if (old.length !== young.length) {
      throw new ConfigError(
        `Keystore entries do not match, existing store contains ${old.length} entries, new store contains ${young.length} entries`,
      );
    }
    old.forEach((existing, at) => {
      const { name, alternatives } = young[at] as Identity;
      if (value('ssl.allow.dn.changes') !== 'true' && name.toLowerCase() !== existing.name.toLowerCase()) {
        throw new ConfigError(`Keystore DistinguishedName does not match: existing=${existing.name}, new=${name}`);
      }
      const isMissing = existing.alternatives.some((alternative) => !alternatives.includes(alternative));
      if (value('ssl.allow.san.changes') !== 'true' && isMissing) {
        const [before, after] = [existing.alternatives.join(', '), alternatives.join(', ')];
        throw new ConfigError(`Keystore SubjectAltNames do not match: existing=[${before}], new=[${after}]`);
      }
    });
  }
}

function peersOf(listener: string, config: BrokerConfig, settings: ServerTls): Peers | undefined {
  if (config.isBroker && config.interBrokerListenerName === listener) return 'brokers';
  // A controller need not trust its own certificate. If it does, a change must preserve that.
  const isOfQuorum = config.controllerListenerNames[0] === listener;
  return isOfQuorum && whyDistrusted(settings, settings) === undefined ? 'nodes' : undefined;
}

function whyDistrusted({ cert = [] }: ServerTls, { ca, clientAuth }: ServerTls, nowMs?: number): string | undefined {
  if (ca === undefined) return undefined;
  const authorities = [ca].flat() as string[];
  const trust = { authorities, isAlsoOfClient: clientAuth !== 'none', ...(nowMs === undefined ? {} : { nowMs }) };
  const reasons = ([cert].flat() as string[]).map((chain) => distrust(chain, trust));
  // If there are keys of several types, nodes use only one of them.
  return reasons.includes(undefined) ? undefined : reasons[0];
}

interface Identity {
  readonly name: string;
  readonly alternatives: readonly string[];
}

function identities({ cert = [] }: ServerTls): Identity[] {
  const { X509Certificate } = cryptoModule();
  return [cert].flat().map((pem) => {
    const { raw, subjectAltName } = new X509Certificate(pem as string);
    return { name: subjectName(raw), alternatives: subjectAltName?.split(', ') ?? [] };
  });
}
