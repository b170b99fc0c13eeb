/** The startup and shutdown events of both verifiable consumers, in the order that test harnesses expect. */
import { WakeupError } from '../../client/consumer/wakeup-error.ts';
import type { Command } from '../command.ts';
import { javaText } from '../errors/java-exceptions.ts';
import { missingFeature, type OptionalFeature } from '../errors/missing-feature.ts';
import type { StopRequest } from '../perf/stop-request.ts';
import type { Events } from './events.ts';

export interface ConsumerLifecycle {
  readonly events: Events;
  readonly stop: StopRequest;
  readonly read: () => Promise<void>;
  readonly close: () => Promise<void>;
}

/** Returns the error that ended the reading, or undefined if it ended normally or was interrupted. */
export async function runConsumerLifecycle({
  events,
  stop,
  read,
  close,
}: ConsumerLifecycle): Promise<Error | undefined> {
  events.print('startup_complete');
  stop.requested.then(() => events.print('shutdown_requested'));
  let failure: Error | undefined;
  await read().catch((error: Error) => {
    if (!(error instanceof WakeupError)) failure = error;
  });
  await close();
  events.print('shutdown_complete');
  // Kafka's tool prints this event on every exit.
  if (!stop.isRequested) events.print('shutdown_requested');
  return failure;
}

/** Kafka's tool logs the error and exits with 0. */
export function reportConsumerFailure(
  { strict, context }: Command,
  failure: Error,
  { feature, role }: { readonly feature: OptionalFeature; readonly role: string },
): void {
  if (!strict) throw missingFeature(feature, failure);
  context.output.flush();
  context.output.err(`ERROR Error during processing, terminating ${role} process: ${javaText(failure)}\n`);
}
