/**
 * The steps of a random scenario, and their responses and records as lines on which two coordinators should agree. Error
 * messages, heartbeat intervals and hash table order are ignored.
 */
import { decodeRecord } from '../../../../src/coordinator/group/group-records.ts';
import { batchSizeAt, isControlAt } from '../../../../src/protocol/batch/batch.ts';
import { forEachRecord } from '../../../../src/protocol/batch/record.ts';
import { decodeMessage, decodePrefix } from '../../../../src/protocol/codec.ts';
import { ProtocolError } from '../../../../src/protocol/kafka-error.ts';
import { consumerProtocolAssignment } from '../../../../src/protocol/messages/consumer-protocol.ts';
import type { Message } from '../../../../src/protocol/schema.ts';
import { MESSAGES } from './messages.ts';

export interface RequestStep {
  readonly kind: 'request';
  /** Identifies the response, which may arrive in a later step, and seeds any generated member id. */
  readonly id: number;
  readonly apiKey: number;
  readonly apiVersion: number;
  readonly clientId: string;
  readonly body: Buffer;
}

export type Step =
  | RequestStep
  | { readonly kind: 'advance'; readonly ms: number }
  /** Records of the metadata log. */
  | { readonly kind: 'metadata'; readonly records: readonly Uint8Array[] }
  /** Another broker takes over with only the log. */
  | { readonly kind: 'failover' };

export interface Outcome {
  /** Keyed by the id of the requesting step. */
  readonly responses: ReadonlyMap<number, Buffer>;
  /** The batches appended to the log. */
  readonly batches: readonly Buffer[];
}

const IGNORED_FIELDS = new Set(['errorMessage', 'heartbeatIntervalMs', 'throttleTimeMs', 'authorizedOperations']);
/**
 * Kafka records initialized partitions one step later, and rewrites a target when a topic without partitions is added
 * or removed. The members' assignments cover both.
 */
const IGNORED_RECORDS = /^record \{kind:"share-(partitions|target)"/;
/** Order matters here: a member's first protocol is its preferred one. */
const ORDERED = new Set(['supportedProtocols', 'protocols']);

export function linesOf({ responses, batches }: Outcome, requests: ReadonlyMap<number, RequestStep>): string[] {
  const lines = Array.from(responses, ([id, bytes]) => {
    const { apiKey, apiVersion } = requests.get(id) as RequestStep;
    const [, response] = MESSAGES.get(apiKey) as readonly [Message, Message];
    return `response to ${id}: ${textOf(decodeMessage(response, apiVersion, bytes))}`;
  });
  // A tombstone may be written twice.
  return [...new Set([...lines, ...batches.flatMap(recordsOf)])].filter((line) => !IGNORED_RECORDS.test(line)).sort();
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

/** Formats equivalent values identically. */
export function textOf(value: unknown, key = ''): string {
  if (typeof value === 'bigint') return String(value);
  if (value instanceof Uint8Array)
    return key.toLowerCase().endsWith('assignment') ? assignmentText(value) : Buffer.from(value).toString('hex');
  if (Array.isArray(value)) {
    const texts = value.filter((each) => !isEmptyTopic(each)).map((each) => textOf(each));
    return `[${(ORDERED.has(key) ? texts : texts.sort()).join(' ')}]`;
  }
  if (value === null || typeof value !== 'object') return JSON.stringify(value) ?? '-';
  const fields = Object.entries(value).filter(([name]) => !IGNORED_FIELDS.has(name));
  return `{${fields.map(([name, each]) => `${name}:${textOf(each, name)}`).join(' ')}}`;
}

/** In Kafka, share group members keep topics in which they have no partitions left. */
function isEmptyTopic(value: { readonly topicId?: string; readonly partitions?: readonly number[] } | null): boolean {
  return value?.topicId !== undefined && value.partitions?.length === 0;
}

/** Formats a classic member's assignment. */
function assignmentText(bytes: Uint8Array): string {
  try {
    const version = Buffer.from(bytes).readInt16BE();
    return `v${version} ${textOf(decodePrefix(consumerProtocolAssignment, version, bytes, 2).value)}`;
  } catch (error) {
    if (error instanceof ProtocolError || error instanceof RangeError) return Buffer.from(bytes).toString('hex');
    throw error;
  }
}
