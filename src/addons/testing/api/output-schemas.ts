/** The results of the control API, for its OpenAPI document. The type checker compares them with what operations return. */
import { z } from 'zod';
import { CHAOS_FAULTS, CHAOS_PROPERTIES } from './chaos-types.ts';
import { faultRule } from './input-schemas.ts';

export const list = <Item extends z.ZodType>(item: Item) => z.array(item).readonly();
const text = z.string();
const int = z.int();
const properties = z.record(text, text);

export const nothing = z.object({});
export const brokerId = z.object({ broker: int });

export const clusterState = z.object({
  brokers: list(
    z.object({
      id: int,
      rack: text.nullable(),
      address: text,
      state: z.enum(['running', 'frozen', 'stopped']),
      cutFrom: list(z.union([int, z.enum(['controller', 'clients'])])),
      isDiskFull: z.boolean(),
      diskDelayMs: int,
    }),
  ),
  partitions: list(
    z.object({ topic: text, partition: int, leader: int.nullable(), replicas: list(int), isr: list(int) }),
  ),
});

export const clientSettings = z.object({
  java: properties,
  librdkafka: properties,
  kafkajs: z.object({ brokers: z.array(text) }),
  kts: z.object({ bootstrapServers: text }),
});
export const member = z.object({
  memberId: text,
  clientId: text,
  assignment: list(z.object({ topic: text, partition: int })),
});
export const position = z.object({ partition: int, offset: int });
export const retainedRange = z.object({ partition: int, startOffset: int, endOffset: int });

export const record = position.extend({
  timestamp: int,
  key: text.nullable(),
  value: text.nullable(),
  headers: list(
    z.object({ key: text, value: text.nullable(), base64: text.optional().describe('The bytes of a binary header.') }),
  ),
});

export const fault = z.object({ id: int, rule: faultRule as z.ZodType<object>, matches: int });

export const request = z.object({
  timestamp: int,
  broker: int,
  api: text,
  version: int,
  clientId: text.nullable(),
  principal: text,
  groups: list(text),
  transactionalIds: list(text),
  partitions: list(z.object({ topic: text, partition: int.nullable() })),
  body: z.record(text, z.unknown()).describe('The decoded request, with a summary of each record batch.'),
  outcome: z.enum(['pending', 'responded', 'no-response', 'disconnected']),
  errors: list(text).describe('The names of the error codes in the response.'),
  fault: int.nullable().describe('The id of the rule that affected the request.'),
});

const finding = z.object({ count: int, examples: list(position.extend({ id: text, key: text, sentAtMs: int })) });

export const chaosReport = z.object({
  version: z.literal(1),
  passed: z.boolean(),
  verdict: z.enum(['passed', 'failed', 'not-shown']),
  problems: list(text),
  likelyMistakes: list(text),
  faultsMet: list(z.enum(CHAOS_FAULTS)),
  checked: list(z.enum(CHAOS_PROPERTIES)),
  seed: int,
  sent: int,
  received: int,
  unrecognized: int,
  lost: finding,
  unprocessed: finding,
  duplicated: finding,
  reordered: finding,
  scattered: finding,
  retrying: finding,
  deadLettered: finding,
  aborted: finding,
  timeline: list(z.object({ atMs: int, fault: z.enum(CHAOS_FAULTS).nullable(), isApplied: z.boolean(), text })),
  text,
});
