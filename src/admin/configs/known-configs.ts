/** The known config names of each entity type. They are used to detect typos, because brokers accept unknown names. */
import { nearestWord } from '../../base/nearest.ts';
import type { EntityType } from './config-entities.ts';

export const QUOTAS: readonly string[] = [
  'consumer_byte_rate',
  'controller_mutation_rate',
  'producer_byte_rate',
  'request_percentage',
];
export const IP_QUOTAS: readonly string[] = ['connection_creation_rate'];
/** Keys that can only be set dynamically. */
const THROTTLES: readonly string[] = [
  'follower.replication.throttled.rate',
  'leader.replication.throttled.rate',
  'replica.alter.log.dirs.io.max.bytes.per.second',
];
const LISTENER_PREFIX = 'listener.name.';
const SCRAM: readonly string[] = ['SCRAM-SHA-256', 'SCRAM-SHA-512'];

/** Returns the known keys, or undefined for types that accept any name. The key tables are loaded on demand. */
export async function knownKeys(type: EntityType): Promise<readonly string[] | undefined> {
  switch (type) {
    case 'topics': {
      const { TOPIC_KEYS } = await import('../../config/keys/topic-keys.ts');
      return [...TOPIC_KEYS.values()].filter((row) => !row.internal).map((row) => row.name);
    }
    case 'brokers': {
      const { BROKER_KEYS } = await import('../../config/keys/broker-keys.ts');
      const { KTS_BROKER_KEYS } = await import('../../config/keys/kts-keys.ts');
      const rows = [...BROKER_KEYS.values().filter((row) => !row.internal), ...KTS_BROKER_KEYS.values()];
      const alterable = rows.filter((row) => row.update !== 'read-only');
      return [...alterable.map((row) => row.name), ...THROTTLES];
    }
    case 'groups':
      return [...(await import('../../config/keys/group-keys.ts')).GROUP_KEYS.keys()];
    case 'client-metrics':
      return [...(await import('../../config/keys/group-keys.ts')).CLIENT_METRICS_KEYS.keys()];
    case 'users':
      return [...QUOTAS, ...SCRAM];
    case 'clients':
      return QUOTAS;
    case 'ips':
      return IP_QUOTAS;
    case 'broker-loggers':
      return undefined;
  }
}

/** Returns the given keys that are static: a node reads them only at startup, from its config file. */
export async function startKeys(names: Iterable<string>): Promise<string[]> {
  const { BROKER_KEYS } = await import('../../config/keys/broker-keys.ts');
  const { KTS_BROKER_KEYS } = await import('../../config/keys/kts-keys.ts');
  const { AUTHORIZER_KEYS } = await import('../../config/config-report.ts');
  const rowOf = (name: string) => BROKER_KEYS.get(name) ?? KTS_BROKER_KEYS.get(name);
  return [...names].filter((name) => rowOf(name)?.update === 'read-only' || AUTHORIZER_KEYS.has(name));
}

/** Returns the first unknown key, with the closest known key. */
export async function unknownKey(
  type: EntityType,
  names: Iterable<string>,
): Promise<{ readonly name: string; readonly near: string | undefined } | undefined> {
  const known = await knownKeys(type);
  if (known === undefined) return undefined;
  for (const name of names) {
    if (!known.includes(name) && !name.startsWith(LISTENER_PREFIX)) return { name, near: nearestWord(name, known) };
  }
  return undefined;
}
