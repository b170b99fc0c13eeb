/** Validates the bodies of the lab's requests, and holds their limits. */
import { z } from 'zod';
import { printable } from '../../../base/printable.ts';
import { checked, integer } from '../../testing/api/input-schemas.ts';
import { parse } from '../../testing/api/parse.ts';
import type { LabAction } from '../action-types.ts';
import { BROKERS } from '../actions/topics.ts';
import type { StateQuery } from '../api-types.ts';
import type { LessonCommand } from '../lessons/lesson-types.ts';

const MAX_PARTITIONS = 100;
const MAX_RECORDS = 1_000_000;
const MAX_GENERATED_BYTES = 100_000_000;

const object = z.strictObject;
const name = checked(z.string().min(1).max(249), (text) =>
  printable(text) === text ? null : 'must not contain control characters',
);
const flag = z.boolean().optional();
const position = z.int().min(0).optional();
const partitions = integer(1, MAX_PARTITIONS);
const nothing = object({});
const onTopic = object({ topic: name });
const onNode = object({ node: integer(0) });
const onConsumer = object({ name });
const record = object({
  key: z.string().optional(),
  value: z.string().nullable(),
  partition: position,
  timestamp: position,
});

const send = onTopic.extend({
  records: z.array(record).min(1).max(100),
  acks: z.literal([0, 1, 'all']).optional(),
  compression: z.enum(['none', 'gzip', 'snappy', 'lz4', 'zstd']).optional(),
  idempotent: flag,
  batched: flag,
  transactional: flag,
  loseResponse: flag,
});

function sendProblem({ acks = 'all', idempotent, transactional, loseResponse }: z.output<typeof send>): string | null {
  if (acks !== 'all' && (idempotent || transactional))
    return `needs acks=all for idempotence and transactions, not acks=${acks}`;
  if (transactional && idempotent === false) return 'needs idempotence for a transaction';
  return acks === 0 && loseResponse ? 'cannot lose a response with acks=0, because there is none' : null;
}

const ACTIONS: Readonly<Record<LabAction['type'], z.ZodType>> = {
  reset: nothing,
  createTopic: onTopic.extend({
    partitions: partitions.optional(),
    replicationFactor: integer(1, BROKERS).optional(),
    configs: z.record(name, name).optional(),
  }),
  addPartitions: onTopic.extend({ partitions }),
  setConfig: onTopic.extend({ key: name, value: name }),
  send: checked(send, sendProblem),
  sendMany: checked(
    onTopic.extend({ count: integer(1, MAX_RECORDS), valueBytes: integer(1, 100_000).optional() }),
    ({ count, valueBytes = 1 }) =>
      count * valueBytes > MAX_GENERATED_BYTES
        ? `writes at most ${MAX_GENERATED_BYTES} bytes; lower count or valueBytes`
        : null,
  ),
  commitTransaction: nothing,
  abortTransaction: nothing,
  addConsumer: onTopic.extend({
    name: name.optional(),
    group: name,
    protocol: z.enum(['classic', 'consumer']).optional(),
    strategy: z.enum(['range', 'roundrobin', 'sticky', 'cooperative-sticky']).optional(),
    isolation: z.enum(['read_uncommitted', 'read_committed']).optional(),
  }),
  poll: onConsumer.extend({ max: integer(1, 10_000).optional() }),
  commit: onConsumer,
  removeConsumer: onConsumer,
  crashConsumer: onConsumer,
  kill: onNode,
  start: onNode,
  cutOff: onNode,
  heal: onNode,
  pause: onNode,
  resume: onNode,
  expireFollowers: nothing,
  elect: onTopic.extend({ partition: position, unclean: flag }),
  roll: onTopic,
  compact: onTopic,
  retention: onTopic,
};

const LESSON_COMMANDS: Readonly<Record<LessonCommand['type'], z.ZodType>> = {
  start: object({ lesson: name }),
  step: object({ lesson: name, step: integer(0), predicted: position }),
  leave: nothing,
};

const window = { topic: z.string(), partition: integer(0), fromOffset: position };
const replicas = object({ ...window, count: position });
const STATE_QUERY = object({
  logs: z.array(replicas).max(8),
  replicas,
  files: object({ ...window, broker: position, lookupOffset: position, lookupTimestamp: position }),
  group: object({ group: z.string(), from: position }),
  quorum: object({ node: position, fromOffset: position }),
}).partial();

function checkByType(schemas: Readonly<Record<string, z.ZodType>>, body: unknown): unknown {
  const { type, ...fields } = parse('the body', z.looseObject({ type: z.enum(Object.keys(schemas)) }), body);
  return { type, ...(parse(type, schemas[type] as z.ZodType, fields) as object) };
}

export function parseAction(body: unknown): LabAction {
  return checkByType(ACTIONS, body) as LabAction;
}

export function parseLessonCommand(body: unknown): LessonCommand {
  return checkByType(LESSON_COMMANDS, body) as LessonCommand;
}

export function parseStateQuery(body: unknown): StateQuery {
  return parse('the query', STATE_QUERY, body);
}
