/** The records of MirrorMaker's internal topics. Numbers are big-endian, and a string has a 16-bit length. */
import { isObject } from '../../../base/is-object.ts';
import { tryJson } from '../../../base/try-json.ts';
import type { TopicPartition } from '../../../client/offsets.ts';

const VERSION = Buffer.alloc(2);
const CONNECTOR = 'MirrorSourceConnector';

export interface InternalRecord {
  readonly key: Buffer | string;
  readonly value: Buffer | string | null;
}

/** `topic` is the name in the target. */
export interface Checkpoint extends TopicPartition {
  readonly group: string;
  readonly sourceOffset: number;
  readonly targetOffset: number;
  readonly metadata: string;
}

function integer(value: number, size: 2 | 4 | 8): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeBigInt64BE(BigInt(Math.trunc(value)));
  return bytes.subarray(8 - size);
}

function string(text: string): Buffer {
  return Buffer.concat([integer(Buffer.byteLength(text), 2), Buffer.from(text)]);
}

export function heartbeatRecord(sourceAlias: string, targetAlias: string, timeMs: number): InternalRecord {
  return {
    key: Buffer.concat([string(sourceAlias), string(targetAlias)]),
    value: Buffer.concat([VERSION, integer(timeMs, 8)]),
  };
}

export function checkpointRecord(checkpoint: Checkpoint): InternalRecord {
  const { group, topic, partition, sourceOffset, targetOffset, metadata } = checkpoint;
  return {
    key: Buffer.concat([string(group), string(topic), integer(partition, 4)]),
    value: Buffer.concat([VERSION, integer(sourceOffset, 8), integer(targetOffset, 8), string(metadata)]),
  };
}

/** Connect compares these keys byte by byte, so the order of the fields matters. The value has the last copied offset. */
export function positionRecord(cluster: string, { topic, partition }: TopicPartition, next: number): InternalRecord {
  return {
    key: JSON.stringify([CONNECTOR, { cluster, partition, topic }]),
    value: next === 0 ? null : JSON.stringify({ offset: next - 1 }),
  };
}

/** Returns the partition of a position's key, or undefined for the key of another connector or cluster. */
export function placeIn(key: Buffer | null, cluster: string): TopicPartition | undefined {
  const parts = tryJson(String(key));
  if (!Array.isArray(parts) || parts[0] !== CONNECTOR || !isObject(parts[1])) return undefined;
  const { cluster: alias, topic, partition } = parts[1] as Record<string, unknown>;
  return alias === cluster && typeof topic === 'string' && typeof partition === 'number'
    ? { topic, partition }
    : undefined;
}

/** Returns the next offset to copy, or undefined if the value is not a position. */
export function nextOffsetIn(value: Buffer): number | undefined {
  const offset = (tryJson(String(value)) as { offset?: unknown } | null | undefined)?.offset;
  return typeof offset === 'number' && Number.isSafeInteger(offset) && offset >= -1 ? offset + 1 : undefined;
}
