/**
 * Parses the metrics that clients push (KIP-714): OpenTelemetry MetricsData in Protobuf. It reads the gauges and sums
 * that Kafka clients send, with their attributes, and skips all other fields.
 *
 * The parser does not retain the input, and creates each point on demand. Corrupt input throws a ProtocolError.
 */

import { WIRE, type WireProblem, WireReader } from '../../base/wire-reader.ts';
import { CODEC, decompress } from '../compression/compression.ts';
import { ProtocolError } from '../kafka-error.ts';
import {
  ANY_VALUE,
  DATA,
  KEY_VALUE,
  METRIC,
  METRICS_DATA,
  POINT,
  RESOURCE,
  RESOURCE_METRICS,
  SCOPE_METRICS,
  TEMPORALITY,
} from './fields.ts';

/**
 * Metrics are parsed in one pass, so larger payloads are rejected. A compressed push is limited by
 * `telemetry.max.bytes`, and pushes from Kafka clients decompress to about 100 KB.
 */
export const MAX_DECOMPRESSED_BYTES = 4 * 1024 * 1024;

export type Attribute = readonly [key: string, value: string];

export interface MetricPoint {
  /** For example, `org.apache.kafka.producer.record.queue.time.avg`. */
  readonly name: string;
  /** A counter is monotonic and cumulative since the client started. */
  readonly kind: 'gauge' | 'counter';
  readonly value: number;
  readonly attributes: readonly Attribute[];
  /** Attributes that describe the client, such as its group. */
  readonly resource: readonly Attribute[];
}

type Field = readonly [number: number, value: number | Buffer];

class MetricsReader extends WireReader {
  int64(): number {
    const value = this.varint();
    return typeof value === 'number' ? value : Number(BigInt.asIntN(64, value));
  }

  protected override malformed(problem: WireProblem): Error {
    return corrupt(problem === 'truncated' ? 'a field is longer than its message' : 'unterminated varint');
  }
}

/** Yields the fields of a message in order: a number for a varint, otherwise bytes. */
function* fields(message: Buffer): Generator<Field> {
  const reader = new MetricsReader(message);
  while (reader.position < reader.end) {
    const tag = reader.int64();
    const number = Math.floor(tag / 8);
    const wire = tag % 8;
    if (wire === WIRE.varint) yield [number, reader.int64()];
    else if (wire === WIRE.delimited) yield [number, reader.view(reader.int64())];
    else if (wire === WIRE.fixed64) yield [number, reader.view(8)];
    else if (wire === WIRE.fixed32) yield [number, reader.view(4)];
    else throw corrupt(`unsupported wire type ${wire}`);
  }
}

function corrupt(why: string): ProtocolError {
  return new ProtocolError(`corrupt metrics: ${why}`);
}

/** Yields the messages in a repeated field. */
function* each(message: Buffer, number: number): Generator<Buffer> {
  for (const [found, value] of fields(message)) if (found === number && typeof value !== 'number') yield value;
}

/** Decompresses a pushed payload with the given codec id and yields its points. */
export function pushedPoints(compressionType: number, metrics: Buffer): Generator<MetricPoint> {
  return metricPoints(decompressMetrics(compressionType, metrics));
}

export function decompressMetrics(compressionType: number, metrics: Buffer): Buffer {
  if (metrics.length === 0 || compressionType === CODEC.none) return metrics;
  return Buffer.from(decompress(compressionType, metrics, MAX_DECOMPRESSED_BYTES));
}

export function* metricPoints(data: Buffer): Generator<MetricPoint> {
  for (const ofResource of each(data, METRICS_DATA.resourceMetrics)) {
    const resource: Attribute[] = [];
    for (const message of each(ofResource, RESOURCE_METRICS.resource)) {
      for (const attribute of attributesOf(message, RESOURCE.attributes)) resource.push(attribute);
    }
    for (const scope of each(ofResource, RESOURCE_METRICS.scopeMetrics)) {
      for (const metric of each(scope, SCOPE_METRICS.metrics)) yield* pointsOf(metric, resource);
    }
  }
}

function* pointsOf(metric: Buffer, resource: readonly Attribute[]): Generator<MetricPoint> {
  let name = '';
  let data: Buffer | null = null;
  let isSum = false;
  for (const [number, value] of fields(metric)) {
    if (typeof value === 'number') continue;
    if (number === METRIC.name) name = value.toString();
    else if (number === METRIC.gauge || number === METRIC.sum) {
      data = value;
      isSum = number === METRIC.sum;
    }
  }
  if (data === null) return;
  const kind = isSum && isCounter(data) ? 'counter' : 'gauge';
  for (const point of each(data, DATA.points)) {
    const value = numberOf(point);
    if (value !== null) yield { name, kind, value, attributes: attributesOf(point, POINT.attributes), resource };
  }
}

function isCounter(sum: Buffer): boolean {
  let temporality = 0;
  let isMonotonic = false;
  for (const [number, value] of fields(sum)) {
    if (number === DATA.temporality) temporality = value as number;
    else if (number === DATA.isMonotonic) isMonotonic = value === 1;
  }
  return isMonotonic && temporality === TEMPORALITY.cumulative;
}

/** Returns null if the point has no finite value. Clients send NaN for the average of no samples. */
function numberOf(point: Buffer): number | null {
  for (const [number, value] of fields(point)) {
    if (typeof value === 'number' || value.length !== 8) continue;
    if (number === POINT.asInt) return Number(value.readBigInt64LE());
    if (number !== POINT.asDouble) continue;
    const double = value.readDoubleLE();
    return Number.isFinite(double) ? double : null;
  }
  return null;
}

function attributesOf(message: Buffer, attributes: number): Attribute[] {
  const found: Attribute[] = [];
  for (const pair of each(message, attributes)) {
    let key = '';
    let text: string | null = null;
    for (const [number, value] of fields(pair)) {
      if (typeof value === 'number') continue;
      if (number === KEY_VALUE.key) key = value.toString();
      else if (number === KEY_VALUE.value) text = textOf(value);
    }
    if (text !== null) found.push([key, text]);
  }
  return found;
}

/** Returns null for lists and maps, which Kafka clients do not send. */
function textOf(anyValue: Buffer): string | null {
  for (const [number, value] of fields(anyValue)) {
    if (number === ANY_VALUE.text && typeof value !== 'number') return value.toString();
    if (number === ANY_VALUE.isTrue) return String(value === 1);
    if (number === ANY_VALUE.integer) return String(value);
    if (number === ANY_VALUE.double && typeof value !== 'number' && value.length === 8) {
      return String(value.readDoubleLE());
    }
  }
  return null;
}
