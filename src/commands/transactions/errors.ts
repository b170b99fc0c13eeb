/** The failures of requests about transactions, in the words of kafka-transactions.sh and in ours. */
import { EXIT, KtsError } from '../../base/kts-error.ts';
import { UnreachableError } from '../../client/unreachable-error.ts';
import { CommandError } from '../../console/command-error.ts';
import { missingFeature } from '../../console/errors/missing-feature.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';

type Reason = (error: KafkaError) => string;

/** Returns nothing for what is no failure of a request. */
function saidOf(error: unknown, reason: Reason): string | undefined {
  if (error instanceof UnreachableError) return `Timed out waiting for a node assignment. Call: ${error.operation}`;
  if (!(error instanceof KafkaError)) return undefined;
  return error.code === ErrorCode.UNSUPPORTED_VERSION ? error.message : reason(error);
}

/** `what` is what was tried, `reason` what Kafka's client makes of the broker's refusal. */
export async function explained<T>(
  what: string,
  request: Promise<T>,
  reason: Reason = ({ message }) => message,
): Promise<T> {
  try {
    return await request;
  } catch (error) {
    const said = saidOf(error, reason);
    if (said === undefined) throw error;
    const known = missingFeature('transactions', error) as Error;
    const hint = known instanceof KtsError ? known.hint : undefined;
    throw new CommandError(known.message, {
      stage: 'run',
      exitCode: known instanceof KtsError ? known.exitCode : EXIT.refused,
      strictText: `${what}: ${said}. Enable debug logging for additional detail.`,
      ...(hint === undefined ? {} : { hint }),
      cause: error,
    });
  }
}
