/**
 * The warnings that a node logs about its configuration at startup: keys that have no effect in kts, unknown keys, and
 * duplicate list entries. This module never rejects a configuration.
 */

import { nearestWord } from '../base/nearest.ts';
import { wideCharacterHint } from '../base/wide-characters.ts';
import type { BrokerConfig } from './broker-config.ts';
import { brokerKey } from './config-layers.ts';
import type { Properties } from './config-values.ts';
import { BROKER_KEYS, DYNAMIC_BROKER_KEYS } from './keys/broker-keys.ts';
import { CONTROLLER_ONLY_KEYS, usesEnsemble } from './keys/controller-keys.ts';
import { isIneffective } from './keys/ineffective-keys.ts';
import { KTS_BROKER_KEYS, REMOTE_STORAGE_URL } from './keys/kts-keys.ts';
import { OLD_LISTENER_KEYS } from './keys/old-listener-keys.ts';
import { hasCredentials, isSecretKey, withoutUnknownParameters } from './keys/secret-keys.ts';
import { pluginKey } from './keys/tiered-keys.ts';
import { TOPIC_KEYS } from './keys/topic-keys.ts';
import { unsupportedRestriction } from './rules/access-restrictions.ts';
import { assignorWarnings } from './rules/coordinator-rules.ts';
import { literalValues } from './sources/literal-values.ts';

export interface ConfigReport {
  /** Kafka keys that are set but have no effect on this node. */
  readonly withoutEffect: readonly string[];
  readonly unknown: readonly { readonly name: string; readonly nearest: string | undefined }[];
  /** The messages to log at WARN level. */
  readonly warnings: readonly string[];
}

/** The prefixes of plugin settings, which are not reported as unknown. */
const PLUGIN_PREFIX = /^(config\.providers\.|metric\.reporters\.|kafka\.metrics\.)/;

/** The rate limit of Aiven's plugin, without the plugin's prefix. */
const UPLOAD_LIMIT = 'upload.rate.limit.bytes.per.second';

/** Keys that Kafka's authorizer reads although KafkaConfig does not define them. */
export const AUTHORIZER_KEYS = new Set(['super.users', 'allow.everyone.if.no.acl.found']);

/** Keys that were removed in Kafka 4 but still appear in existing files. */
export const KEYS_BEFORE_KAFKA_4 =
  /^(zookeeper\.|zk\.|inter\.broker\.protocol\.version$|log\.message\.format\.version$|control\.plane\.)/;

/** Reports only the keys in `explicit`, so that automatically added defaults produce no warnings. */
export function configReport(config: BrokerConfig, explicit: Properties = config.values.given): ConfigReport {
  const withoutEffect: string[] = [];
  const unknown: { name: string; nearest: string | undefined }[] = [];
  const given = [...config.values.given].filter(([name]) => explicit.has(name));
  // Unknown keys are excluded, because a misspelt key may hold a password.
  const known = given.filter(([name]) => brokerKey(name) !== undefined || AUTHORIZER_KEYS.has(name));
  const shown = known.map(([name, value]) => [name, printableValue(name, value) ?? value] as const);
  const warnings = [...literalValues(shown), ...config.values.repeatedEntries()];
  for (const name of [...config.values.given.keys()].filter((key) => explicit.has(key)).sort()) {
    const row = brokerKey(name);
    const plugin = pluginKey(name, config);
    if (row !== undefined) {
      const text = config.values.given.get(name) as string;
      // An unsupported restriction stops the start, so it needs no warning.
      const isEnforceable = unsupportedRestriction(name, text, config) === undefined;
      if (isEnforceable && isIneffective(name, text, config)) withoutEffect.push(name);
    } else if (AUTHORIZER_KEYS.has(name)) {
      if (config['authorizer.class.name'] === '') withoutEffect.push(name);
    } else if (KEYS_BEFORE_KAFKA_4.test(name)) {
      warnings.push(`${name} is ignored: it was removed in Kafka 4 together with ZooKeeper`);
    } else if (plugin !== undefined) {
      // A controller may share its file with the brokers. An unknown key of the storage plugin stops a broker's start.
      if (!config.isBroker) continue;
      if (!config.hasRemoteStorage || plugin.use === 'ignored') withoutEffect.push(name);
      else if (plugin.use === 'unknown' && plugin.plugin === 'metadata') unknown.push({ name, nearest: undefined });
    } else if (!PLUGIN_PREFIX.test(name)) {
      unknown.push({ name, nearest: nearestKey(name) });
    }
  }
  for (const { name, nearest } of unknown) {
    const hint = wideCharacterHint(name) ?? (nearest === undefined ? undefined : `did you mean ${nearest}?`);
    warnings.push(`unknown configuration ${name} is ignored${hint === undefined ? '' : `; ${hint}`}`);
  }
  if (withoutEffect.length > 0) warnings.push(`set, but without effect in kts: ${withoutEffect.join(', ')}`);
  for (const name of withoutEffect.filter((key) => key.endsWith(UPLOAD_LIMIT)))
    warnings.push(`${name} does not limit uploads; set remote.log.manager.copy.max.bytes.per.second instead`);
  if (config.isBroker) warnings.push(...heartbeatWarning(config), ...assignorWarnings(config));
  warnings.push(...controllerKeyWarnings(config, explicit), ...clientAuthWarnings(config));
  return { withoutEffect, unknown, warnings };
}

