/** The cluster's client metrics subscriptions, read from its configs, and how they are matched to clients. */

import { tryOr } from '../../base/try-or.ts';
import { parseValue } from '../../config/config-key.ts';
import { CLIENT_METRICS_KEYS } from '../../config/keys/group-keys.ts';
import { type ConfigMap, ConfigResourceType, configResourceOf, type MetadataImage } from '../../metadata/image.ts';
import { compileLinearRegex } from '../../runtime/linear-regex.ts';

/** The client attributes that a subscription can match, under Kafka's names. */
export type ClientAttributes = ReadonlyMap<string, string>;

type Matcher = (text: string) => boolean;

interface Subscription {
  readonly metrics: readonly string[];
  readonly intervalMs: number;
  /** Null stands for a regex that cannot run in linear time. It matches nothing. */
  readonly match: ReadonlyMap<string, Matcher | null>;
}

/** The metrics requested from one client. */
export interface RequestedMetrics {
  /** Sorted metric name prefixes. A single `*` means all metrics. */
  readonly metrics: readonly string[];
  readonly intervalMs: number;
}

const EVERY_METRIC = '*';
const DEFAULT_INTERVAL_MS = 300_000;

export class Subscriptions {
  readonly #subscriptions: readonly Subscription[];
  /** A canonical form for comparing sets of subscriptions. */
  readonly text: string;

  constructor(image: MetadataImage) {
    const all = subscriptionConfigs(image);
    this.text = JSON.stringify(all.map((configs) => [...configs].sort()));
    this.#subscriptions = all.map(readSubscription);
  }

  /** Returns the union of the subscriptions that match the client, with the shortest interval. */
  of(client: ClientAttributes): RequestedMetrics {
    const metrics = new Set<string>();
    let intervalMs = DEFAULT_INTERVAL_MS;
    for (const subscription of this.#subscriptions) {
      if (!matches(subscription, client)) continue;
      for (const metric of subscription.metrics) metrics.add(metric);
      intervalMs = Math.min(intervalMs, subscription.intervalMs);
    }
    return { metrics: metrics.has(EVERY_METRIC) ? [EVERY_METRIC] : [...metrics].sort(), intervalMs };
  }
}

function subscriptionConfigs(image: MetadataImage): ConfigMap[] {
  const found: ConfigMap[] = [];
  for (const [key, configs] of image.configs) {
    if (configResourceOf(key).type === ConfigResourceType.CLIENT_METRICS) found.push(configs);
  }
  return found;
}

function readSubscription(configs: ConfigMap): Subscription {
  const read = (name: string): unknown => {
    const row = CLIENT_METRICS_KEYS.get(name);
    return row && parseValue(row, configs.get(name) ?? String(row.default));
  };
  const match = new Map<string, Matcher | null>();
  for (const pattern of read('match') as readonly string[]) {
    const [attribute = '', regex = ''] = pattern.split('=');
    match.set(attribute.trim(), compileMatcher(regex.trim()));
  }
  return { metrics: read('metrics') as readonly string[], intervalMs: read('interval.ms') as number, match };
}

function compileMatcher(regex: string): Matcher | null {
  return tryOr(() => compileLinearRegex(regex), null);
}

function matches({ match }: Subscription, client: ClientAttributes): boolean {
  return [...match].every(([name, regex]) => {
    const attribute = client.get(name);
    return attribute !== undefined && regex?.(attribute) === true;
  });
}
