/** Validates the option combinations of `share-groups`, in the same order as Kafka's tool. */
import type { CommandContext } from '../../console/command.ts';
import { type CommandError, optionConflict, usageError } from '../../console/command-error.ts';
import { groupsOf, rejectConflicts, rejectExtraGroups } from '../../console/groups/check-options.ts';
import type { ParsedOptions } from '../../console/parser/parsed-options.ts';

const ACTIONS = ['list', 'describe', 'delete', 'reset-offsets', 'delete-offsets'] as const;
export type ShareGroupsAction = (typeof ACTIONS)[number];

const SCENARIOS = ['from-file', 'to-current', 'to-datetime', 'to-earliest', 'to-latest', 'to-offset'] as const;
const MISSING = 'Missing required argument "[bootstrap-server]"';

/** In default mode `hint` explains the fix. Kafka's message is prefixed with the action. */
function invalidOptions(action: ShareGroupsAction, strictText: string, hint: string): CommandError {
  return usageError(`invalid options for --${action}`, hint, `Option [${action}] ${strictText}`);
}

function checkDescribe(options: ParsedOptions, isNamed: boolean, isStrict: boolean): void {
  if (!isNamed && isStrict) throw invalidOptions('describe', 'takes one of these options: [all-groups], [group]', '');
  if (['members', 'offsets', 'state'].filter((part) => options.has(part)).length > 1) {
    const text = 'takes at most one of these options: [members], [offsets], [state]';
    throw invalidOptions('describe', text, 'use only one of --members, --offsets, --state');
  }
  if (options.value('state') !== undefined) {
    throw invalidOptions('describe', 'does not take a value for [state]', '--state takes a value only with --list');
  }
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

export function checkShareGroupsOptions(context: CommandContext, options: ParsedOptions): ShareGroupsAction {
  const isStrict = context.mode === 'strict';
  if (isStrict && !options.has('bootstrap-server')) throw usageError(MISSING);
  const hasGroup = groupsOf(context, options).length > 0;
  if (options.has('describe')) checkDescribe(options, hasGroup || options.has('all-groups'), isStrict);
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
  const [action, second] = ACTIONS.filter((one) => options.has(one));
  if (action !== undefined && second === undefined) return action;
  const names = ACTIONS.map((one) => `--${one}`).join(', ');
  throw usageError(
    'exactly one action is required',
    `use one of ${names}`,
    `Command must include exactly one action: ${names}.`,
  );
}
