/**
 * Charges a request's work to the client's `request_percentage` quota after its handler has returned. Each slice is
 * charged as it ends, so a client that disconnects before the response is charged too.
 */
import type { PureSteps, Steps } from '../../base/steps.ts';
import type { RequestContext } from '../server/handler.ts';

export type ChargedRequest = Pick<RequestContext, 'beginTurn'>;

/** Runs one synchronous slice. Inside the call of the handler or inside another slice, its time is not charged twice. */
export function runCharged<Result>(request: ChargedRequest, slice: () => Result): Result {
  const endTurn = request.beginTurn?.();
  try {
    return slice();
  } finally {
    endTurn?.();
  }
}

/** Returns the same steps, each of which is charged. */
export function* chargedSteps<Result>(request: ChargedRequest, steps: PureSteps<Result>): PureSteps<Result> {
  for (;;) {
    const step = runCharged(request, () => steps.next());
    if (step.done) return step.value;
    yield;
  }
}

/** Runs a generator like an async function. Each step is charged, but not the wait for the promise that it yields. */
export async function runChargedSteps<Result>(
  request: ChargedRequest,
  steps: Steps<Result | Promise<Result>>,
): Promise<Result> {
  for (;;) {
    const step = runCharged(request, () => steps.next());
    if (step.done) return step.value;
    await step.value;
  }
}
