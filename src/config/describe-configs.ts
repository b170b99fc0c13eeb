/**
 * Builds DescribeConfigs results: each key of a resource with its value, source and synonyms. As in Kafka, synonyms are
 * ordered by precedence: the per-broker dynamic config, the cluster-wide default, the static config, the built-in
 * default. Keys are returned in the order of Java's HashMap regardless of the order in the request, because clients
 * print them unsorted.
 */
import { inSetOrder } from '../base/java/order.ts';
import { tryOr } from '../base/try-or.ts';
import type { BrokerConfig } from './broker-config.ts';
import { type ConfigKey, type ConfigType, canonicalText, REQUIRED } from './config-key.ts';
import {
  brokerKey,
  brokerSynonyms,
  type DynamicBrokerConfigs,
  withDynamicConfigs,
  withoutListenerPrefix,
} from './config-layers.ts';
import { BROKER_KEYS } from './keys/broker-keys.ts';
import { documentationOf } from './keys/documented-keys.ts';
import { CLIENT_METRICS_KEYS, GROUP_KEYS, GROUP_SYNONYMS } from './keys/group-keys.ts';
import { REMOTE_STORAGE_URL } from './keys/kts-keys.ts';
import { withoutUnknownParameters } from './keys/secret-keys.ts';
import { TOPIC_KEYS, TOPIC_SYNONYMS } from './keys/topic-keys.ts';
import { ConfigSource, topicValue } from './topic-config.ts';

export interface DescribedSynonym {
  readonly name: string;
  readonly value: string | null;
  readonly source: number;
}

/** One config entry of a DescribeConfigs response. */
export interface DescribedConfig {
  readonly name: string;
  readonly value: string | null;
  readonly readOnly: boolean;
  readonly configSource: number;
  readonly isSensitive: boolean;
  readonly synonyms: readonly DescribedSynonym[];
  readonly configType: number;
  readonly documentation: string | null;
}

export interface DescribeContext {
  readonly config: BrokerConfig;
  readonly dynamic: DynamicBrokerConfigs;
  /** Whether the request asked for synonyms. */
  readonly includeSynonyms: boolean;
  /** Whether the request asked for documentation. */
  readonly includeDocumentation: boolean;
}

type Overrides = ReadonlyMap<string, string>;

const TYPE_CODES: Readonly<Record<ConfigType, number>> = {
  BOOLEAN: 1,
  STRING: 2,
  INT: 3,
  SHORT: 4,
  LONG: 5,
  DOUBLE: 6,
  LIST: 7,
  CLASS: 8,
  PASSWORD: 9,
};

function isSensitive(row: ConfigKey | undefined): boolean {
  return row === undefined || row.type === 'PASSWORD';
}

/**
 * Formats the value as Kafka prints it. An unparsable value, which another version may have stored, is returned
 * unchanged.
 */
function displayValue(row: ConfigKey | undefined, text: string | null): string | null {
  if (text === null || row === undefined || isSensitive(row)) return null;
  return tryOr(() => canonicalText(row, text), text);
}

function defaultText(row: ConfigKey | undefined): string | null {
  return row === undefined || row.default === REQUIRED ? null : row.default;
}

/**
 * Returns the synonyms of a broker key in order of precedence. They may have other names, such as the key without its
 * listener prefix.
 */
function brokerChain(name: string, context: DescribeContext, sensitive: boolean): DescribedSynonym[] {
  const { config, dynamic } = context;
  const names = brokerSynonyms(name);
  const chain: DescribedSynonym[] = [];
  const add = (link: string, value: string | null | undefined, source: number): void => {
    if (value !== undefined) chain.push({ name: link, value: sensitive ? null : value, source });
  };
  for (const link of names) add(link, dynamic.node.get(link), ConfigSource.DYNAMIC_BROKER);
  for (const link of names) add(link, dynamic.cluster.get(link), ConfigSource.DYNAMIC_DEFAULT_BROKER);
  for (const link of names) add(link, config.values.given.get(link), ConfigSource.STATIC_BROKER);
  for (const link of names) {
    add(link, defaultText(BROKER_KEYS.get(link)) ?? undefined, ConfigSource.DEFAULT);
  }
  const start = chain.findIndex((link) => link.name === name);
  return start < 0 ? [] : chain.slice(start);
}

/** Returns the broker keys that provide the default of a topic key. */
function topicSynonyms(name: string): readonly string[] {
  return (TOPIC_SYNONYMS.get(name) ?? []).map((synonym) => synonym.name);
}

interface EntryParts {
  readonly name: string;
  readonly row: ConfigKey | undefined;
  readonly value: string | null;
  readonly chain: readonly DescribedSynonym[];
  readonly readOnly: boolean;
}

function entry(parts: EntryParts, context: DescribeContext): DescribedConfig {
  const { name, row, value, chain, readOnly } = parts;
  // A controller does not parse the store's URL, so it may run with parameters that a broker rejects.
  const shown = (text: string | null) => (name === REMOTE_STORAGE_URL && text ? withoutUnknownParameters(text) : text);
  return {
    name,
    value: shown(value),
    readOnly,
    configSource: chain[0]?.source ?? ConfigSource.DEFAULT,
    isSensitive: isSensitive(row),
    synonyms: context.includeSynonyms ? chain.map((link) => ({ ...link, value: shown(link.value) })) : [],
    configType: row === undefined ? 0 : TYPE_CODES[row.type],
    documentation: context.includeDocumentation
      ? documentationOf(withoutListenerPrefix(name), topicSynonyms(name))
      : null,
  };
}

