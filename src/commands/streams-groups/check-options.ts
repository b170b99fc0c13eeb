/** Validates the option combinations of `streams-groups`, in the same order as Kafka's tool. */
import type { CommandContext } from '../../console/command.ts';
import { type CommandError, optionConflict, usageError } from '../../console/command-error.ts';
import { groupsOf, RESET_SCENARIOS, rejectConflicts, rejectExtraGroups } from '../../console/groups/check-options.ts';
import type { ParsedOptions } from '../../console/parser/parsed-options.ts';

const ACTIONS = ['list', 'describe', 'delete', 'reset-offsets', 'delete-offsets'] as const;
export type StreamsGroupsAction = (typeof ACTIONS)[number];

const MISSING = 'Missing required argument "[bootstrap-server]"';
const NO_ACTION =
  'Command must include exactly one action: --list, --describe, --delete, --reset-offsets, or --delete-offsets.';
const ONE_GROUP = 'takes one of these options: [all-groups], [group]';
const NO_TOPICS = 'Kafka Streams does not support topic-specific offset deletion from a streams group.';

function invalidOptions(option: string, strictText: string, hint: string): CommandError {
  return usageError(`invalid use of --${option}`, hint, `Option [${option}] ${strictText}`);
}

function checkDescribe(options: ParsedOptions, isNamed: boolean, isStrict: boolean): void {
  if (!isNamed && isStrict) throw invalidOptions('describe', ONE_GROUP, '');
  if (['members', 'offsets', 'state', 'topology'].filter((part) => options.has(part)).length > 1) {
    const text = 'takes at most one of these options: [members], [offsets], [state], [topology]';
    throw invalidOptions('describe', text, 'use only one of --members, --offsets, --state, --topology');
  }
  if (options.value('state') !== undefined) {
    throw invalidOptions('describe', 'does not take a value for [state]', '--state takes a value only with --list');
  }
}

function checkReset(options: ParsedOptions, isNamed: boolean, isStrict: boolean): void {
  const [isDryRun, isExecuted] = [options.has('dry-run'), options.has('execute')];
  if (isDryRun && isExecuted) {
    throw invalidOptions(
      'reset-offsets',
      'only accepts one of [execute] and [dry-run]',
      'use either --dry-run or --execute',
    );
  }
  if (!isDryRun && !isExecuted && isStrict) {
    throw invalidOptions('reset-offsets', 'takes the option: [execute] or [dry-run]', '');
  }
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

export function checkStreamsGroupsOptions(context: CommandContext, options: ParsedOptions): StreamsGroupsAction {
  const isStrict = context.mode === 'strict';
  if (isStrict && !options.has('bootstrap-server')) throw usageError(MISSING);
  const hasGroup = groupsOf(context, options).length > 0;
  const isNamed = hasGroup || options.has('all-groups');
  const hasTopics = options.has('input-topic') || options.has('all-input-topics');
  if (options.has('describe')) checkDescribe(options, isNamed, isStrict);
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
  const [action, second] = ACTIONS.filter((one) => options.has(one));
  if (action !== undefined && second === undefined) return action;
  throw usageError(
    'exactly one action is required',
    `use one of ${ACTIONS.map((one) => `--${one}`).join(', ')}`,
    NO_ACTION,
  );
}
