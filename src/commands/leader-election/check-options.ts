/** Validates the option combinations of `leader-election`, in the same order as Kafka's tool. */
import type { ElectionKind } from '../../admin/topics/elections.ts';
import type { CommandContext } from '../../cli/command.ts';
import { CommandError, usageError } from '../../cli/command-error.ts';
import { OptionError } from '../../cli/parser/option-error.ts';
import type { ParsedOptions } from '../../cli/parser/parsed-options.ts';

const SCOPES = ['topic', 'all-topic-partitions', 'path-to-json-file'] as const;

function checkStrictMode(options: ParsedOptions): void {
  const missing = ['bootstrap-server', 'election-type'].filter((name) => !options.has(name));
  if (missing.length > 0) throw usageError('', undefined, `Missing required option(s): ${missing.join(', ')}`);
  if (options.has('admin.config') && options.has('command-config')) {
    throw usageError('', undefined, 'Option "[admin.config]" can\'t be used with option "[command-config]"');
  }
  if (SCOPES.filter((name) => options.has(name)).length !== 1) {
    const text = `One and only one of the following options is required: ${SCOPES.join(', ')}`;
    throw usageError('', undefined, text);
  }
  if (options.has('topic') && !options.has('partition')) {
    throw usageError('', undefined, 'Missing required option(s): partition');
  }
  if (!options.has('topic') && options.has('partition')) {
    throw usageError('', undefined, 'Option partition is only allowed if topic is used');
  }
}

function checkDefaultMode(options: ParsedOptions): void {
  if (options.has('admin.config') && options.has('command-config')) {
    throw usageError('--admin.config cannot be combined with --command-config', 'use only --command-config');
  }
  const scopes: string[] = SCOPES.filter((name) => options.has(name)).map((name) => `--${name}`);
  const [word] = options.words;
  if (word !== undefined) scopes.push(`'${word}'`);
  if (scopes.length > 1) throw usageError(`${scopes.join(' and ')} cannot be combined`, 'use only one of them');
  if (options.has('partition') && !options.has('topic') && word === undefined) {
    throw usageError('--partition requires a topic', '--topic NAME --partition N');
  }
  if (scopes.length === 0) {
    throw usageError(
      'no partitions selected',
      'use --all-topic-partitions, --topic NAME [--partition N] or --path-to-json-file FILE',
    );
  }
}

/** Parses the election type, ignoring case as Kafka's tool does. */
function kindOf(options: ParsedOptions): ElectionKind {
  const text = options.value('election-type') ?? 'preferred';
  const kind = text.toLowerCase();
  if (kind === 'preferred' || kind === 'unclean') return kind;
  const strict = `Cannot parse argument '${text}' of option election-type`;
  throw new CommandError(`invalid election type '${text}'`, {
    stage: 'usage',
    strictText: strict,
    hint: 'use preferred or unclean',
    cause: new OptionError('conversion', 'election-type', strict),
  });
}

export function checkElectionOptions(context: CommandContext, options: ParsedOptions): ElectionKind {
  if (context.mode === 'strict') checkStrictMode(options);
  else checkDefaultMode(options);
  return kindOf(options);
}
