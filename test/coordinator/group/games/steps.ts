/**
 * What happens to a group coordinator in a drawn game, and what comes of it: the answers and the records of each step, as
 * lines in which two coordinators should agree. Left out are messages for people and heartbeat intervals, and the order of
 * what Kafka keeps in hash tables.
 */
import { decodeRecord } from '../../../../src/coordinator/group/group-records.ts';
import { batchSizeAt, isControlAt } from '../../../../src/protocol/batch/batch.ts';
import { forEachRecord } from '../../../../src/protocol/batch/record.ts';
import { decodeMessage, decodePrefix } from '../../../../src/protocol/codec.ts';
import { ProtocolError } from '../../../../src/protocol/kafka-error.ts';
import { consumerProtocolAssignment } from '../../../../src/protocol/messages/consumer-protocol.ts';
import type { Message } from '../../../../src/protocol/schema.ts';
import { MESSAGES } from './messages.ts';

export interface Ask {
  readonly kind: 'ask';
  /** Names the answer, which may come with a later step, and the member id that the coordinator may draw for it. */
  readonly id: number;
  readonly apiKey: number;
  readonly apiVersion: number;
  readonly clientId: string;
  readonly body: Buffer;
}

export type Step =
  | Ask
  | { readonly kind: 'pass'; readonly ms: number }
  /** Records of the metadata log. */
  | { readonly kind: 'metadata'; readonly records: readonly Uint8Array[] }
  /** Another broker takes over, with nothing but the log. */
  | { readonly kind: 'move' };

export interface Outcome {
  /** By the id of the step that asked. */
  readonly answers: ReadonlyMap<number, Buffer>;
  /** What was appended to the log. */
  readonly batches: readonly Buffer[];
}

const LEFT_OUT = new Set(['errorMessage', 'heartbeatIntervalMs', 'throttleTimeMs', 'authorizedOperations']);
/**
 * Kafka writes a step later that partitions have a state, and a target once more when a topic without partitions comes or goes.
 * What the members get tells of both.
 */
const PASSED_OVER = /^record \{kind:"share-(partitions|target)"/;
/** The first protocol of a member is the one that it prefers. */
const ORDERED = new Set(['supportedProtocols', 'protocols']);

export function linesOf({ answers, batches }: Outcome, asks: ReadonlyMap<number, Ask>): string[] {
  const lines = Array.from(answers, ([id, bytes]) => {
    const { apiKey, apiVersion } = asks.get(id) as Ask;
    const [, response] = MESSAGES.get(apiKey) as readonly [Message, Message];
    return `answer to ${id}: ${textOf(decodeMessage(response, apiVersion, bytes))}`;
  });
  // A tombstone may come twice.
  return [...new Set([...lines, ...batches.flatMap(recordsOf)])].filter((line) => !PASSED_OVER.test(line)).sort();
}

function recordsOf(batches: Buffer): string[] {
  const lines: string[] = [];
  for (let at = 0; at < batches.length; at += batchSizeAt(batches, at)) {
    if (isControlAt(batches, at)) {
      lines.push('marker');
      continue;
    }
    forEachRecord(batches, at, ({ bytes, keyStart, keyLength, valueStart, valueLength }) => {
      const value = valueLength < 0 ? null : bytes.subarray(valueStart, valueStart + valueLength);
      lines.push(`record ${textOf(decodeRecord(bytes.subarray(keyStart, keyStart + keyLength), value))}`);
    });
  }
  return lines;
}

/** One text for values that mean the same. */
export function textOf(value: unknown, key = ''): string {
  if (typeof value === 'bigint') return String(value);
  if (value instanceof Uint8Array)
    return key.toLowerCase().endsWith('assignment') ? assignmentText(value) : Buffer.from(value).toString('hex');
  if (Array.isArray(value)) {
    const texts = value.filter((each) => !isEmptyTopic(each)).map((each) => textOf(each));
    return `[${(ORDERED.has(key) ? texts : texts.sort()).join(' ')}]`;
  }
  if (value === null || typeof value !== 'object') return JSON.stringify(value) ?? '-';
  const fields = Object.entries(value).filter(([name]) => !LEFT_OUT.has(name));
  return `{${fields.map(([name, each]) => `${name}:${textOf(each, name)}`).join(' ')}}`;
}

/** In Kafka the members of share groups keep topics of which they have no partition any more. */
function isEmptyTopic(value: { readonly topicId?: string; readonly partitions?: readonly number[] } | null): boolean {
  return value?.topicId !== undefined && value.partitions?.length === 0;
}

/** The assignment of a member of the classic protocol. */
function assignmentText(bytes: Uint8Array): string {
  try {
    const version = Buffer.from(bytes).readInt16BE();
    return `v${version} ${textOf(decodePrefix(consumerProtocolAssignment, version, bytes, 2).value)}`;
  } catch (error) {
    if (error instanceof ProtocolError || error instanceof RangeError) return Buffer.from(bytes).toString('hex');
    throw error;
  }
}
