/** The periodic tasks of the active controller. */
import { metadataRecord } from '../metadata/records.ts';
import { isExpired } from '../security/tokens/delegation-token.ts';
import { fenceStaleBroker } from './brokers/lost-broker.ts';
import type { ControllerConfig } from './controller-config.ts';
import type { OperationContext, OperationResult } from './operation.ts';
import { describeElectionWaits } from './partitions/election-waits.ts';
import { electPreferredLeaders, electUncleanLeaders } from './partitions/elections.ts';

export interface PeriodicTask {
  readonly name: string;
  /** Returns the interval in milliseconds, or 0 to disable the task. */
  intervalMs(config: ControllerConfig): number;
  /** The task is skipped if anything was written since its last run. */
  readonly onlyWhenIdle?: boolean;
  /** `delayMs` is the planned delay before this run. A true response requests another run immediately. */
  run(context: OperationContext, delayMs: number): OperationResult<boolean>;
}

/** The delay before an immediate rerun, which leaves time for other operations. */
export const SOON_MS = 10;
const ELECTION_WAIT_CHECK_MS = 2_000;

export const PERIODIC_TASKS: readonly PeriodicTask[] = [
  {
    name: 'maybeFenceStaleBroker',
    intervalMs: (config) => config.brokerSessionTimeoutMs / 8,
    run: (context, delayMs) => {
      context.heartbeats.extendAfterPause(context.monotonicMs, delayMs);
      return fenceStaleBroker(context);
    },
  },
  {
    // Lets brokers and other controllers detect that they are lagging or that the quorum is gone.
    name: 'writeNoOpRecord',
    intervalMs: (config) => config.metadataMaxIdleIntervalMs,
    onlyWhenIdle: true,
    run: () => ({ records: [metadataRecord('noOp', 0, {})], response: false }),
  },
  {
    name: 'electPreferred',
    intervalMs: (config) => config.leaderImbalanceCheckIntervalMs,
    run: electPreferredLeaders,
  },
  {
    name: 'electUnclean',
    intervalMs: (config) => config.uncleanElectionCheckIntervalMs,
    run: electUncleanLeaders,
  },
  {
    name: 'describeElectionWaits',
    intervalMs: () => ELECTION_WAIT_CHECK_MS,
    run: describeElectionWaits,
  },
  {
    name: 'expireDelegationTokens',
    intervalMs: ({ delegationTokens }) => delegationTokens?.checkIntervalMs ?? 0,
    run: removeExpiredTokens,
  },
];

/** Removes expired delegation tokens. */
function removeExpiredTokens({ image, nowMs }: OperationContext): OperationResult<boolean> {
  const expired = [...image.delegationTokens.values()].flatMap((record) =>
    record.type === 'delegationToken' && isExpired(record.value, nowMs) ? [record.value.tokenId] : [],
  );
  return {
    records: expired.map((tokenId) => metadataRecord('removeDelegationToken', 0, { tokenId })),
    response: false,
    isDivisible: true,
  };
}
