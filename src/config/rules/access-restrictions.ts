/**
 * Enforces one rule for every source of configuration: a setting that restricts access either takes effect or stops the
 * node from starting, because a warning in the log might be read too late.
 *
 * Files, overrides and the variables of container images all become broker properties and Java system properties, which
 * the node passes here before it opens a port. Dynamic configs are checked when they are altered and again at startup.
 *
 * A setting restricts access if Apache Kafka would enforce it on the same node. A TLS setting on a node without a TLS
 * listener restricts nothing in Kafka either; `configReport` reports such settings.
 */
import { EXIT, KtsError } from '../../base/kts-error.ts';
import type { BrokerConfig } from '../broker-config.ts';
import { type DynamicBrokerConfigs, usableConfigs, withoutListenerPrefix } from '../config-layers.ts';
import type { Properties } from '../config-values.ts';
import { isIneffectiveDynamicConfig } from '../keys/ineffective-keys.ts';
import { IGNORE_DYNAMIC_ACCESS_CONFIGS } from '../keys/kts-keys.ts';
import { enablesMechanism, ListenerValues } from '../listener-values.ts';
import { ENSEMBLE_LISTENER, type Endpoint } from '../listeners.ts';

const STANDARD_AUTHORIZER = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer';

/** The part of a node that a setting acts on. */
type Scope = 'node' | 'acls' | 'tls' | 'sasl' | 'oauth' | 'kerberos';

interface Plugin {
  readonly scope: Scope;
  /** The values whose behaviour is built into kts. */
  readonly builtIn: readonly string[];
  /** What would go wrong if the node started without the plugin. */
  readonly consequence: string;
  readonly hint?: string;
}

const SECURITY = 'org.apache.kafka.common.security';

/** Keys that name Java code which decides who may connect, or what a client may do. */
const PLUGINS: Readonly<Record<string, Plugin>> = {
  'authorizer.class.name': {
    scope: 'node',
    builtIn: [
      STANDARD_AUTHORIZER,
      'kafka.security.authorizer.AclAuthorizer',
      'kafka.security.auth.SimpleAclAuthorizer',
    ],
    consequence: `the built-in authorizer is ${STANDARD_AUTHORIZER}`,
    hint: 'use the built-in authorizer, or run this node with Apache Kafka',
  },
  'principal.builder.class': {
    scope: 'acls',
    builtIn: [`${SECURITY}.authenticator.DefaultKafkaPrincipalBuilder`],
    consequence: 'ACLs would not match their principals',
    hint: 'remove the key if your ACLs use certificate or SASL user names (see ssl.principal.mapping.rules), or run this node with Apache Kafka',
  },
  'create.topic.policy.class.name': { scope: 'node', builtIn: [], consequence: 'any topic could be created' },
  'alter.config.policy.class.name': { scope: 'node', builtIn: [], consequence: 'any config could be altered' },
  'sasl.oauthbearer.jwt.validator.class': {
    scope: 'oauth',
    builtIn: [`${SECURITY}.oauthbearer.DefaultJwtValidator`, `${SECURITY}.oauthbearer.BrokerJwtValidator`],
    consequence: 'tokens that it rejects would be accepted',
  },
  'ssl.engine.factory.class': {
    scope: 'tls',
    builtIn: [`${SECURITY}.ssl.DefaultSslEngineFactory`],
    consequence: 'certificates that it rejects would be accepted',
  },
  'ssl.trustmanager.algorithm': {
    scope: 'tls',
    builtIn: ['PKIX', 'SunPKIX', 'X509', 'X.509', 'SunX509'],
    consequence: 'certificates that it rejects would be accepted',
  },
};

/** Keys that decide who may connect or what a client may do, and that kts implements. */
const ACCESS_KEYS: readonly (readonly [RegExp, Scope])[] = [
  [/^(?:super\.users|allow\.everyone\.if\.no\.acl\.found)$/, 'acls'],
  [/^ssl\.(?:client\.auth|principal\.mapping\.rules|enabled\.protocols|cipher\.suites|truststore\..*)$/, 'tls'],
  [
    /^(?:sasl\.(?:enabled\.mechanisms|jaas\.config|server\.callback\.handler\.class)|connections\.max\.reauth\.ms)$/,
    'sasl',
  ],
  [
    /^sasl\.oauthbearer\.(?:expected\..*|allow\.unverified\..*|jwks\.endpoint\.url|sub\.claim\.name|clock\.skew\.seconds)$/,
    'oauth',
  ],
  [/^sasl\.kerberos\.principal\.to\.local\.rules$/, 'kerberos'],
];

