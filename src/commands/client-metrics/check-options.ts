/** Which options of `client-metrics` go together, in the order in which Kafka's tool finds fault. */
import type { CommandContext } from '../../console/command.ts';
import { type CommandError, usageError } from '../../console/command-error.ts';
import type { ParsedOptions } from '../../console/parser/parsed-options.ts';

const ACTIONS = ['alter', 'clients', 'delete', 'describe', 'list'] as const;
export type MetricsAction = (typeof ACTIONS)[number];

const SETTINGS = ['generate-name', 'interval', 'match', 'metrics'] as const;
const NOT_WITH: Readonly<Record<MetricsAction, readonly string[]>> = {
  alter: [],
  clients: ['generate-name', 'interval', 'match'],
  delete: SETTINGS,
  describe: SETTINGS,
  list: ['name', ...SETTINGS],
};

/** In default mode the name may be a word. */
export function nameOf({ mode }: CommandContext, options: ParsedOptions): string | undefined {
  return options.value('name') ?? (mode === 'default' ? options.words[0] : undefined);
}

function unfit(action: MetricsAction, other: string): CommandError {
  const strictText = `Option "[${action}]" can't be used with option "[${other}]"`;
  return usageError(`--${action} and --${other} do not go together`, 'leave one of them out', strictText);
}

export function checkMetricsOptions(context: CommandContext, options: ParsedOptions): MetricsAction {
  const [action, second] = ACTIONS.filter((one) => options.has(one));
  if (action === undefined || second !== undefined) {
    const strictText = 'Command must include exactly one action: --alter, --delete, --describe or --list.';
    throw usageError(
      'client-metrics needs one action',
      'one of --clients, --list, --describe, --alter, --delete',
      strictText,
    );
  }
  if (context.mode === 'strict' && !options.has('bootstrap-server')) {
    throw usageError('--bootstrap-server must be specified.');
  }
  const other = NOT_WITH[action].find((name) => options.has(name));
  if (other !== undefined) throw unfit(action, other);
  const isNamed = nameOf(context, options) !== undefined;
  if (action === 'alter' && isNamed === options.has('generate-name')) {
    const strictText = 'One of --name or --generate-name must be specified with --alter.';
    throw usageError('which subscription?', 'give a name, or --generate-name', strictText);
  }
  if (action === 'alter' && !/^(?:[+-]?\d+)?$/.test(options.value('interval') ?? '')) {
    const strictText = 'Invalid interval value. Enter an integer, or leave empty to reset.';
    throw usageError(`'${options.value('interval')}' is no number of milliseconds`, 'as --interval 10000', strictText);
  }
  if (action === 'delete' && !isNamed) {
    throw usageError(
      'which subscription?',
      'name it',
      'A client metrics resource name must be specified with --delete.',
    );
  }
  return action;
}
