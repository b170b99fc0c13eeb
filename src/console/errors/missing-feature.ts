/** Explains the UNSUPPORTED_VERSION error that brokers return for a request whose feature they lack. */
import { EXIT } from '../../base/kts-error.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { CommandError } from '../command-error.ts';

/** Returns any other error unchanged. */
export function missingFeature(feature: string, error: unknown): unknown {
  if (!(error instanceof KafkaError) || error.code !== ErrorCode.UNSUPPORTED_VERSION) return error;
  return new CommandError(`these brokers have no ${feature}`, {
    stage: 'run',
    exitCode: EXIT.refused,
    hint: 'they are too old, or it is turned off: kts features describe shows the levels, kts features upgrade raises them',
    strictText: error.message,
    cause: error,
  });
}
