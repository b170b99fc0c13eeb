/** The library's access to the store of a lost cluster's tiered storage. The code is loaded on first use. */
import type { AdminClient } from '../../../admin/admin-client.ts';
import { ConfigError } from '../../../config/config-error.ts';
import { nodeRuntime } from '../../../runtime/node/node-runtime.ts';
import type { StoredTieredTopic, TieredRestoreOptions, TieredRestoreResult } from './types.ts';

/** Lists the topics in the directory or `s3://` URL of tiered storage, as `kts tiered list` does. It needs no cluster. */
export async function listTieredTopics(store: string): Promise<StoredTieredTopic[]> {
  if (typeof store !== 'string') throw new ConfigError('listTieredTopics() takes a directory or an s3:// URL');
  return (await import('./catalog.ts')).listStoredTopics(nodeRuntime, store);
}

/**
 * Copies the committed records in the store of tiered storage to new topics, as `kts tiered restore` does. `missing` lists
 * what could not be restored.
 */
export async function restoreTieredTopics(
  admin: AdminClient,
  options: TieredRestoreOptions,
): Promise<TieredRestoreResult> {
  const call = 'restoreTieredTopics()';
  if (admin?.cluster?.runtime === undefined) throw new ConfigError(`${call} takes client.admin as its first argument`);
  (await import('./option-table.ts')).checkOptions(call, options);
  return (await import('./restore.ts')).restoreTiered(admin.cluster, options);
}
