/** Client metrics subscriptions (KIP-714): which clients push which metrics to the brokers, and how often. */
import type { AdminClient } from '../admin-client.ts';
import { alterEntityConfigs } from './config-changes.ts';
import { describeEntityConfigs, entityNames } from './configs.ts';

const TYPE = 'client-metrics';

export interface MetricsSubscription {
  readonly name: string;
  /** The settings by name, including defaults. */
  readonly settings: ReadonlyMap<string, string>;
}

export function subscriptionNames(client: AdminClient): Promise<string[]> {
  return entityNames(client, TYPE);
}

/** Describes the named subscriptions, skipping those that do not exist. */
export async function describeSubscriptions(
  client: AdminClient,
  names: readonly string[],
): Promise<MetricsSubscription[]> {
  const known = new Set(await subscriptionNames(client));
  const wanted = names.filter((name) => known.has(name));
  if (wanted.length === 0) return [];
  const described = await describeEntityConfigs(client, TYPE, wanted, { all: true });
  return described.map(({ name, entries }) => {
    return { name, settings: new Map(entries.map((entry) => [entry.name, entry.value ?? ''])) };
  });
}

/** Changes a subscription. An empty value resets a setting to its default. */
export async function alterSubscription(
  client: AdminClient,
  { name, settings }: MetricsSubscription,
  options: { readonly validateOnly?: boolean } = {},
): Promise<void> {
  const entries = [...settings];
  const set = new Map(entries.filter(([, value]) => value !== ''));
  const removed = entries.flatMap(([key, value]) => (value === '' ? [key] : []));
  await alterEntityConfigs(client, { types: [TYPE], names: [name] }, { set, removed }, options);
}

/** Deletes a subscription by resetting all of its settings. */
export async function deleteSubscription(
  client: AdminClient,
  name: string,
  options: { readonly validateOnly?: boolean } = {},
): Promise<void> {
  const [found] = await describeSubscriptions(client, [name]);
  const settings = new Map([...(found?.settings.keys() ?? [])].map((key) => [key, '']));
  await alterSubscription(client, { name, settings }, options);
}
