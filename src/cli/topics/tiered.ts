/** What the commands that delete records or topics say about tiered storage. */

import { TIERED_KEY } from '../../admin/tiered/tiered-partition.ts';
import { REMOTE_METADATA_TOPIC } from '../../admin/topics/internal-topic.ts';
import { namesOf, namesText } from '../../admin/warnings/warning.ts';
import { EXIT } from '../../base/kts-error.ts';
import { configValues, ResourceType } from '../../client/admin/configs.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import type { CommandContext } from '../command.ts';
import { CommandError } from '../command-error.ts';
import type { ParsedOptions } from '../parser/parsed-options.ts';

/** Brokers do not protect the metadata of tiered storage, so default mode requires --force to change it. */
export function protectRemoteMetadata(
  { mode }: CommandContext,
  options: ParsedOptions,
  topics: readonly string[],
): void {
  if (mode === 'strict' || options.has('force') || !topics.includes(REMOTE_METADATA_TOPIC)) return;
  throw new CommandError(`changing ${REMOTE_METADATA_TOPIC} can make the remote records of all topics unreadable`, {
    stage: 'run',
    exitCode: EXIT.usage,
    hint: 'leave this topic out, or pass --force',
  });
}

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