/** The families of keys that configure authentication, encryption, or limits on connections. */
const SECURITY_KEY = /ssl\.|sasl\.|security|authorizer|principal|listeners|reauth|delegation\.token|max\.connection/;

interface JavaRestriction {
  readonly applies: (config: BrokerConfig, value: string) => boolean;
  readonly hint: string;
}

const onTls = (config: BrokerConfig): boolean => isInScope('tls', '', config);

/** These switches configure a ZooKeeper server, so they concern only a controller that replaces one. */
const ZOOKEEPER_SWITCH: JavaRestriction = {
  applies: (config, value) =>
    value.toLowerCase() === 'true' && !config.isBroker && config.controllerListenerNames.includes(ENSEMBLE_LISTENER),
  hint: 'remove it and protect the port with a firewall, or use a KRaft configuration with a secured controller listener',
};

/** Java system properties that restrict access in a JVM and have no counterpart in Node.js. */
const JAVA_RESTRICTIONS: Readonly<Record<string, JavaRestriction>> = {
  'java.security.manager': {
    applies: (_, value) => value !== 'allow' && value !== 'disallow',
    hint: 'remove it, or run this node with Apache Kafka',
  },
  'java.security.properties': {
    applies: onTls,
    hint: 'remove it, and restrict TLS with ssl.enabled.protocols and ssl.cipher.suites',
  },
  'jdk.tls.server.protocols': {
    applies: (config) => onTls(config) && !config.values.given.has('ssl.enabled.protocols'),
    hint: 'set ssl.enabled.protocols instead',
  },
  'jdk.tls.server.cipherSuites': {
    applies: (config) => onTls(config) && config['ssl.cipher.suites'].length === 0,
    hint: 'set ssl.cipher.suites instead',
  },
  'com.sun.net.ssl.checkRevocation': {
    applies: (config, value) => value.toLowerCase() === 'true' && onClientCertificates(config),
    hint: 'kts does not check certificate revocation; remove it and deny revoked clients with ACLs, or run this node with Apache Kafka',
  },
  'zookeeper.sessionRequireClientSASLAuth': ZOOKEEPER_SWITCH,
  'zookeeper.enforce.auth.enabled': ZOOKEEPER_SWITCH,
  'zookeeper.sslQuorum': ZOOKEEPER_SWITCH,
};

/** Returns the value of `ssl.client.auth` that is in effect on a listener. */
export function clientAuthOf(config: BrokerConfig, { listener, securityProtocol }: Endpoint): string {
  if (!securityProtocol.endsWith('SSL')) return 'none';
  const values = new ListenerValues(config.values.given, listener);
  // As in Kafka, a SASL_SSL listener requests certificates only if the key has the listener's prefix.
  const setting = securityProtocol === 'SSL' ? values.text('ssl.client.auth') : values.ofListener('ssl.client.auth');
  return (setting ?? 'none').trim();
}

function onClientCertificates(config: BrokerConfig): boolean {
  return config.listeners.some((endpoint) => clientAuthOf(config, endpoint) !== 'none');
}

/** Whether the node has the feature that the key acts on. A key with a listener prefix concerns that listener only. */
function isInScope(scope: Scope, name: string, config: BrokerConfig): boolean {
  if (scope === 'node') return true;
  if (scope === 'acls') return config['authorizer.class.name'] !== '';
  const isAffected = ({ listener }: Endpoint): boolean =>
    !name.startsWith('listener.name.') || name.startsWith(`listener.name.${listener.toLowerCase()}.`);
  return config.listeners.filter(isAffected).some((endpoint) => {
    if (scope === 'tls') return endpoint.securityProtocol.endsWith('SSL');
    if (scope === 'sasl') return endpoint.securityProtocol.startsWith('SASL_');
    return enablesMechanism(config.values.given, endpoint, scope === 'oauth' ? 'OAUTHBEARER' : 'GSSAPI');
  });
}