/** Returns a filter for the requested names; null selects all keys. */
function nameFilter(names: readonly string[] | null): (name: string) => boolean {
  if (names === null) return () => true;
  const set = new Set(names);
  return (name) => set.has(name);
}

/** Returns the keys of a response to a request for all keys. */
function visibleKeys(keys: ReadonlyMap<string, ConfigKey>, overrides: Overrides): ConfigKey[] {
  const shownKeys = [...keys.values()].filter((row) => !row.internal || overrides.has(row.name));
  return inSetOrder(shownKeys, (row) => row.name);
}

export function describeTopicConfigs(
  overrides: Overrides,
  names: readonly string[] | null,
  context: DescribeContext,
): DescribedConfig[] {
  const { config, dynamic } = context;
  return visibleKeys(TOPIC_KEYS, overrides)
    .filter((row) => nameFilter(names)(row.name))
    .map((row) => {
      const value = displayValue(row, topicValue(row.name, overrides, config, dynamic).text);
      const synonym = TOPIC_SYNONYMS.get(row.name)?.[0]?.name;
      const chain = synonym === undefined ? [] : brokerChain(synonym, context, isSensitive(row));
      if (overrides.has(row.name)) chain.unshift({ name: row.name, value, source: ConfigSource.TOPIC });
      return entry({ name: row.name, row, value, chain, readOnly: false }, context);
    });
}

/** Kafka lists keys that the broker does not define, such as the authorizer's, before all others. */
function unknownFirst(names: readonly string[]): string[] {
  const { unknown = [], known = [] } = Object.groupBy(names, (name) => (BROKER_KEYS.has(name) ? 'known' : 'unknown'));
  return [unknown, known].flatMap((some) => inSetOrder(some, (name) => name));
}

/** As in Kafka, this includes every key with a listener prefix, even one that can be altered. */
function isListedAsReadOnly(name: string): boolean {
  return name.startsWith('listener.name.') || (brokerKey(name)?.update ?? 'read-only') === 'read-only';
}

/** Describes every defined key of this node, and any unknown key that is set. */
export function describeBrokerConfigs(names: readonly string[] | null, context: DescribeContext): DescribedConfig[] {
  const current = withDynamicConfigs(context.config, context.dynamic);
  const isWanted = nameFilter(names);
  const all = new Set<string>();
  for (const row of BROKER_KEYS.values()) if (!row.internal) all.add(row.name);
  for (const given of [current.values.given, context.dynamic.cluster, context.dynamic.node]) {
    for (const name of given.keys()) all.add(name);
  }
  const listed = unknownFirst([...all]).filter(isWanted);
  return listed.map((name) => {
    const row = brokerKey(name);
    const text = BROKER_KEYS.has(name)
      ? current.values.canonical(name)
      : (context.dynamic.node.get(name) ?? context.dynamic.cluster.get(name) ?? current.values.given.get(name) ?? null);
    const value = BROKER_KEYS.has(name) && !isSensitive(row) ? text : displayValue(row, text);
    const chain = brokerChain(name, context, isSensitive(row));
    return entry({ name, row, value, chain, readOnly: isListedAsReadOnly(name) }, context);
  });
}

/** Describes the cluster-wide defaults (the empty resource name). Only keys that are set at that level are included. */
export function describeDefaultBrokerConfigs(
  names: readonly string[] | null,
  context: DescribeContext,
): DescribedConfig[] {
  return [...context.dynamic.cluster]
    .filter(([name]) => nameFilter(names)(name))
    .map(([name, text]) => {
      const row = brokerKey(name);
      const chain = brokerChain(name, context, isSensitive(row)).filter(
        ({ source }) => source === ConfigSource.DYNAMIC_DEFAULT_BROKER,
      );
      const readOnly = isListedAsReadOnly(name);
      return entry({ name, row, value: displayValue(row, text), chain, readOnly }, context);
    });
}

export function describeGroupConfigs(
  overrides: Overrides,
  names: readonly string[] | null,
  context: DescribeContext,
): DescribedConfig[] {
  const current = withDynamicConfigs(context.config, context.dynamic);
  return visibleKeys(GROUP_KEYS, overrides)
    .filter((row) => nameFilter(names)(row.name))
    .map((row) => {
      const synonym = GROUP_SYNONYMS.get(row.name);
      const inherited = synonym === undefined ? defaultText(row) : current.values.canonical(synonym);
      const value = displayValue(row, overrides.get(row.name) ?? inherited);
      const chain =
        synonym === undefined
          ? [{ name: row.name, value: inherited, source: ConfigSource.DEFAULT }]
          : brokerChain(synonym, context, isSensitive(row));
      if (overrides.has(row.name)) chain.unshift({ name: row.name, value, source: ConfigSource.GROUP });
      return entry({ name: row.name, row, value, chain, readOnly: false }, context);
    });
}

export function describeClientMetricsConfigs(
  overrides: Overrides,
  names: readonly string[] | null,
  context: DescribeContext,
): DescribedConfig[] {
  return visibleKeys(CLIENT_METRICS_KEYS, overrides)
    .filter((row) => nameFilter(names)(row.name))
    .map((row) => {
      const value = displayValue(row, overrides.get(row.name) ?? defaultText(row));
      const chain = overrides.has(row.name) ? [{ name: row.name, value, source: ConfigSource.CLIENT_METRICS }] : [];
      return entry({ name: row.name, row, value, chain, readOnly: false }, context);
    });
}

/** The result for a resource whose configs cannot be described. */
export function notDescribed(
  { resourceType, resourceName }: { readonly resourceType: number; readonly resourceName: string },
  errorCode: number,
  errorMessage: string | null,
) {
  return { errorCode, errorMessage, resourceType, resourceName, configs: [] };
}
