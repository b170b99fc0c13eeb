/** What both verifiable consumers say from their start to their end, in the order that programs wait for. */
import { WakeupError } from '../../client/consumer/consumer.ts';
import type { Command } from '../command.ts';
import { javaText } from '../errors/java-exceptions.ts';
import { missingFeature } from '../errors/missing-feature.ts';
import type { StopRequest } from '../perf/stop-request.ts';
import type { Events } from './events.ts';

export interface MemberLife {
  readonly events: Events;
  readonly stop: StopRequest;
  readonly read: () => Promise<void>;
  readonly close: () => Promise<void>;
}

/** Returns what has ended the reading, unless that was the request to stop. */
export async function liveAsMember({ events, stop, read, close }: MemberLife): Promise<Error | undefined> {
  events.print('startup_complete');
  stop.asked.then(() => events.print('shutdown_requested'));
  let failure: Error | undefined;
  await read().catch((error: Error) => {
    if (!(error instanceof WakeupError)) failure = error;
  });
  await close();
  events.print('shutdown_complete');
  // Kafka's tool asks itself to stop at any end.
  if (!stop.isMade) events.print('shutdown_requested');
  return failure;
}

/** Kafka's tool logs the error, and ends as if all were well. */
export function tellMemberFailure(
  { strict, context }: Command,
  failure: Error,
  { feature, role }: { readonly feature: string; readonly role: string },
): void {
  if (!strict) throw missingFeature(feature, failure);
  context.output.flush();
  context.output.err(`ERROR Error during processing, terminating ${role} process: ${javaText(failure)}\n`);
}
