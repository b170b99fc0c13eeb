/** Validates the option combinations of `streams-groups`, in the same order as Kafka's tool. */
import type { CommandContext } from '../../cli/command.ts';
import { type CommandError, MISSING_BOOTSTRAP, optionConflict, usageError } from '../../cli/command-error.ts';
import {
  checkDescribe,
  checkExecution,
  type GroupAction,
  ONE_GROUP,
  onlyAction,
} from '../../cli/groups/action-checks.ts';
import { groupsOf, RESET_SCENARIOS, rejectConflicts, rejectExtraGroups } from '../../cli/groups/check-options.ts';
import type { ParsedOptions } from '../../cli/parser/parsed-options.ts';

const PARTS = ['members', 'offsets', 'state', 'topology'];
const NO_ACTION =
  'Command must include exactly one action: --list, --describe, --delete, --reset-offsets, or --delete-offsets.';
const NO_TOPICS = 'Kafka Streams does not support topic-specific offset deletion from a streams group.';

function invalidOptions(option: string, strictText: string, hint: string): CommandError {
  return usageError(`invalid use of --${option}`, hint, `Option [${option}] ${strictText}`);
}

function checkReset(options: ParsedOptions, isNamed: boolean, isStrict: boolean): void {
  checkExecution(options, isStrict, invalidOptions);
  if (!isNamed) throw invalidOptions('reset-offsets', ONE_GROUP, 'add --group ID or --all-groups');
  const [first, second] = RESET_SCENARIOS.filter((name) => options.has(name)).sort();
  if (first !== undefined && second !== undefined) throw optionConflict(first, second);
}

function checkInternalTopics(options: ParsedOptions): void {
  const isReset = options.has('reset-offsets');
  const all = 'delete-all-internal-topics';
  if (options.has('delete-internal-topic') && !(isReset && options.has('execute'))) {
    const text = 'takes [reset-offsets] when [execute] is used.';
    throw invalidOptions('delete-internal-topic', text, 'add --reset-offsets --execute');
  }
  if (!options.has(all)) return;
  if (!isReset && !options.has('delete')) {
    throw invalidOptions(
      all,
      'takes one of these options: [delete], [reset-offsets]',
      'add --delete or --reset-offsets',
    );
  }
  if (isReset && !options.has('execute')) {
    throw invalidOptions(all, 'takes [execute] when [reset-offsets] is used.', 'add --execute');
  }
}

export function checkStreamsGroupsOptions(context: CommandContext, options: ParsedOptions): GroupAction {
  const isStrict = context.mode === 'strict';
  if (isStrict && !options.has('bootstrap-server')) throw usageError(MISSING_BOOTSTRAP);
  const hasGroup = groupsOf(context, options).length > 0;
  const isNamed = hasGroup || options.has('all-groups');
  const hasTopics = options.has('input-topic') || options.has('all-input-topics');
  if (options.has('describe')) checkDescribe(context, options, PARTS, invalidOptions);
  if (options.has('delete') && !isNamed) throw invalidOptions('delete', ONE_GROUP, 'add --group ID or --all-groups');
  if (options.has('delete') && hasTopics)
    throw usageError('--delete cannot be limited to topics', 'use --delete-offsets instead', NO_TOPICS);
  if (options.has('delete-offsets') && !(hasGroup && hasTopics)) {
    const text = 'takes the [group] and one of these options: [all-input-topics], [input-topic]';
    throw invalidOptions('delete-offsets', text, 'add --group ID --input-topic NAME');
  }
  if (options.has('reset-offsets')) checkReset(options, isNamed, isStrict);
  else if ((isStrict && options.has('dry-run')) || options.has('execute')) {
    const text = 'Only Option [reset-offsets] accepts [execute] or [dry-run]';
    throw usageError('--execute requires --reset-offsets', 'the other actions run without it', text);
  }
  checkInternalTopics(options);
  rejectConflicts(options, 'group', ['all-groups', 'list']);
  rejectExtraGroups(context, options, ['delete-offsets']);
  return onlyAction(options, NO_ACTION);
}
