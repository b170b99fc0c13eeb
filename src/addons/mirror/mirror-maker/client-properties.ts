/** Collects the properties of a flow's connection to one cluster, from the layers that mm2.properties has for them. */
import { ConfigError } from '../../../config/config-error.ts';
import { ADMIN_KEYS } from '../../../config/keys/client-keys.ts';
import type { FileKeys } from './file-keys.ts';

/** MirrorMaker also reads these without a prefix, for all clusters. */
const CONNECTION = /^(?:bootstrap\.servers$|security\.|ssl\.|sasl\.|kts\.via$)/;
const NOT_FOR_MIRRORS = ['bootstrap.controllers', 'config.providers', 'retries'];

export type Side = 'source' | 'target';

/** Returns the prefixes of a kind of client, of which the first has precedence. */
export function clientPrefixes(flow: string, side: Side, alias: string, kind: string): string[] {
  const own = [`${flow}.${side}.${kind}.`, `${flow}.${kind}.`, `${alias}.${kind}.`];
  return kind === 'producer' ? [`${flow}.producer.override.`, ...own] : own;
}

export function clientProperties(keys: FileKeys, flow: string, side: Side, alias: string): Map<string, string> {
  const ofRecords = clientPrefixes(flow, side, alias, side === 'source' ? 'consumer' : 'producer');
  const ofAdmin = clientPrefixes(flow, side, alias, 'admin');
  const shared = [`${flow}.${side}.cluster.`, `${alias}.`];
  const properties = new Map<string, string>();
  for (const name of new Set([...ofRecords, ...ofAdmin, ...shared, ''].flatMap((prefix) => keys.after(prefix)))) {
    const isConnection = CONNECTION.test(name);
    const isTuning = ADMIN_KEYS.get(name)?.effect === true && !NOT_FOR_MIRRORS.includes(name);
    if (!isConnection && !isTuning && !(side === 'target' && name === 'max.request.size')) continue;
    const [records, admin] = [ofRecords, ofAdmin].map((own) =>
      keys.find([...own, ...shared, ...(isConnection ? [''] : [])].map((prefix) => `${prefix}${name}`)),
    );
    if (isConnection && records !== undefined && admin !== undefined && records.value !== admin.value) {
      throw new ConfigError(`${records.key} differs from ${admin.key}, but kts has one client for each cluster`, {
        hint: `set only ${alias}.${name}`,
      });
    }
    const value = (records ?? admin)?.value;
    if (value !== undefined) properties.set(name, value);
  }
  if (properties.get('bootstrap.servers')) return properties;
  throw new ConfigError(`missing ${alias}.bootstrap.servers`, { hint: `add it, or remove ${alias} from clusters` });
}
