/**
 * Rebuilds logs from the output of Kafka's dump-log, by encoding each record's JSON with the schema that it names. The
 * sizes and positions in the same output show whether the result has the original bytes.
 */
import { buildBatch, type RecordInput } from '../../../src/protocol/batch/batch-builder.ts';
import { encodeMessage } from '../../../src/protocol/codec.ts';
import {
  consumerProtocolAssignment,
  consumerProtocolSubscription,
} from '../../../src/protocol/messages/consumer-protocol.ts';
import * as control from '../../../src/protocol/records/control.ts';
import * as group from '../../../src/protocol/records/group.ts';
import * as metadata from '../../../src/protocol/records/metadata.ts';
import type { FieldSpec, Message, StructSpec } from '../../../src/protocol/schema.ts';

type Json = Readonly<Record<string, unknown>>;

const CONTROL: Readonly<Record<string, readonly [number, Message]>> = {
  LeaderChange: [2, control.leaderChangeMessage],
  SnapshotHeader: [3, control.snapshotHeaderRecord],
  SnapshotFooter: [4, control.snapshotFooterRecord],
};
const CONSUMER_PROTOCOL_VERSION = 3;

const int16 = (value: number) => Buffer.from([value >> 8, value & 255]);

function wireValue(spec: FieldSpec, value: unknown): unknown {
  if (value === null) return null;
  if (Array.isArray(value)) return value.map((element) => wireValue({ ...spec, array: false }, element));
  if (typeof spec.type !== 'string') return structOf(spec.type, value as Json);
  if (spec.type === 'bytes')
    return typeof value === 'string' ? Buffer.from(value, 'base64') : ofConsumer(value as Json);
  return spec.type === 'bigint64' ? BigInt(value as number) : value;
}

function structOf(struct: StructSpec, json: Json): Json {
  return Object.fromEntries(
    Object.entries(json).map(([name, value]) => [
      name,
      wireValue((struct.fields[name] as { spec: FieldSpec }).spec, value),
    ]),
  );
}

/** Encodes the subscription or assignment of a group member. */
function ofConsumer(json: Json): Buffer {
  const message: Message = 'topics' in json ? consumerProtocolSubscription : consumerProtocolAssignment;
  return Buffer.concat([int16(CONSUMER_PROTOCOL_VERSION), encoded(message, CONSUMER_PROTOCOL_VERSION, json)]);
}

function encoded(message: Message, version: number, json: unknown): Buffer {
  return encodeMessage(message, version, structOf(message, json as Json));
}

function schema(module: object, matches: (message: Message) => boolean): Message {
  const found = (Object.values(module) as Message[]).find(matches);
  if (found === undefined) throw new TypeError('the line names no schema');
  return found;
}

function coordinatorPart(text: string, kind: Message['kind'], type: number): Buffer {
  const { version, data } = JSON.parse(text) as { version?: string; data: unknown };
  const message = schema(group, (one) => one.kind === kind && one.apiKey === type);
  return Buffer.concat([int16(Number(version ?? type)), encoded(message, Number(version ?? 0), data)]);
}

function metadataRecord(text: string): Buffer {
  const { type, version, data } = JSON.parse(text) as { type: string; version: number; data: unknown };
  const message = schema(metadata, ({ name }) => name.toUpperCase() === type.replaceAll('_', ''));
  return Buffer.concat([Buffer.from([1, message.apiKey as number, version]), encoded(message, version, data)]);
}

function recordOf(line: string): RecordInput {
  const [, time, rest] = / CreateTime: (\d+) .* headerKeys: \[\] (.*)$/.exec(line) as unknown as [
    string,
    string,
    string,
  ];
  const timestamp = Number(time);
  const [, name = '', json = ''] = /^(\w+):? (\{.*\})$/.exec(rest) ?? [];
  const known = CONTROL[name];
  if (known !== undefined) {
    const [type, message] = known;
    const content = JSON.parse(json) as { version: number };
    return { timestamp, key: Buffer.from([0, 0, 0, type]), value: encoded(message, content.version, content) };
  }
  const [, key, value] = /^(?:key: (.*) )?payload: (.*)$/.exec(rest) as unknown as [string, string?, string?];
  if (key === undefined) return { timestamp, value: metadataRecord(value as string) };
  if (!key.startsWith('{')) return { timestamp, key: Buffer.from(key), value: Buffer.from(value as string) };
  const { type } = JSON.parse(key) as { type: string };
  return {
    timestamp,
    key: coordinatorPart(key, 'coordinator-key', Number(type)),
    value: coordinatorPart(value as string, 'coordinator-value', Number(type)),
  };
}

/** Rebuilds one log file from its printed lines, in which all placeholders must already be substituted. */
export function rebuildLog(lines: readonly string[]): Buffer {
  const batches: { head: string; records: RecordInput[] }[] = [];
  for (const line of lines) {
    if (line.startsWith('baseOffset: ')) batches.push({ head: line, records: [] });
    else if (line.startsWith('| ')) batches.at(-1)?.records.push(recordOf(line));
  }
  return Buffer.concat(
    batches.map(({ head, records }) => {
      const numberOf = (name: string) => Number(new RegExp(`(?:^| )${name}: (-?\\d+)`).exec(head)?.[1]);
      return buildBatch(records, {
        baseOffset: numberOf('baseOffset'),
        baseSequence: numberOf('baseSequence'),
        producerId: numberOf('producerId'),
        producerEpoch: numberOf('producerEpoch'),
        partitionLeaderEpoch: numberOf('partitionLeaderEpoch'),
        isControl: head.includes(' isControl: true '),
      });
    }),
  );
}
