/** Describes the schema with which a topic's keys or values are written, with samples for the produce dialog. */
import { z } from 'zod';
import type { PartDecoding } from '../../../../admin/records/record-view.ts';
import type { Runtime } from '../../../../runtime/runtime.ts';
import { SchemaDataError } from '../../../../schemas/errors.ts';
import { checkSubjectRules, findSchema } from '../../../../schemas/record-encoder.ts';
import { ifFound } from '../../../../schemas/registry-client.ts';
import { checkWriteRules } from '../../../../schemas/rules.ts';
import { type Codec, type ParsedSchema, parseSchema, SCHEMA_TYPES } from '../../../../schemas/schema.ts';
import { registeredSource } from '../../../../schemas/schema-cache.ts';
import { indentJson } from '../../../../schemas/schema-diff.ts';
import type { SchemaPart } from '../../../../schemas/wire-format.ts';
import type { Cluster } from '../cluster.ts';
import { describeError, errorBodySchema, HttpError } from '../http-error.ts';
import { missingSchemaIdError } from './schemas.ts';
import type { SchemasInUse } from './schemas-in-use.ts';

export const MAX_OFFERED_MESSAGES = 50;

export const topicSchemaSchema = z.discriminatedUnion('status', [
  z.object({ status: z.literal('none') }),
  z
    .object({ status: z.literal('unavailable'), reason: errorBodySchema })
    .describe('The topic may have a schema, but it cannot be read or used'),
  z.object({
    status: z.literal('found'),
    schemaType: z.enum(SCHEMA_TYPES),
    registered: z
      .object({ subject: z.string().optional(), version: z.int().optional(), id: z.int() })
      .nullable()
      .describe("Null for a schema file. Only the id is known of a schema that the topic's newest messages use."),
    types: z
      .array(z.object({ name: z.string().nullable(), sample: z.string().nullable() }))
      .describe('The record type, or the top-level Protobuf messages, the default first. A sample is valid JSON text.'),
  }),
]);

type TopicSchema = z.output<typeof topicSchemaSchema>;

/** Returns undefined if the schema cannot provide the result, which it reports with a SchemaDataError. */
function ifPossible<T>(work: () => T): T | undefined {
  try {
    return work();
  } catch (error) {
    if (error instanceof SchemaDataError) return undefined;
    throw error;
  }
}

function codecsOf(schema: ParsedSchema, message: string | undefined): Codec[] {
  const codecs = [schema.codec(message)];
  while (schema.type === 'PROTOBUF' && message === undefined && codecs.length < MAX_OFFERED_MESSAGES) {
    const next = ifPossible(() => schema.codec([codecs.length]));
    if (next === undefined) break;
    codecs.push(next);
  }
  return codecs;
}

function typesOf({ random, clock }: Runtime, schema: ParsedSchema, message?: string) {
  return codecsOf(schema, message).map((codec) => ({
    name: codec.name ?? null,
    sample: ifPossible(() => indentJson(codec.sample(random, clock.nowMs()))) ?? null,
  }));
}

async function describeUsedSchema(
  { schemaRegistry: registry, client }: Cluster,
  subject: string,
  part: SchemaPart,
  used: PartDecoding,
): Promise<TopicSchema> {
  const { id, name, type } = used.schema ?? {};
  if (registry === undefined || typeof id !== 'number') {
    const hint = registry === undefined ? 'start the dashboard with --schema-registry URL' : used.error;
    throw new HttpError(400, `the newest ${part}s of this topic seem to have a schema`, hint);
  }
  const found = await findSchema(registry, subject, id);
  checkWriteRules(found.ruleSet, `schema ${id}`);
  const schema = await parseSchema(await registeredSource(registry, found, found.subject ?? subject));
  const types = typesOf(client.runtime, schema, type === 'PROTOBUF' ? name : undefined);
  return { status: 'found', schemaType: schema.type, registered: { id }, types };
}

async function findTopicSchema(
  cluster: Cluster,
  topic: string,
  part: SchemaPart,
  inUse: () => Promise<SchemasInUse>,
): Promise<TopicSchema> {
  const { schemaRegistry: registry, client } = cluster;
  const subject = `${topic}-${part}`;
  const local = cluster.localSchemaOf?.(topic, part);
  if (local !== undefined && local.framing !== 'confluent') {
    if (registry !== undefined) await checkSubjectRules(registry, subject);
    const types = typesOf(client.runtime, local.schema, local.message);
    return { status: 'found', schemaType: local.schema.type, registered: null, types };
  }
  const latest = registry && (await ifFound(registry.version(subject)));
  if (registry === undefined || latest === undefined) {
    if (local !== undefined) throw missingSchemaIdError(part);
    const used = (await inUse())[part];
    return used === undefined ? { status: 'none' } : describeUsedSchema(cluster, subject, part, used);
  }
  const { id, version, schemaType } = latest;
  checkWriteRules(latest.ruleSet, `schema ${id}`);
  const schema = await parseSchema(await registeredSource(registry, latest, latest.subject ?? subject));
  const registered = { subject: latest.subject ?? subject, version, id };
  return { status: 'found', schemaType, registered, types: typesOf(client.runtime, schema) };
}

/** A failed lookup is `unavailable`, never `none`: plain text would then be written to a topic with a schema. */
export async function describeTopicSchema(...query: Parameters<typeof findTopicSchema>): Promise<TopicSchema> {
  try {
    return await findTopicSchema(...query);
  } catch (error) {
    const reason = describeError(error)?.body;
    if (reason === undefined) throw error;
    return { status: 'unavailable', reason };
  }
}
