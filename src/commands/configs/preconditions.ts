/** The `--if-…` options of `configs --alter`. */
import type { TopicPreconditions } from '../../admin/configs/preconditions.ts';
import { usageError } from '../../cli/command-error.ts';
import type { ParsedOptions } from '../../cli/parser/parsed-options.ts';
import type { ConfigsTask } from './check-options.ts';

export function preconditionsOf({ types: [type] }: ConfigsTask, options: ParsedOptions): TopicPreconditions {
  const given = ['if-config', 'if-below-min-isr', 'if-consumed', 'if-not-reassigning'].find((name) =>
    options.has(name),
  );
  if (given !== undefined && type !== 'topics') throw usageError(`--${given} applies only to topics`);
  const ifConfigs = options.values('if-config');
  const invalid = ifConfigs.find((pair) => pair.indexOf('=') < 1);
  if (invalid !== undefined) throw usageError(`invalid --if-config '${invalid}'`, 'use KEY=VALUE');
  return {
    ifConfigs,
    ifBelowMinIsr: options.has('if-below-min-isr'),
    ifConsumed: options.has('if-consumed'),
    ifNotReassigning: options.has('if-not-reassigning'),
  };
}