function pluginOf(name: string): Plugin | undefined {
  const base = withoutListenerPrefix(name);
  return Object.hasOwn(PLUGINS, base) ? PLUGINS[base] : undefined;
}

/** Whether the key names a Java plugin that can restrict access. */
export function isAccessPlugin(name: string): boolean {
  return pluginOf(name) !== undefined;
}

/** Whether the key names a plugin that restricts access whatever the other configs are, such as an authorizer. */
export function alwaysRestrictsAccess(name: string): boolean {
  return pluginOf(name)?.scope === 'node';
}

function scopeOf(name: string): Scope | undefined {
  const base = withoutListenerPrefix(name);
  return pluginOf(name)?.scope ?? ACCESS_KEYS.find(([pattern]) => pattern.test(base))?.[1];
}

/** Whether the key can restrict access. An invalid value of such a key must never fall back to the default. */
export function canRestrictAccess(name: string): boolean {
  return scopeOf(name) !== undefined || SECURITY_KEY.test(name);
}

/** Returns an error if the key, with or without a listener prefix, names a plugin that would restrict this node. */
export function unsupportedRestriction(name: string, text: string, config: BrokerConfig): KtsError | undefined {
  const plugin = pluginOf(name);
  const value = text.trim();
  if (plugin === undefined || value === '' || plugin.builtIn.includes(value)) return undefined;
  if (!isInScope(plugin.scope, name, config)) return undefined;
  return new KtsError(`${name}=${value} needs a Java plugin, which kts cannot load: ${plugin.consequence}`, {
    hint: plugin.hint ?? 'remove the key, or run this node with Apache Kafka',
    exitCode: EXIT.usage,
  });
}

/** Returns an error if the dynamic config would change who has access, but the node would not apply it. */
export function unappliedRestriction(name: string, text: string, config: BrokerConfig): KtsError | undefined {
  const scope = scopeOf(name);
  if (scope === undefined || !isInScope(scope, name, config)) return undefined;
  if (isAccessPlugin(name)) return unsupportedRestriction(name, text, config);
  // The server side of SASL reads these keys only with a listener prefix, in Kafka as well.
  if (name === 'sasl.jaas.config' || name === 'sasl.server.callback.handler.class') return undefined;
  if (config.values.given.get(name) === text || !isIneffectiveDynamicConfig(name, text, config)) return undefined;
  return new KtsError(
    `${name} controls access and has no effect as a dynamic config: set it in the properties file of node ${config.nodeId} and restart the node`,
    { exitCode: EXIT.usage },
  );
}

/** Throws a KtsError for the first static setting that restricts access and cannot be enforced. */
export function checkAccessRestrictions(config: BrokerConfig, systemProperties: Properties = new Map()): void {
  for (const [name, text] of config.values.given) {
    const error = unsupportedRestriction(name, text, config);
    if (error !== undefined) throw error;
  }
  for (const [name, { applies, hint }] of Object.entries(JAVA_RESTRICTIONS)) {
    const value = systemProperties.get(name);
    if (value === undefined || !applies(config, value)) continue;
    throw new KtsError(`the Java option -D${name} restricts access, and kts cannot enforce it`, {
      hint,
      exitCode: EXIT.usage,
    });
  }
}

/**
 * Throws a KtsError if the cluster metadata holds a restriction that this broker would not apply. Apache Kafka applies
 * such dynamic configs at startup, so they may be the only thing that keeps a client out.
 */
export function checkStoredRestrictions(config: BrokerConfig, dynamic: DynamicBrokerConfigs): void {
  if (config[IGNORE_DYNAMIC_ACCESS_CONFIGS]) return;
  const stored = new Map([...usableConfigs(dynamic.cluster, 'cluster'), ...usableConfigs(dynamic.node, 'node')]);
  for (const [name, text] of stored) {
    // Kafka stores the authorizer's keys like any unknown key, and never applies them.
    if (scopeOf(name) === 'acls' && !isAccessPlugin(name)) continue;
    const error = unappliedRestriction(name, text, config);
    if (error === undefined) continue;
    throw new KtsError(`the cluster has a dynamic config that this node cannot enforce: ${error.message}`, {
      hint: `or start once with --override ${IGNORE_DYNAMIC_ACCESS_CONFIGS}=true, and remove it with kts configs --alter --delete-config`,
      exitCode: EXIT.usage,
    });
  }
}
