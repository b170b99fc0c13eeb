/** Checks the name of a group whose offsets are reset, because a reset creates a group that does not exist. */
import type { GroupsClient } from '../../admin/groups/groups.ts';
import type { GroupOffsetStore, PlannedOffset } from '../../admin/groups/offset-reset.ts';
import { EXIT } from '../../base/kts-error.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { hasErrorCode } from '../../protocol/kafka-error.ts';
import type { CommandContext } from '../command.ts';
import { CommandError } from '../command-error.ts';
import type { ParsedOptions } from '../parser/parsed-options.ts';
import { similarGroup } from './group-error.ts';

interface PlannedReset {
  readonly group: string;
  readonly keeper: GroupOffsetStore;
  readonly planned: readonly PlannedOffset[];
}

/** Warns if the reset creates the group. Throws if it would do nothing, which would hide a wrong name. */
export async function checkGroupExists(
  client: GroupsClient,
  { mode, output }: CommandContext,
  options: ParsedOptions,
  { group, keeper, planned }: PlannedReset,
): Promise<void> {
  if (mode === 'strict' || options.has('all-groups')) return;
  const state = await keeper.stateOf(client, group).catch((error: unknown) => {
    if (hasErrorCode(error, ErrorCode.GROUP_ID_NOT_FOUND)) return 'Dead';
    throw error;
  });
  if (state !== 'Dead') return;
  const near = await similarGroup(client, group);
  const suggestion = near === undefined ? undefined : `did you mean ${near}?`;
  if (planned.length === 0) {
    const hint = suggestion ?? 'kts groups --list shows the groups';
    throw new CommandError(`there is no group '${group}'`, { stage: 'run', exitCode: EXIT.notFound, hint });
  }
  const effect = options.has('execute') ? 'creates' : 'would create';
  output.err(`kts: there is no group '${group}', so the reset ${effect} it${suggestion ? `; ${suggestion}` : ''}\n`);
}
