/** Producing a message to a topic, and the schemas that the message must fit. */

import { z } from 'zod';
import { mayConfigureConnect } from '../../../../admin/connectors/internal-records.ts';
import { Producer } from '../../../../client/producer/producer.ts';
import type { SchemaPart } from '../../../../schemas/wire-format.ts';
import { positionSchema, topicSchema as topic } from '../messages/message.ts';
import { encodeWithSchema } from '../messages/schemas.ts';
import { type SchemasInUse, schemasInUse } from '../messages/schemas-in-use.ts';
import { openTopic } from '../messages/topic-reader.ts';
import { describeTopicSchema, topicSchemaSchema } from '../messages/topic-schema.ts';
import { EVERYTHING } from '../permissions.ts';
import { defineRoute } from '../route.ts';

const PRODUCER_SETTINGS = { lingerMs: 0, maxBlockMs: 8_000, deliveryTimeoutMs: 15_000 };

const bytesSchema = z.union([z.string(), z.object({ base64: z.base64() })]).nullable();
const jsonSchema = z.object({
  json: z.string().describe('JSON text, which is encoded with a schema'),
  schemaId: z
    .int()
    .min(1)
    .optional()
    .describe("By default the topic's schema file, or the latest version of its subject"),
  message: z.string().max(1_000).optional().describe('The Protobuf message; by default the first'),
});
const dataSchema = z.union([bytesSchema, jsonSchema]);

function bytesOf(data: z.output<typeof bytesSchema>): string | Buffer | null {
  return data === null || typeof data === 'string' ? data : Buffer.from(data.base64, 'base64');
}

export const produceRoutes = [
  defineRoute({
    method: 'post',
    path: '/clusters/:cluster/topics/:topic/messages',
    summary: 'Produce a message to an existing topic',
    action: 'produce',
    auditAs: 'produce',
    input: z.object({ topic }),
    body: z.object({
      partition: z.int().min(0).optional(),
      key: dataSchema.default(null),
      value: dataSchema,
      headers: z
        .array(z.object({ key: z.string(), value: bytesSchema }))
        .max(1_000)
        .default([]),
    }),
    output: positionSchema,
    handle: async ({ cluster, access, input, body, audit }) => {
      // Fails at once if the topic or the partition does not exist, instead of creating the topic or waiting for it.
      (await openTopic(cluster, { ...input, partition: body.partition }, false)).browser.close();
      const encoded = async (part: SchemaPart) => {
        const data = body[part];
        const isJson = typeof data === 'object' && data !== null && 'json' in data;
        return isJson ? encodeWithSchema(cluster, input.topic, part, data) : bytesOf(data);
      };
      const data = { key: await encoded('key'), value: await encoded('value') };
      // In the config topic, such a record creates or edits a connector.
      if (cluster.connectors && mayConfigureConnect(data)) access.require('admin', EVERYTHING);
      const producer = new Producer(cluster.client, PRODUCER_SETTINGS);
      try {
        const headers = body.headers.map(({ key, value }) => ({ key, value: bytesOf(value) }));
        const record = { ...input, ...data, partition: body.partition, headers };
        audit.startApplying();
        const { partition, offset } = await producer.send(record);
        audit.set({ details: `partition=${partition} offset=${offset}` });
        cluster.invalidate();
        return { partition, offset };
      } finally {
        await producer.close({ timeoutMs: 0 });
      }
    },
  }),
  defineRoute({
    method: 'get',
    path: '/clusters/:cluster/topics/:topic/schemas',
    summary: "Describe the schemas of a topic's keys and values, with samples",
    action: 'produce',
    input: z.object({ topic }),
    output: z.object({ key: topicSchemaSchema, value: topicSchemaSchema }),
    handle: async (request) => {
      const { cluster, access, input } = request;
      let used: Promise<SchemasInUse> | undefined = access.can('read-messages', input)
        ? undefined
        : Promise.resolve({});
      const inUse = () => (used ??= schemasInUse(request, input.topic));
      const describe = (part: SchemaPart) => describeTopicSchema(cluster, input.topic, part, inUse);
      const [key, value] = await Promise.all([describe('key'), describe('value')]);
      return { key, value };
    },
  }),
  defineRoute({
    method: 'post',
    path: '/clusters/:cluster/topics/:topic/schemas/validate',
    summary: 'Encode a key or value with its schema, without producing it',
    action: 'produce',
    input: z.object({ topic }),
    body: jsonSchema.extend({ part: z.enum(['key', 'value']) }),
    output: z.object({ sizeBytes: z.int() }),
    handle: async ({ cluster, input, body, audit }) => {
      audit.discard();
      return { sizeBytes: (await encodeWithSchema(cluster, input.topic, body.part, body)).length };
    },
  }),
] as const;
