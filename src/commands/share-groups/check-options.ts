/** Validates the option combinations of `share-groups`, in the same order as Kafka's tool. */
import type { CommandContext } from '../../cli/command.ts';
import { type CommandError, MISSING_BOOTSTRAP, optionConflict, usageError } from '../../cli/command-error.ts';
import { checkDescribe, checkExecution, type GroupAction, onlyAction } from '../../cli/groups/action-checks.ts';
import { groupsOf, rejectConflicts, rejectExtraGroups } from '../../cli/groups/check-options.ts';
import type { ParsedOptions } from '../../cli/parser/parsed-options.ts';

const PARTS = ['members', 'offsets', 'state'];
const NO_ACTION =
  'Command must include exactly one action: --list, --describe, --delete, --reset-offsets, --delete-offsets.';
const SCENARIOS = ['from-file', 'to-current', 'to-datetime', 'to-earliest', 'to-latest', 'to-offset'] as const;

/** In default mode `hint` explains the fix. Kafka's message is prefixed with the action. */
function invalidOptions(action: GroupAction, strictText: string, hint: string): CommandError {
  return usageError(`invalid options for --${action}`, hint, `Option [${action}] ${strictText}`);
}

function checkDelete(options: ParsedOptions, hasGroup: boolean): void {
  const isAll = options.has('all-groups');
  if (!hasGroup && !isAll)
    throw invalidOptions('delete', 'takes the options [group] or [all-groups].', 'add --group ID');
  if (hasGroup && isAll)
    throw invalidOptions('delete', 'takes either [group] or [all-groups], not both.', 'use only one of them');
  if (options.has('topic') || options.has('all-topics')) {
    throw invalidOptions(
      'delete',
      'does not take the options [topic] or [all-topics].',
      'use --delete-offsets to delete the offsets of a topic',
    );
  }
}

function checkReset(options: ParsedOptions, hasGroup: boolean, isStrict: boolean): void {
  checkExecution(options, isStrict, invalidOptions);
  if (!hasGroup) throw invalidOptions('reset-offsets', 'takes the option: [group]', 'add --group ID');
  if (!['all-topics', 'from-file', 'topic'].some((name) => options.has(name))) {
    const text = 'takes one of these options: [all-topics], [from-file], [topic]';
    throw invalidOptions('reset-offsets', text, 'add --topic or --all-topics');
  }
  const [scenario, second] = SCENARIOS.filter((name) => options.has(name));
  if (scenario === undefined) {
    const all = SCENARIOS.map((name) => `[${name}]`).join(', ');
    throw invalidOptions('reset-offsets', `takes one of these options: ${all}`, 'for example --to-earliest');
  }
  if (second !== undefined) throw optionConflict(scenario, second);
}

export function checkShareGroupsOptions(context: CommandContext, options: ParsedOptions): GroupAction {
  const isStrict = context.mode === 'strict';
  if (isStrict && !options.has('bootstrap-server')) throw usageError(MISSING_BOOTSTRAP);
  const hasGroup = groupsOf(context, options).length > 0;
  if (options.has('describe')) checkDescribe(context, options, PARTS, invalidOptions);
  if (options.has('delete')) checkDelete(options, hasGroup);
  if (options.has('reset-offsets')) checkReset(options, hasGroup, isStrict);
  if (options.has('delete-offsets') && !(hasGroup && options.has('topic'))) {
    throw invalidOptions(
      'delete-offsets',
      'takes the following options: [group], [topic]',
      'add --group ID --topic NAME',
    );
  }
  rejectConflicts(options, 'group', ['all-groups', 'list']);
  rejectConflicts(options, 'topic', ['all-topics', 'list']);
  rejectExtraGroups(context, options, ['reset-offsets', 'delete-offsets']);
  return onlyAction(options, NO_ACTION);
}
