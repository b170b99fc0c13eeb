/** Explains the UNSUPPORTED_VERSION error that brokers return for a request whose feature they lack. */
import { EXIT } from '../../base/kts-error.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { CommandError } from '../command-error.ts';

/** Returns any other error unchanged. */
export function missingFeature(feature: string, error: unknown): unknown {
  if (!(error instanceof KafkaError) || error.code !== ErrorCode.UNSUPPORTED_VERSION) return error;
  const setting = /consumer|streams/.test(feature) ? ', and check group.coordinator.rebalance.protocols' : '';
  return new CommandError(`these brokers do not support ${feature}`, {
    stage: 'run',
    exitCode: EXIT.refused,
    hint: `the brokers are too old or the feature is disabled; see kts features describe and kts features upgrade${setting}`,
    strictText: error.message,
    cause: error,
  });
}
