/** Dynamic broker configs of the metadata image, as a layer above the static configuration of a node. */
import { BrokerConfig } from './broker-config.ts';
import { ConfigError } from './config-error.ts';
import { type ConfigKey, parseValue } from './config-key.ts';
import { BROKER_KEYS, DYNAMIC_BROKER_KEYS } from './keys/broker-keys.ts';
import { OWN_BROKER_KEYS } from './keys/kts-keys.ts';

export interface DynamicBrokerConfigs {
  /** The configs of this node. */
  readonly node: ReadonlyMap<string, string>;
  /** The configs of all brokers (`--entity-default`). */
  readonly cluster: ReadonlyMap<string, string>;
}

export const NO_DYNAMIC_CONFIGS: DynamicBrokerConfigs = { node: new Map(), cluster: new Map() };

/** The row of a broker key. A key with a listener's prefix has the row of the key behind the prefix. */
export function brokerKey(name: string): ConfigKey | undefined {
  const row = BROKER_KEYS.get(name) ?? DYNAMIC_BROKER_KEYS.get(name) ?? OWN_BROKER_KEYS.get(name);
  return row ?? BROKER_KEYS.get(withoutListenerPrefix(name));
}

/**
 * Removes a listener's prefix: `listener.name.x.ssl.keystore.location` becomes `ssl.keystore.location`. A SASL
 * mechanism behind the prefix is removed as well.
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

/** Kafka takes these as dynamic configs of single listeners alone. All other keys of TLS and SASL may be set for a node. */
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

/** Whether a key cannot be altered for all brokers at once. */
export function isPerBroker(name: string): boolean {
  return BROKER_KEYS.get(withoutListenerPrefix(name))?.update === 'per-broker';
}

/** A store without a listener's prefix, or a key of single brokers among those of all. */
export function isMisplaced(name: string, layer: keyof DynamicBrokerConfigs): boolean {
  return STORE_KEYS.has(name) || (layer === 'cluster' && isPerBroker(name));
}

/**
 * The dynamic configs that a node can use. Invalid values, and keys that cannot change at run time or not in this layer, may
 * come from the controller's listener or from another version of Kafka; they are ignored, as in Kafka.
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
      return row === undefined || (row.update !== 'read-only' && isAllowed(row, value));
    }),
  );
}

/**
 * The node's configuration with its dynamic configs. Configs that cannot be parsed or are read-only are left out:
 * another version has accepted them, and a running node must not stop because of them.
 */
export function withDynamicConfigs(config: BrokerConfig, dynamic: DynamicBrokerConfigs): BrokerConfig {
  return compatibleConfigs(config, dynamic).config;
}

/**
 * The same, with the dynamic configs that were left out because they exclude others of this node, and the broken rule of
 * each. The node that has checked them has another file, or other configs of its own.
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

/** The node's own configs come first, because they take precedence. */
function mergedOneByOne(config: BrokerConfig, dynamic: DynamicBrokerConfigs): CompatibleConfigs {
  const taken = { node: new Map<string, string>(), cluster: new Map<string, string>() };
  let waiting = (['node', 'cluster'] as const).flatMap((layer) =>
    [...dynamic[layer]].map(([name, value]) => ({ layer, name, value, refusal: '' })),
  );
  let current = config;
  for (let before = Number.POSITIVE_INFINITY; waiting.length < before; ) {
    before = waiting.length;
    // One that is refused is tried again behind the others: a minimum may have to wait for its maximum.
    waiting = waiting.flatMap((one) => {
      try {
        const layer = new Map([...taken[one.layer], [one.name, one.value]]);
        current = mergedConfigs(config, { ...taken, [one.layer]: layer });
        taken[one.layer] = layer;
        return [];
      } catch (error) {
        if (!(error instanceof ConfigError)) throw error;
        return [{ ...one, refusal: error.message }];
      }
    });
  }
  return { config: current, excluded: new Map(waiting.map(({ name, refusal }) => [name, refusal])) };
}

/** The node's configuration with all its dynamic configs. Throws a ConfigError where values that are valid by themselves exclude each other. */
export function mergedConfigs(config: BrokerConfig, dynamic: DynamicBrokerConfigs): BrokerConfig {
  if (dynamic.node.size === 0 && dynamic.cluster.size === 0) return config;
  const given = new Map(config.values.given);
  for (const [name, value] of [...dynamic.cluster, ...dynamic.node]) {
    const row = BROKER_KEYS.get(withoutListenerPrefix(name));
    if (row === undefined || row.update === 'read-only' || !isAllowed(row, value)) continue;
    given.set(name, withinBounds(config, name, value));
  }
  return BrokerConfig.from(given);
}

/** The bounds of these stand in the file, which may have changed since they were altered: Kafka takes the nearest value. */
function withinBounds(config: BrokerConfig, name: string, text: string): string {
  const kind = /^group\.(consumer|share|streams)\.assignment\.interval\.ms$/.exec(name)?.[1];
  if (kind === undefined) return text;
  const bound = (end: 'min' | 'max') => config.values.value(`group.${kind}.${end}.assignment.interval.ms`) as number;
  return String(Math.min(Math.max(Number(text), bound('min')), bound('max')));
}

function isAllowed(row: ConfigKey, value: string): boolean {
  try {
    parseValue(row, value);
    return true;
  } catch {
    return false;
  }
}
