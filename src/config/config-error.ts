/**
 * The error for an invalid configuration. It has Kafka's message, because users search for it, and a kts hint.
 * `exception` is the Java class that Kafka throws, so that strict mode can print the same line.
 */
import { EXIT, KtsError } from '../base/kts-error.ts';
import { wideCharacterHint } from '../base/wide-characters.ts';
import { literalHint } from './sources/literal-values.ts';

export const CONFIG_EXCEPTION = 'org.apache.kafka.common.config.ConfigException';
export const ILLEGAL_ARGUMENT = 'java.lang.IllegalArgumentException';

/** An option or configuration property is invalid. */
export class ConfigError extends KtsError {
  readonly exception: string;
  /** The message with Java's prefix, such as `requirement failed: `. */
  readonly kafkaMessage: string;

  constructor(
    message: string,
    details: {
      readonly exception?: string;
      readonly prefix?: string;
      readonly hint?: string;
      /** Kafka's message, if `message` differs because Kafka's would mislead. */
      readonly kafkaMessage?: string;
    } = {},
  ) {
    const hint = wideCharacterHint(message) ?? details.hint;
    super(message, hint === undefined ? { exitCode: EXIT.usage } : { exitCode: EXIT.usage, hint });
    this.exception = details.exception ?? CONFIG_EXCEPTION;
    this.kafkaMessage = details.kafkaMessage ?? `${details.prefix ?? ''}${message}`;
  }
}

/** Creates the error for an invalid value: `Invalid value x for configuration node.id: Not a number of type INT`. */
export function invalidValue(name: string, value: string, problem: string | null): ConfigError {
  const hint = literalHint(value);
  const message = `Invalid value ${value} for configuration ${name}${problem === null ? '' : `: ${problem}`}`;
  return new ConfigError(message, hint === undefined ? {} : { hint });
}

/** Fails like Scala's `require` in KafkaConfig. */
export function requireConfig(condition: boolean, message: string, hint?: string): asserts condition {
  if (condition) return;
  const details = { exception: ILLEGAL_ARGUMENT, prefix: 'requirement failed: ' };
  throw new ConfigError(message, hint === undefined ? details : { ...details, hint });
}
