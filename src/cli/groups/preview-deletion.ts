/** `--dry-run` for the deletions of `share-groups` and `streams-groups`. */
import type { DeletedGroups, GroupsClient } from '../../admin/groups/groups.ts';
import type { CommandContext } from '../command.ts';
import { partialFailure } from '../errors/partial-failure.ts';
import { failureHint, withDenials } from './group-error.ts';
import type { GroupActionResult } from './result.ts';

interface Deletion {
  readonly kind: 'share' | 'streams';
  /** The result of deleting the groups with `validateOnly`. Offsets can be deleted in the same states. */
  readonly validated: DeletedGroups;
  /** Names what would be deleted, such as `group jobs`. */
  readonly objectsOf: (group: string) => Promise<readonly string[]>;
}

export async function previewDeletion(
  client: GroupsClient,
  context: CommandContext,
  { kind, validated, objectsOf }: Deletion,
): Promise<GroupActionResult> {
  let out = '';
  for (const group of validated.deleted) {
    for (const object of await objectsOf(group)) out += `Would delete ${object}.\n`;
  }
  const failed = await withDenials(client, validated.failed);
  const of = validated.deleted.length + failed.length;
  const causes = failed.map(({ error }) => error);
  const lines = failed.map(({ group, error }) => `group '${group}' would not change: ${error.message}`);
  return {
    texts: [{ out }],
    failure: partialFailure(context, lines, { of, hint: failureHint(kind, causes), causes }),
  };
}
