/** Applies the dynamic broker configs from the metadata image on top of a node's static configuration. */
import { BrokerConfig } from './broker-config.ts';
import { ConfigError } from './config-error.ts';
import { type ConfigKey, isValidValue } from './config-key.ts';
import { BROKER_KEYS, DYNAMIC_BROKER_KEYS } from './keys/broker-keys.ts';
import { KTS_BROKER_KEYS } from './keys/kts-keys.ts';

export interface DynamicBrokerConfigs {
  /** The per-broker configs of this node. */
  readonly node: ReadonlyMap<string, string>;
  /** The cluster-wide defaults (`--entity-default`). */
  readonly cluster: ReadonlyMap<string, string>;
}

export const NO_DYNAMIC_CONFIGS: DynamicBrokerConfigs = { node: new Map(), cluster: new Map() };

/** Returns the definition of a broker key, ignoring a listener prefix. */
export function brokerKey(name: string): ConfigKey | undefined {
  const row = BROKER_KEYS.get(name) ?? DYNAMIC_BROKER_KEYS.get(name) ?? KTS_BROKER_KEYS.get(name);
  return row ?? BROKER_KEYS.get(withoutListenerPrefix(name));
}

/**
 * Removes the listener prefix and any SASL mechanism after it: `listener.name.x.ssl.keystore.location` becomes
 * `ssl.keystore.location`.
 */
export function withoutListenerPrefix(name: string): string {
  const found = /^listener\.name\.[^.]*\.(.*)$/.exec(name);
  if (found === null) return name;
  const rest = found[1] as string;
  if (BROKER_KEYS.has(rest)) return rest;
  const dot = rest.indexOf('.');
  return dot < 0 ? rest : rest.slice(dot + 1);
}

const TIMES = [
  ['log.retention.ms', 'log.retention.minutes', 'log.retention.hours'],
  ['log.roll.ms', 'log.roll.hours'],
  ['log.roll.jitter.ms', 'log.roll.jitter.hours'],
] as const;

/** A broker key and its synonyms, in order of precedence. */
export function brokerSynonyms(name: string): readonly string[] {
  for (const names of TIMES) if ((names as readonly string[]).includes(name)) return names;
  if (name === 'log.flush.interval.ms') return [name, 'log.flush.scheduler.interval.ms'];
  const base = withoutListenerPrefix(name);
  return base === name ? [name] : [name, base];
}

/**
 * Kafka accepts these keys as dynamic configs only with a listener prefix. All other TLS and SASL keys can be set for
 * the whole node.
 */
export const STORE_KEYS: ReadonlySet<string> = new Set([
  'ssl.keystore.type',
  'ssl.keystore.location',
  'ssl.keystore.password',
  'ssl.key.password',
  'ssl.keystore.key',
  'ssl.keystore.certificate.chain',
  'ssl.truststore.type',
  'ssl.truststore.location',
  'ssl.truststore.password',
  'ssl.truststore.certificates',
]);

/** Whether the key can be altered only for a single broker. */
export function isPerBroker(name: string): boolean {
  return BROKER_KEYS.get(withoutListenerPrefix(name))?.update === 'per-broker';
}

/**
 * Whether a dynamic config is at a level where it is not allowed: a store key without a listener prefix, or a
 * per-broker key among the cluster-wide defaults.
 */
export function isMisplaced(name: string, layer: keyof DynamicBrokerConfigs): boolean {
  return STORE_KEYS.has(name) || (layer === 'cluster' && isPerBroker(name));
}

/**
 * Filters out invalid values, read-only keys and misplaced keys. They can be stored through the controller listener or
 * by another Kafka version, and Kafka ignores them too.
 */
export function usableConfigs(
  given: ReadonlyMap<string, string>,
  layer: keyof DynamicBrokerConfigs,
): ReadonlyMap<string, string> {
  if (given.size === 0) return given;
  return new Map(
    [...given].filter(([name, value]) => {
      if (isMisplaced(name, layer)) return false;
      const row = brokerKey(name);
      return row === undefined || (row.update !== 'read-only' && isValidValue(row, value));
    }),
  );
}

/**
 * Returns the node's configuration with its dynamic configs applied. Unparsable and read-only configs are skipped:
 * another version may have stored them, and they must not stop a running node.
 */
export function withDynamicConfigs(config: BrokerConfig, dynamic: DynamicBrokerConfigs): BrokerConfig {
  return compatibleConfigs(config, dynamic).config;
}

/**
 * Like `withDynamicConfigs`, but also returns the dynamic configs that conflict with this node's other configs, each
 * with the reason. Such a conflict arises if the change was validated by a node with a different configuration.
 */
export function compatibleConfigs(config: BrokerConfig, dynamic: DynamicBrokerConfigs): CompatibleConfigs {
  try {
    return { config: mergedConfigs(config, dynamic), excluded: new Map() };
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    return mergedOneByOne(config, dynamic);
  }
}

interface CompatibleConfigs {
  readonly config: BrokerConfig;
  readonly excluded: ReadonlyMap<string, string>;
}

/** Applies the dynamic configs one at a time. Per-broker configs come first, because they take precedence. */
function mergedOneByOne(config: BrokerConfig, dynamic: DynamicBrokerConfigs): CompatibleConfigs {
  const taken = { node: new Map<string, string>(), cluster: new Map<string, string>() };
  let waiting = (['node', 'cluster'] as const).flatMap((layer) =>
    [...dynamic[layer]].map(([name, value]) => ({ layer, name, value, reason: '' })),
  );
  let current = config;
  for (let before = Number.POSITIVE_INFINITY; waiting.length < before;) {
    before = waiting.length;
    // Retry a rejected config after the others: a new minimum may be valid only once the new maximum is applied.
    waiting = waiting.flatMap((setting) => {
      try {
        const layer = new Map([...taken[setting.layer], [setting.name, setting.value]]);
        current = mergedConfigs(config, { ...taken, [setting.layer]: layer });
        taken[setting.layer] = layer;
        return [];
      } catch (error) {
        if (!(error instanceof ConfigError)) throw error;
        return [{ ...setting, reason: error.message }];
      }
    });
  }
  return { config: current, excluded: new Map(waiting.map(({ name, reason }) => [name, reason])) };
}

/** Applies all dynamic configs. Throws a ConfigError if individually valid values conflict. */
export function mergedConfigs(config: BrokerConfig, dynamic: DynamicBrokerConfigs): BrokerConfig {
  if (dynamic.node.size === 0 && dynamic.cluster.size === 0) return config;
  const given = new Map(config.values.given);
  for (const [name, value] of [...dynamic.cluster, ...dynamic.node]) {
    const row = BROKER_KEYS.get(withoutListenerPrefix(name)) ?? KTS_BROKER_KEYS.get(name);
    if (row === undefined || row.update === 'read-only' || !isValidValue(row, value)) continue;
    given.set(name, withinBounds(config, name, value));
  }
  return BrokerConfig.from(given);
}

/**
 * Clamps an assignment interval, as Kafka does: its bounds are static and may have changed since the value was altered.
 */
function withinBounds(config: BrokerConfig, name: string, text: string): string {
  const kind = /^group\.(consumer|share|streams)\.assignment\.interval\.ms$/.exec(name)?.[1];
  if (kind === undefined) return text;
  const bound = (end: 'min' | 'max') => config.values.value(`group.${kind}.${end}.assignment.interval.ms`) as number;
  return String(Math.min(Math.max(Number(text), bound('min')), bound('max')));
}
