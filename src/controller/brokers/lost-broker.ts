/**
 * Fences brokers that are gone without a controlled shutdown: their session has expired or their process is known to be
 * dead.
 */
import type { BrokerRegistration } from '../../metadata/image.ts';
import type { OperationContext, OperationResult } from '../operation.ts';
import { fenceRecords } from './fencing.ts';

const NOTHING: OperationResult<boolean> = { records: [], response: false };

function fence(context: OperationContext, broker: BrokerRegistration): OperationResult<boolean> {
  return {
    records: fenceRecords(context, broker),
    response: true,
    isDivisible: true,
    // The broker's next incarnation need not wait for the session to expire.
    afterReplay: () => context.heartbeats.remove(broker.id),
  };
}

/** Fences one broker per call. Returns true if there may be more, so that the task runs again immediately. */
export function fenceStaleBroker(context: OperationContext): OperationResult<boolean> {
  const { image, heartbeats, monotonicMs } = context;
  const stale = heartbeats.findStale(monotonicMs, (id) => image.brokers.get(id)?.fenced === false);
  const broker = stale === null ? undefined : image.brokers.get(stale);
  return broker === undefined ? NOTHING : fence(context, broker);
}

/** Does nothing if another incarnation has registered in the meantime. */
export function fenceLostBroker(
  context: OperationContext,
  brokerId: number,
  brokerEpoch: number,
): OperationResult<boolean> {
  const broker = context.image.brokers.get(brokerId);
  if (broker === undefined || broker.epoch !== brokerEpoch) return NOTHING;
  // A fenced broker, for example one that was still starting, also has a session.
  return broker.fenced
    ? { ...NOTHING, afterReplay: () => context.heartbeats.remove(brokerId) }
    : fence(context, broker);
}
