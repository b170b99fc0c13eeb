/** Explains the UNSUPPORTED_VERSION error that brokers return for a request whose feature they lack. */
import { EXIT } from '../../base/kts-error.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { CommandError } from '../command-error.ts';

const PROTOCOLS_HINT = ', and check group.coordinator.rebalance.protocols';
/** What to check besides the cluster's feature levels. */
const HINTS = {
  'inspecting transactions': '',
  'share groups': '',
  'streams groups': PROTOCOLS_HINT,
  'groups of the consumer protocol': PROTOCOLS_HINT,
};
export type OptionalFeature = keyof typeof HINTS;

/** Returns any other error unchanged. */
export function missingFeature(feature: OptionalFeature, error: unknown): unknown {
  if (!(error instanceof KafkaError) || error.code !== ErrorCode.UNSUPPORTED_VERSION) return error;
  return new CommandError(`these brokers do not support ${feature}`, {
    stage: 'run',
    exitCode: EXIT.refused,
    hint: `the brokers are too old or the feature is disabled; see kts features describe and kts features upgrade${HINTS[feature]}`,
    strictText: error.message,
    cause: error,
  });
}
