/** Which options of `share-groups` go together, in the order in which Kafka's tool finds fault. */
import type { CommandContext } from '../../console/command.ts';
import { type CommandError, usageError } from '../../console/command-error.ts';
import { checkNoneLeftOut, groupsOf } from '../../console/groups/check-options.ts';
import type { ParsedOptions } from '../../console/parser/parsed-options.ts';

const ACTIONS = ['list', 'describe', 'delete', 'reset-offsets', 'delete-offsets'] as const;
export type ShareGroupsAction = (typeof ACTIONS)[number];

const SCENARIOS = ['from-file', 'to-current', 'to-datetime', 'to-earliest', 'to-latest', 'to-offset'] as const;
const MISSING = 'Missing required argument "[bootstrap-server]"';

/** `hint` is how to go on; Kafka's words name the action in front. */
function unfit(action: ShareGroupsAction, strictText: string, hint: string): CommandError {
  return usageError(`--${action} does not go like this`, hint, `Option [${action}] ${strictText}`);
}

function checkDescribe(options: ParsedOptions, isNamed: boolean, isStrict: boolean): void {
  if (!isNamed && isStrict) throw unfit('describe', 'takes one of these options: [all-groups], [group]', '');
  if (['members', 'offsets', 'state'].filter((part) => options.has(part)).length > 1) {
    const text = 'takes at most one of these options: [members], [offsets], [state]';
    throw unfit('describe', text, 'give one of --members, --offsets, --state');
  }
  if (options.value('state') !== undefined) {
    throw unfit('describe', 'does not take a value for [state]', 'states are filtered with --list');
  }
}

function checkDelete(options: ParsedOptions, hasGroup: boolean): void {
  const isAll = options.has('all-groups');
  if (!hasGroup && !isAll) throw unfit('delete', 'takes the options [group] or [all-groups].', 'name a group');
  if (hasGroup && isAll) throw unfit('delete', 'takes either [group] or [all-groups], not both.', 'give one of them');
  if (options.has('topic') || options.has('all-topics')) {
    throw unfit('delete', 'does not take the options [topic] or [all-topics].', '--delete-offsets takes topics');
  }
}

function checkReset(options: ParsedOptions, hasGroup: boolean, isStrict: boolean): void {
  const [isRehearsal, isExecuted] = [options.has('dry-run'), options.has('execute')];
  if (isRehearsal && isExecuted) {
    throw unfit('reset-offsets', 'only accepts one of [execute] and [dry-run]', 'give --dry-run or --execute');
  }
  if (!isRehearsal && !isExecuted && isStrict) {
    throw unfit('reset-offsets', 'takes the option: [execute] or [dry-run]', '');
  }
  if (!hasGroup) throw unfit('reset-offsets', 'takes the option: [group]', 'name a group');
  if (!['all-topics', 'from-file', 'topic'].some((name) => options.has(name))) {
    const text = 'takes one of these options: [all-topics], [from-file], [topic]';
    throw unfit('reset-offsets', text, 'add --topic or --all-topics');
  }
  const [scenario, second] = SCENARIOS.filter((name) => options.has(name));
  if (scenario === undefined) {
    const all = SCENARIOS.map((name) => `[${name}]`).join(', ');
    throw unfit('reset-offsets', `takes one of these options: ${all}`, 'for example --to-earliest');
  }
  if (second !== undefined) throw exclusive(scenario, second);
}

/** Only a reset can be rehearsed: the others would do what they were asked only to show. */
function checkRehearsal(options: ParsedOptions): void {
  const change = ['delete', 'delete-offsets'].find((name) => options.has(name));
  if (change === undefined || !options.has('dry-run')) return;
  throw usageError(`--dry-run does not go with --${change}`, 'kts share-groups --describe shows what there is');
}

function exclusive(one: string, other: string): CommandError {
  const strictText = `Option "[${one}]" can't be used with option "[${other}]"`;
  return usageError(`--${one} and --${other} do not go together`, 'give one of them', strictText);
}

function checkPairs(options: ParsedOptions): void {
  const pairs = [
    ['group', 'all-groups'],
    ['group', 'list'],
    ['topic', 'all-topics'],
    ['topic', 'list'],
  ] as const;
  for (const [one, other] of pairs) if (options.has(one) && options.has(other)) throw exclusive(one, other);
}

export function checkShareGroupsOptions(context: CommandContext, options: ParsedOptions): ShareGroupsAction {
  const isStrict = context.mode === 'strict';
  if (isStrict && !options.has('bootstrap-server')) throw usageError(MISSING);
  const hasGroup = groupsOf(context, options).length > 0;
  if (options.has('describe')) checkDescribe(options, hasGroup || options.has('all-groups'), isStrict);
  if (options.has('delete')) checkDelete(options, hasGroup);
  if (options.has('reset-offsets')) checkReset(options, hasGroup, isStrict);
  else if (!isStrict) checkRehearsal(options);
  if (options.has('delete-offsets') && !(hasGroup && options.has('topic'))) {
    throw unfit('delete-offsets', 'takes the following options: [group], [topic]', 'add --group ID --topic NAME');
  }
  checkPairs(options);
  checkNoneLeftOut(context, options, ['reset-offsets', 'delete-offsets']);
  const [action, second] = ACTIONS.filter((one) => options.has(one));
  if (action !== undefined && second === undefined) return action;
  const names = ACTIONS.map((one) => `--${one}`).join(', ');
  throw usageError(
    'share-groups needs one action',
    `one of ${names}`,
    `Command must include exactly one action: ${names}.`,
  );
}
