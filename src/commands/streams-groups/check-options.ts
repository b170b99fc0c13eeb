/** Which options of `streams-groups` go together, in the order in which Kafka's tool finds fault. */
import type { CommandContext } from '../../console/command.ts';
import { type CommandError, usageError } from '../../console/command-error.ts';
import { checkNoneLeftOut, groupsOf, RESET_SCENARIOS } from '../../console/groups/check-options.ts';
import type { ParsedOptions } from '../../console/parser/parsed-options.ts';

const ACTIONS = ['list', 'describe', 'delete', 'reset-offsets', 'delete-offsets'] as const;
export type StreamsGroupsAction = (typeof ACTIONS)[number];

const MISSING = 'Missing required argument "[bootstrap-server]"';
const NO_ACTION =
  'Command must include exactly one action: --list, --describe, --delete, --reset-offsets, or --delete-offsets.';
const ONE_GROUP = 'takes one of these options: [all-groups], [group]';
const NO_TOPICS = 'Kafka Streams does not support topic-specific offset deletion from a streams group.';

function unfit(option: string, strictText: string, hint: string): CommandError {
  return usageError(`--${option} does not go like this`, hint, `Option [${option}] ${strictText}`);
}

function exclusive(one: string, other: string): CommandError {
  const strictText = `Option "[${one}]" can't be used with option "[${other}]"`;
  return usageError(`--${one} and --${other} do not go together`, 'give one of them', strictText);
}

function checkDescribe(options: ParsedOptions, isNamed: boolean, isStrict: boolean): void {
  if (!isNamed && isStrict) throw unfit('describe', ONE_GROUP, '');
  if (['members', 'offsets', 'state', 'topology'].filter((part) => options.has(part)).length > 1) {
    const text = 'takes at most one of these options: [members], [offsets], [state], [topology]';
    throw unfit('describe', text, 'give one of --members, --offsets, --state, --topology');
  }
  if (options.value('state') !== undefined) {
    throw unfit('describe', 'does not take a value for [state]', 'states are filtered with --list');
  }
}

function checkReset(options: ParsedOptions, isNamed: boolean, isStrict: boolean): void {
  const [isRehearsal, isExecuted] = [options.has('dry-run'), options.has('execute')];
  if (isRehearsal && isExecuted) {
    throw unfit('reset-offsets', 'only accepts one of [execute] and [dry-run]', 'give --dry-run or --execute');
  }
  if (!isRehearsal && !isExecuted && isStrict) {
    throw unfit('reset-offsets', 'takes the option: [execute] or [dry-run]', '');
  }
  if (!isNamed) throw unfit('reset-offsets', ONE_GROUP, 'name a group, or --all-groups');
  const [first, second] = RESET_SCENARIOS.filter((name) => options.has(name)).sort();
  if (first !== undefined && second !== undefined) throw exclusive(first, second);
}

function checkInternalTopics(options: ParsedOptions): void {
  const isReset = options.has('reset-offsets');
  const all = 'delete-all-internal-topics';
  if (options.has('delete-internal-topic') && !(isReset && options.has('execute'))) {
    const text = 'takes [reset-offsets] when [execute] is used.';
    throw unfit('delete-internal-topic', text, 'add --reset-offsets --execute');
  }
  if (!options.has(all)) return;
  if (!isReset && !options.has('delete')) {
    throw unfit(all, 'takes one of these options: [delete], [reset-offsets]', 'add --delete or --reset-offsets');
  }
  if (isReset && !options.has('execute')) {
    throw unfit(all, 'takes [execute] when [reset-offsets] is used.', 'add --execute');
  }
}

export function checkStreamsGroupsOptions(context: CommandContext, options: ParsedOptions): StreamsGroupsAction {
  const isStrict = context.mode === 'strict';
  if (isStrict && !options.has('bootstrap-server')) throw usageError(MISSING);
  const hasGroup = groupsOf(context, options).length > 0;
  const isNamed = hasGroup || options.has('all-groups');
  const hasTopics = options.has('input-topic') || options.has('all-input-topics');
  if (options.has('describe')) checkDescribe(options, isNamed, isStrict);
  if (options.has('delete') && !isNamed) throw unfit('delete', ONE_GROUP, 'name a group, or --all-groups');
  if (options.has('delete') && hasTopics)
    throw usageError('--delete takes whole groups', '--delete-offsets', NO_TOPICS);
  if (options.has('delete-offsets') && !(hasGroup && hasTopics)) {
    const text = 'takes the [group] and one of these options: [all-input-topics], [input-topic]';
    throw unfit('delete-offsets', text, 'add --group ID --input-topic NAME');
  }
  if (options.has('reset-offsets')) checkReset(options, isNamed, isStrict);
  else if (options.has('dry-run') || options.has('execute')) {
    const text = 'Only Option [reset-offsets] accepts [execute] or [dry-run]';
    throw usageError('--dry-run and --execute belong to --reset-offsets', 'leave them out', text);
  }
  checkInternalTopics(options);
  for (const other of ['all-groups', 'list'])
    if (options.has('group') && options.has(other)) throw exclusive('group', other);
  checkNoneLeftOut(context, options, ['delete-offsets']);
  const [action, second] = ACTIONS.filter((one) => options.has(one));
  if (action !== undefined && second === undefined) return action;
  throw usageError(
    'streams-groups needs one action',
    `one of ${ACTIONS.map((one) => `--${one}`).join(', ')}`,
    NO_ACTION,
  );
}