/** Whether the value of a node's key may be printed. The value of an unknown key may be a password. */
export function hasPrintableValue(name: string): boolean {
  const row = brokerKey(name);
  if (isSecretKey(name) || row?.type === 'PASSWORD') return false;
  const isOld = KEYS_BEFORE_KAFKA_4.test(name) || OLD_LISTENER_KEYS.includes(name);
  return row !== undefined || isOld || AUTHORIZER_KEYS.has(name) || /^config\.providers\.[^.]+\.class$/.test(name);
}

/** Returns what may be printed of a property that has not been validated yet, or undefined if all of it is hidden. */
export function printableValue(name: string, value: string): string | undefined {
  if (name === REMOTE_STORAGE_URL) return hasCredentials(value) ? undefined : withoutUnknownParameters(value);
  return hasPrintableValue(name) ? value : undefined;
}

/** As in Kafka, the key without a prefix does not apply to SASL_SSL listeners, which users rarely expect. */
function clientAuthWarnings(config: BrokerConfig): string[] {
  if (config['ssl.client.auth'] === 'none') return [];
  return config.listeners.flatMap(({ listener, securityProtocol }) => {
    const key = `listener.name.${listener.toLowerCase()}.ssl.client.auth`;
    if (securityProtocol !== 'SASL_SSL' || config.values.given.has(key)) return [];
    return `ssl.client.auth does not apply to the SASL_SSL listener ${listener}: set ${key} to request client certificates`;
  });
}

function controllerKeyWarnings(config: BrokerConfig, explicit: Properties): string[] {
  if (config.isController || usesEnsemble(config)) return [];
  const names = CONTROLLER_ONLY_KEYS.filter((name) => explicit.has(name) && !config.values.isDefault(name));
  if (names.length === 0) return [];
  return [`the controllers do not see this broker's file, so these keys must also be in theirs: ${names.join(', ')}`];
}

function nearestKey(name: string): string | undefined {
  // After typos, the most common mistake is a topic key in the node's file.
  if (TOPIC_KEYS.has(name)) return BROKER_KEYS.has(`log.${name}`) ? `log.${name}` : undefined;
  return nearestWord(name, [...BROKER_KEYS.keys(), ...DYNAMIC_BROKER_KEYS.keys(), ...KTS_BROKER_KEYS.keys()]);
}

function heartbeatWarning(config: BrokerConfig): string[] {
  const heartbeat = config.brokerHeartbeatIntervalMs;
  const session = config.brokerSessionTimeoutMs;
  if (heartbeat <= session / 2) return [];
  return [
    `broker.heartbeat.interval.ms (${heartbeat} ms) must be less than or equal to half of the broker.session.timeout.ms (${session} ms). The broker.session.timeout.ms is configured on controller. The broker.heartbeat.interval.ms is configured on broker. If a broker doesn't send heartbeat request within broker.session.timeout.ms, it loses broker lease. Please increase broker.session.timeout.ms or decrease broker.heartbeat.interval.ms.`,
  ];
}
