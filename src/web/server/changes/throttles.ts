/** Shows and removes replication throttles. Kafka leaves them in place when a reassignment ends. */
import { z } from 'zod';
import { describeEntityConfigs, entityNames } from '../../../admin/configs/configs.ts';
import type { Cluster } from '../cluster.ts';
import { defineRoute } from '../route.ts';
import { defineChange } from './change.ts';
import { alterEntity, configsCommand } from './entity-configs.ts';

const THROTTLE_KEY = /^(?:leader|follower)\.replication\.throttled\.(?:rate|replicas)$/;

/** Returns the brokers or topics that have throttle configs, each with only those configs. */
async function findThrottled(cluster: Cluster, type: 'brokers' | 'topics') {
  const admin = { cluster: cluster.client };
  const names = await entityNames(admin, type);
  // A cluster lists its brokers in no particular order.
  if (type === 'brokers') names.sort((a, b) => Number(a) - Number(b));
  return (names.length === 0 ? [] : await describeEntityConfigs(admin, type, names))
    .map(({ name, entries }) => ({ type, name, entries: entries.filter((entry) => THROTTLE_KEY.test(entry.name)) }))
    .filter(({ entries }) => entries.length > 0);
}

export const throttleChanges = [
  defineRoute({
    method: 'get',
    path: '/clusters/:cluster/throttles',
    summary: 'List the brokers that have a replication throttle',
    action: 'view',
    isScopedByHandler: true,
    output: z.array(z.object({ broker: z.number(), bytesPerSecond: z.number().nullable() })),
    handle: async ({ cluster }) =>
      (await findThrottled(cluster, 'brokers')).map(({ name, entries: [entry] }) => ({
        broker: Number(name),
        bytesPerSecond: entry?.value ? Number(entry.value) : null,
      })),
  }),
  defineChange({
    name: 'remove-throttles',
    summary: 'Remove the replication throttles of all brokers and topics',
    body: z.strictObject({}),
    details: z.object({ brokers: z.number(), topics: z.number() }),
    plan: async (_, cluster) => {
      const [topics, brokers] = await Promise.all([
        findThrottled(cluster, 'topics'),
        findThrottled(cluster, 'brokers'),
      ]);
      const steps = [...topics, ...brokers].map(({ type, name, entries }) => ({
        entities: { types: [type], names: [name] },
        changes: { set: new Map<string, string>(), removed: entries.map((entry) => entry.name) },
      }));
      return {
        details: { brokers: brokers.length, topics: topics.length },
        commands: steps.map(({ entities, changes }) => configsCommand(entities, changes)),
        topics: topics.map(({ name }) => name),
        apply: async () => {
          for (const { entities, changes } of steps) await alterEntity(cluster, entities, changes);
        },
      };
    },
  }),
] as const;
