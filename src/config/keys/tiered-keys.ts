/**
 * Classifies the keys that Kafka passes to Aiven's storage plugin and to the remote log metadata manager. Their prefixes
 * are configurable, so they have no rows, and their values are hidden like those of all unknown keys.
 */
import type { BrokerConfig } from '../broker-config.ts';
import { BROKER_KEYS } from './broker-keys.ts';
import { KTS_BROKER_KEYS } from './kts-keys.ts';

export interface PluginKey {
  readonly plugin: 'storage' | 'metadata';
  /** The name without the plugin's prefix. */
  readonly name: string;
  /** kts applies or verifies the key, ignores it because it cannot change any object, or does not know it. */
  readonly use: 'applied' | 'ignored' | 'unknown';
}

/** The keys that `tieredSettings` reads. */
const APPLIED = {
  storage: [
    /^(?:chunk\.size|key\.prefix|segment\.format|custom\.metadata\.fields\.include|(?:compression|encryption)\.enabled)$/,
    /^storage\.(?:backend\.class|root)$/,
    /^storage\.s3\.(?:bucket\.name|region|endpoint\.url|path\.style\.access\.enabled|storage\.class)$/,
    /^storage\.aws\.(?:access\.key\.id|secret\.access\.key|credentials\.provider\.class|certificate\.check\.enabled)$/,
  ],
  metadata: [/^remote\.log\.metadata\.topic\.(?:num\.partitions|replication\.factor|min\.isr|retention\.ms)$/],
};

const IGNORED = {
  storage: [
    /^(?:fetch\.(?:chunk|indexes|manifest)\.cache|metrics)\./,
    // The names of the caches in early versions of the plugin.
    /^(?:chunk|segment\.manifest)\.cache\./,
    /^(?:key\.prefix\.mask|upload\.rate\.limit\.bytes\.per\.second)$/,
    // These apply only with compression or encryption, which stop the start.
    /^(?:compression\.heuristic\.enabled$|encryption\.key\.pair)/,
    /^storage\.(?:overwrite\.enabled|aws\.checksum\.check\.enabled)$/,
    /^storage\.s3\.(?:multipart\.upload\.part\.size|api\.call\.(?:attempt\.)?timeout|legacy\.md5\.plugin\.enabled)$/,
  ],
  metadata: [
    /^remote\.log\.metadata\.(?:common\.client|producer|consumer|admin)\./,
    /^remote\.log\.metadata\.(?:consume\.wait|initialization\.retry\.(?:interval|max\.timeout))\.ms$/,
  ],
};

/** Returns undefined for a key that belongs to neither plugin. */
export function pluginKey(key: string, config: BrokerConfig): PluginKey | undefined {
  if (BROKER_KEYS.has(key) || KTS_BROKER_KEYS.has(key)) return undefined;
  const prefixes = [
    ['storage', config['remote.log.storage.manager.impl.prefix']],
    ['metadata', config['remote.log.metadata.manager.impl.prefix']],
  ] as const;
  const readings = prefixes
    .filter(([, prefix]) => key.startsWith(prefix))
    .map(([plugin, prefix]): PluginKey => {
      const name = key.slice(prefix.length);
      if (APPLIED[plugin].some((pattern) => pattern.test(name))) return { plugin, name, use: 'applied' };
      return { plugin, name, use: IGNORED[plugin].some((pattern) => pattern.test(name)) ? 'ignored' : 'unknown' };
    });
  // One prefix may start with the other.
  return readings.find(({ use }) => use !== 'unknown') ?? readings[0];
}

/** Whether a broker key matters only on a node with tiered storage. */
export function needsRemoteStorage(key: string): boolean {
  return /^(?:(?:kts\.|log\.)?remote\.|log\.local\.retention\.|follower\.fetch\.last\.tiered\.)/.test(key);
}
