/** The output of the verifiable tools: one JSON object a line, with its time and its name first. */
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

  /** `doubles` come last, in the form in which Java prints them. Lines of one turn of the event loop are written together. */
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

/** How the verifiable tools of Kafka report a failure. */
export function verifiableAnswer(tool: string, error: CommandError): StrictFailure {
  if (error.stage === 'usage' || error.cause instanceof OptionError) {
    return { err: `${tool}: error: ${error.strictText}\n`, exitCode: 1 };
  }
  const text = error.exception === undefined ? failureText(error) : withException(error);
  return { err: `Exception in thread "main" ${text}\n`, exitCode: 1 };
}

/** The client's properties of a verifiable tool: those of its file, by the option of today or its old name. */
export function verifiableProperties(
  context: CommandContext,
  options: ParsedOptions,
  old: 'producer.config' | 'consumer.config',
): Promise<Map<string, string>> {
  if (options.has(old) && options.has('command-config')) {
    throw usageError(
      `--${old} is the old name of --command-config`,
      'give --command-config only',
      `Options --${old} and --command-config are mutually exclusive.`,
    );
  }
  const warning = `Option --${old} has been deprecated and will be removed in a future version. Use --command-config instead.`;
  const name = resolveRenamedOption(context, options, { now: 'command-config', old, first: old, warning });
  return clientProperties(context, options.value(name));
}
