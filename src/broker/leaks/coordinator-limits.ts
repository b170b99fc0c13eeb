/** Bounds the groups and the transactional ids of a broker's coordinators. Nothing is forgotten early, because a client may return. */
import { CONSUMER_OFFSETS, TRANSACTION_STATE } from '../../coordinator/internal-topics.ts';
import type { BrokerServices } from '../services.ts';
import { StateLimit } from './state-limit.ts';

/** A broker that leads fewer partitions than this suggests has just started, and its few partitions say little about the others. */
const MAX_TAKEOVER_FACTOR = 3;

export interface CoordinatorLimits {
  readonly groups: StateLimit;
  readonly transactions: StateLimit;
}

interface Measured {
  readonly estimatedBytes: number;
}

export function coordinatorLimits(
  services: BrokerServices,
  coordinators: { readonly group: Measured; readonly transaction: Measured },
): CoordinatorLimits {
  const common = { clock: services.runtime.clock, logger: services.logger };
  return {
    groups: new StateLimit({
      ...common,
      name: 'groups',
      advice: 'Give that application a fixed group id, and delete the unused groups',
      limitBytes: services.memory.groupBytes,
      measure: () => coordinators.group.estimatedBytes,
      weight: () => takeoverFactor(services, CONSUMER_OFFSETS.name),
    }),
    transactions: new StateLimit({
      ...common,
      name: 'transactional ids',
      advice: 'Give that application fixed transactional ids',
      limitBytes: services.memory.transactionBytes,
      measure: () => coordinators.transaction.estimatedBytes,
      weight: () => takeoverFactor(services, TRANSACTION_STATE.name),
    }),
  };
}

/** When other brokers fail, this one must load every partition of which it has a replica. */
function takeoverFactor(services: BrokerServices, topic: string): number {
  const { nodeId } = services;
  const hosted =
    services
      .image()
      .topics.byName(topic)
      ?.partitions.filter(({ replicas }) => replicas.includes(nodeId)) ?? [];
  const led = hosted.filter(({ leader }) => leader === nodeId);
  return led.length === 0 ? 1 : Math.min(MAX_TAKEOVER_FACTOR, hosted.length / led.length);
}
