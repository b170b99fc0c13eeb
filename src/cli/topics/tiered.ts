/** What the commands that change topics or delete records say about tiered storage. */

import { TIERED_KEY } from '../../admin/tiered/tiered-partition.ts';
import { namesOf, namesText } from '../../admin/warnings/warning.ts';
import { UNIT_MS } from '../../base/duration.ts';
import { type ConfigEntry, ConfigSource, configValues, ResourceType } from '../../client/admin/configs.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import type { CommandContext } from '../command.ts';

/** For a preview of a deletion. A topic whose configs cannot be read gets no note. */
export async function noteRemoteRecords(
  { output }: CommandContext,
  cluster: ClusterClient,
  topics: readonly string[],
): Promise<void> {
  const names = [...new Set(topics)];
  const configs = await configValues(cluster, 'any', ResourceType.topic, names, [TIERED_KEY]);
  const tiered = namesOf(names.filter((_, at) => configs[at] instanceof Map && configs[at].get(TIERED_KEY) === 'true'));
  if (tiered.count > 0)
    output.err(`kts: this also deletes the records of ${namesText(tiered, 'topic')} from remote storage\n`);
}

/** Warns if `changes` turns on tiering for a topic whose retention neither the topic nor the brokers have chosen. */
export async function warnOfDefaultRetention(
  { output }: CommandContext,
  topic: string,
  changes: ReadonlyMap<string, string>,
  readConfigs: () => Promise<readonly Pick<ConfigEntry, 'name' | 'value' | 'source'>[]>,
): Promise<void> {
  if (changes.get(TIERED_KEY)?.trim().toLowerCase() !== 'true') return;
  // A warning must not make the command fail.
  const entries = await readConfigs().catch(() => []);
  const isDefault = (key: string) =>
    !changes.has(key) && entries.some(({ name, source }) => name === key && source === ConfigSource.default);
  if (isDefault('local.retention.ms') && isDefault('local.retention.bytes'))
    output.err(
      `kts: ${topic} keeps all of its records on the brokers' disks too; set local.retention.ms to save space\n`,
    );
  // The source is also the default if the value comes from log.retention.hours or log.retention.minutes.
  if (
    isDefault('retention.ms') &&
    entries.some(({ name, value }) => name === 'retention.ms' && Number(value) === UNIT_MS.w)
  )
    output.err(
      `kts: records of ${topic} are deleted after 7 days, from remote storage too; set retention.ms to keep them longer\n`,
    );
}
