/** Reproduces the failures of kafka-configs.sh in strict mode. */
import { AddressError } from '../../base/address-error.ts';
import type { StrictFailure } from '../../cli/command.ts';
import { type CommandError, withException } from '../../cli/command-error.ts';
import { javaText, timeoutText } from '../../cli/errors/java-exceptions.ts';
import { OptionError } from '../../cli/parser/option-error.ts';
import { redactArguments } from '../../cli/redact-secrets.ts';
import { UnreachableError } from '../../client/unreachable-error.ts';
import { ConfigError } from '../../config/config-error.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';

const PACKAGE = 'org.apache.kafka.common.';
const FAILED = 'java.util.concurrent.ExecutionException: ';

/** Returns the first line of the stack trace that Kafka's tool prints, or undefined if it prints only the message. */
function traceOf(error: CommandError): string | undefined {
  const { cause } = error;
  if (cause instanceof KafkaError) return `${FAILED}${javaText(cause)}`;
  if (cause instanceof UnreachableError) {
    if (cause.operation === 'findAllBrokers')
      return `${FAILED}${PACKAGE}KafkaException: Failed to find brokers to send ListGroups`;
    return `${FAILED}${timeoutText(cause)}`;
  }
  if (cause instanceof AddressError || cause instanceof ConfigError) {
    return `${PACKAGE}KafkaException: Failed to create new KafkaAdminClient`;
  }
  if (error.stage === 'usage' || cause instanceof OptionError || error.exception === undefined) return undefined;
  return withException(error);
}

export function strictFailure(error: CommandError, argv: readonly string[]): StrictFailure {
  const trace = traceOf(error);
  const head = `Error while executing config command with args '${redactArguments(argv).join(' ')}'`;
  return { err: trace === undefined ? `${error.strictText}\n` : `${head}\n${trace}\n`, exitCode: 1 };
}
