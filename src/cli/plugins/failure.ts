/**
 * Converts what a plugin throws to an error with kts's exit codes. Errors are recognised by their fields, because the
 * library and a plugin's copy of oclif have their own classes.
 */
import { EXIT, KtsError } from '../../base/kts-error.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { syntaxErrorLocation } from '../../runtime/modules/syntax-error.ts';
import { aclHint } from '../errors/acl-hint.ts';
import { exitCodeOf } from '../errors/exit-code.ts';
import { redactArguments } from '../redact-secrets.ts';

interface Thrown {
  readonly name?: string;
  readonly message?: string;
  readonly stack?: string;
  readonly code?: unknown;
  readonly cause?: Thrown;
  readonly hint?: string;
  readonly exitCode?: number;
  readonly topic?: string;
  readonly group?: string;
  /** The remaining fields are oclif's. `parse` marks an error of its parser. */
  readonly oclif?: { readonly exit?: unknown };
  readonly suggestions?: readonly string[];
  readonly parse?: unknown;
}

/** Returns the first line of the message, because the message of a module that failed to load may list its importers. */
export function messageOf(error: unknown): string {
  return subjectOf(error ?? {}) + String((error as Thrown | undefined)?.message ?? error).split('\n')[0];
}

/** Returns the code that a command passed to oclif's `exit`, which throws to end the command. */
export function requestedExitCode(error: unknown): number | undefined {
  const { code, oclif } = (error ?? {}) as Thrown;
  return code === 'EEXIT' && typeof oclif?.exit === 'number' ? oclif.exit : undefined;
}

/** Whether a hook has called oclif's `error` or `exit`. oclif gives a missing hook file an exit code too. */
export function isRejection(error: unknown): boolean {
  const { code, oclif } = (error ?? {}) as Thrown;
  return typeof oclif?.exit === 'number' && code !== 'MODULE_NOT_FOUND';
}

export interface FailedCommand {
  /** The words after `kts` that name the command. */
  readonly name: string;
  readonly pluginName: string | undefined;
  readonly argv: readonly string[];
}

function detailsOf(error: Thrown, { name, pluginName }: FailedCommand): { exitCode: number; hint?: string } {
  if (error.name === 'KafkaError' && typeof error.code === 'number') {
    const known = new KafkaError(error.code, '');
    const exitCode = error.cause?.exitCode === EXIT.unreachable ? EXIT.unreachable : exitCodeOf(known);
    const isTopicMissing = error.code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    const fallback = isTopicMissing ? 'kts topics --list shows the topics that you can access' : aclHint(known);
    return { exitCode, hint: error.hint ?? error.cause?.hint ?? fallback };
  }
  if (typeof error.oclif?.exit === 'number') {
    const hint = error.parse === undefined ? error.suggestions?.join('; ') : `kts ${name} --help lists the options`;
    return { exitCode: error.oclif.exit, hint };
  }
  if (error.name === 'KtsError') return { exitCode: error.exitCode ?? EXIT.failed, hint: error.hint };
  return {
    exitCode: EXIT.failed,
    hint: `this command is from plugin ${pluginName}; KTS_STACK=1 shows the stack trace`,
  };
}

/** Kafka's messages rarely name the topic or group, and the message of a syntax error does not name the file. */
function subjectOf(error: Thrown): string {
  const location = syntaxErrorLocation(error);
  if (location !== undefined) return `${location}: `;
  if (error.name !== 'KafkaError') return '';
  const [kind, name] = error.topic === undefined ? ['group', error.group] : ['topic', error.topic];
  return name === undefined || error.message?.includes(name) ? '' : `${kind} '${name}': `;
}

export function pluginFailure(thrown: unknown, command: FailedCommand): KtsError {
  const error = (thrown ?? {}) as Thrown;
  const text = String(error.message ?? thrown).replace(/\s*See more help with --help$/, '');
  // oclif's parser quotes the arguments that it does not expect.
  const redacted = redactArguments(command.argv);
  const message = command.argv.reduce((safe, word, at) => safe.replaceAll(word, () => redacted[at] as string), text);
  const failure = new KtsError(subjectOf(error) + message, { ...detailsOf(error, command), cause: thrown });
  failure.stack = error.stack ?? failure.stack;
  return failure;
}
