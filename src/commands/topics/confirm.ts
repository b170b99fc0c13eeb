/** Asks for confirmation on a terminal before a pattern deletes or alters topics that the user did not name. */
import type { CommandContext } from '../../console/command.ts';
import { canPrompt, confirm } from '../../console/prompt.ts';

/** Returns without a prompt in strict mode, in scripts, and if `pattern` spells out every name. Throws if the user declines. */
export async function confirmMatches(
  context: CommandContext,
  action: 'alter' | 'delete',
  pattern: string,
  names: readonly string[],
): Promise<void> {
  const spelledOut = new Set(pattern.split(',').map((name) => name.trim()));
  if (context.mode === 'strict' || names.every((name) => spelledOut.has(name)) || !canPrompt(context)) return;
  const topics = names.length === 1 ? 'this topic' : `these ${names.length} topics`;
  context.output.err(`'${pattern}' matches:\n${names.map((name) => `  ${name}\n`).join('')}`);
  const question = `${action === 'delete' ? 'Delete' : 'Add partitions to'} ${topics}?`;
  await confirm(context, question, `no topic was ${action === 'delete' ? 'deleted' : 'altered'}`);
}
