/** The routes that return the configs of topics and brokers. Sensitive values never leave the server. */
import { z } from 'zod';
import { ConfigSource, describeConfigs, type Resource, ResourceType } from '../../../../client/admin/configs.ts';
import type { Cluster } from '../cluster.ts';
import { HttpError } from '../http-error.ts';
import { defineRoute } from '../route.ts';

const configsSchema = z.array(
  z.object({ name: z.string(), value: z.string().nullable(), source: z.string(), isSensitive: z.boolean() }),
);

const SOURCE_NAMES = new Map<number, string>(Object.entries(ConfigSource).map(([name, code]) => [code, name]));

async function configsOf({ client }: Cluster, resource: Resource): Promise<z.output<typeof configsSchema>> {
  const [described] = await describeConfigs(client, [resource]);
  return (described?.entries ?? [])
    .map(({ name, value, source, isSensitive }) => ({
      name,
      value: isSensitive ? null : value,
      source: SOURCE_NAMES.get(source) ?? 'unknown',
      isSensitive,
    }))
    .sort((a, b) => Number(a.source === 'default') - Number(b.source === 'default') || (a.name < b.name ? -1 : 1));
}

export const configRoutes = [
  defineRoute({
    method: 'get',
    path: '/clusters/:cluster/topics/:topic/configs',
    summary: 'List the configs of a topic, starting with those that are not defaults',
    action: 'view',
    input: z.object({ topic: z.string().max(249) }),
    output: configsSchema,
    handle: ({ cluster, input }) => configsOf(cluster, { type: ResourceType.topic, name: input.topic }),
  }),
  defineRoute({
    method: 'get',
    path: '/clusters/:cluster/brokers/:broker/configs',
    summary: 'List the configs of a broker, starting with those that are not defaults',
    action: 'view',
    input: z.object({ broker: z.coerce.number().int().min(0) }),
    output: configsSchema,
    async handle({ cluster, input }) {
      const broker = (await cluster.snapshot()).brokers.find(({ id }) => id === input.broker);
      if (broker === undefined) throw new HttpError(404, `broker ${input.broker} does not exist`);
      if (!broker.isOnline) throw new HttpError(503, `broker ${input.broker} is offline`);
      return configsOf(cluster, { type: ResourceType.broker, name: String(input.broker) });
    },
  }),
] as const;
