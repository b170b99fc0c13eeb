/** The library's cluster balancing. Few programs need it, so its code is loaded on first use. */
import type { AdminClient } from './admin-client.ts';
import type { BalanceOptions, BalancePlan } from './reassignment/balance-plan.ts';
import type { BalanceResult, BalanceRunOptions } from './reassignment/balance-run.ts';

/**
 * Plans moves that even out the replicas, leaders and bytes of the brokers, or that drain brokers. Nothing is changed.
 * Rejects with a `KtsError` if a reassignment is in progress, or if a broker that is not drained is offline.
 */
export async function planBalance(client: AdminClient, options: BalanceOptions = {}): Promise<BalancePlan> {
  return (await import('./reassignment/balance-plan.ts')).planBalance(client, options);
}

/**
 * Executes a plan of `planBalance` with a throttle, elects its leaders and removes the throttle. Rejects with a
 * `KtsError` if the replicas of a planned partition have changed since the plan was made.
 */
export async function executeBalance(
  client: AdminClient,
  plan: Pick<BalancePlan, 'moves'>,
  options: BalanceRunOptions = {},
): Promise<BalanceResult> {
  return (await import('./reassignment/balance-run.ts')).executeBalance(client, plan, options);
}
