/** Starts a node with all of its brokers, within its memory budget. The supervisor is loaded only for more than one. */

import { describeBudget, memoryWarnings, planMemory } from '../../../config/memory-budget.ts';
import { containerLimitBytes } from '../../../runtime/process/control-group.ts';
import { hasAddedBrokers } from '../../../server/host/has-added-brokers.ts';
import { type NodeOptions, type RunningNode, startNode } from '../../../server/node.ts';
import type { LogStyle } from './messages.ts';
import { confineProcess } from './process-budget.ts';

/** `services` counts the dashboard, the schema registry and Connect, if they will run beside the node. */
export async function startHost(given: NodeOptions, logStyle: LogStyle, services: number): Promise<RunningNode> {
  const { config, runtime, logger } = given;
  const limitBytes = containerLimitBytes();
  const budget = planMemory(config, { limitBytes, services });
  logger.info(describeBudget(budget, config));
  for (const warning of memoryWarnings(budget, config, limitBytes)) logger.warn(warning);
  confineProcess(budget, config, services);
  const options = { ...given, budget };
  if (!hasAddedBrokers(config, runtime.files)) return startNode(options);
  return (await import('./supervisor.ts')).startSupervisor(options, logStyle);
}
