/** The output of the verifiable tools: one JSON object per line, starting with its timestamp and name. */
import type { CommandContext, StrictFailure } from '../command.ts';
import { type CommandError, usageError, withException } from '../command-error.ts';
import { clientProperties } from '../connection/target.ts';
import { failureText } from '../errors/java-exceptions.ts';
import { OptionError } from '../parser/option-error.ts';
import type { ParsedOptions } from '../parser/parsed-options.ts';
import { resolveRenamedOption } from '../parser/property-options.ts';

export class Events {
  readonly #context: CommandContext;
  #isFlushDue = false;

  constructor(context: CommandContext) {
    this.#context = context;
  }

  /**
   * `doubles` are appended last, already formatted as Java prints them. Lines from the same event loop turn are flushed
   * together.
   */
  print(name: string, fields: Readonly<Record<string, unknown>> = {}, doubles: Readonly<Record<string, string>> = {}) {
    const { output, runtime } = this.#context;
    const text = JSON.stringify({ timestamp: runtime.clock.nowMs(), name, ...fields });
    const more = Object.entries(doubles).map(([key, value]) => `,"${key}":${value}`);
    output.out(`${text.slice(0, -1)}${more.join('')}}\n`);
    if (this.#isFlushDue) return;
    this.#isFlushDue = true;
    runtime.timers.soon(() => {
      this.#isFlushDue = false;
      output.flush();
    });
  }
}

/** Reports a failure as Kafka's verifiable tools do. */
export function verifiableFailure(tool: string, error: CommandError): StrictFailure {
  if (error.stage === 'usage' || error.cause instanceof OptionError) {
    return { err: `${tool}: error: ${error.strictText}\n`, exitCode: 1 };
  }
  const text = error.exception === undefined ? failureText(error) : withException(error);
  return { err: `Exception in thread "main" ${text}\n`, exitCode: 1 };
}

/** Reads a verifiable tool's client properties from the file given with --command-config or its deprecated alias. */
export function verifiableProperties(
  context: CommandContext,
  options: ParsedOptions,
  old: 'producer.config' | 'consumer.config',
): Promise<Map<string, string>> {
  if (options.has(old) && options.has('command-config')) {
    throw usageError(
      `--${old} cannot be combined with --command-config`,
      'use only --command-config',
      `Options --${old} and --command-config are mutually exclusive.`,
    );
  }
  const warning = `Option --${old} has been deprecated and will be removed in a future version. Use --command-config instead.`;
  const name = resolveRenamedOption(context, options, { now: 'command-config', old, first: old, warning });
  return clientProperties(context, options.value(name));
}
