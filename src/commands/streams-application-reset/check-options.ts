/** Which options of `streams-application-reset` go together, in the order in which Kafka's tool finds fault. */
import type { CommandContext } from '../../console/command.ts';
import { usageError } from '../../console/command-error.ts';
import type { ParsedOptions } from '../../console/parser/parsed-options.ts';
import { singleArgument } from '../../console/parser/single-argument.ts';

const TARGETS = ['to-offset', 'to-datetime', 'by-duration', 'to-earliest', 'to-latest', 'from-file', 'shift-by'];

/** Returns the application's id. */
export function checkResetOptions({ mode }: CommandContext, options: ParsedOptions): string {
  const isStrict = mode === 'strict';
  const id = options.value('application-id') ?? (isStrict ? undefined : singleArgument(options, false));
  if (id === undefined) {
    throw usageError('which application?', 'name its application.id', 'Missing required option(s) [application-id]');
  }
  const [first, second] = TARGETS.filter((name) => options.has(name));
  const pair = second === undefined ? ['config-file', 'command-config'] : [first, second];
  if (!pair.every((name) => name !== undefined && options.has(name))) return id;
  const [one, other] = pair;
  const strictText = `Option "[${one}]" can't be used with option "[${other}]"`;
  throw usageError(`--${one} and --${other} do not go together`, 'give one of them', strictText);
}
