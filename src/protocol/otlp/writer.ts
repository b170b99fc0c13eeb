/** Encodes metrics as clients push them (KIP-714): OpenTelemetry MetricsData in Protobuf. reader.ts parses them. */
import { unsignedVarintSize, writeUnsignedVarint } from '../../base/varint.ts';
import { WIRE } from '../../base/wire-reader.ts';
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
import type { Attribute } from './reader.ts';

export interface NewPoint {
  readonly name: string;
  readonly kind: 'gauge' | 'counter';
  readonly value: number;
  readonly attributes?: readonly Attribute[];
}

export interface MetricsContext {
  /** The wall-clock time. */
  readonly nowMs: number;
  /** The start time of the counters. */
  readonly sinceMs: number;
  readonly isDelta: boolean;
  /** Attributes that describe the client. */
  readonly resource: readonly Attribute[];
}

export function encodeMetrics(points: readonly NewPoint[], context: MetricsContext): Buffer {
  return nested(METRICS_DATA.resourceMetrics, [
    nested(RESOURCE_METRICS.resource, attributes(RESOURCE.attributes, context.resource)),
    nested(
      RESOURCE_METRICS.scopeMetrics,
      points.map((point) => metric(point, context)),
    ),
  ]);
}

function metric(point: NewPoint, context: MetricsContext): Buffer {
  const name = text(METRIC.name, point.name);
  if (point.kind === 'gauge') {
    return nested(SCOPE_METRICS.metrics, [name, nested(METRIC.gauge, [dataPoint(point, [], context)])]);
  }
  const since = fixed64(POINT.startTime, (bytes) => bytes.writeBigUInt64LE(nanos(context.sinceMs)));
  const sum = [
    dataPoint(point, [since], context),
    number(DATA.temporality, context.isDelta ? TEMPORALITY.delta : TEMPORALITY.cumulative),
    number(DATA.isMonotonic, 1),
  ];
  return nested(SCOPE_METRICS.metrics, [name, nested(METRIC.sum, sum)]);
}

function dataPoint(point: NewPoint, start: readonly Buffer[], { nowMs }: MetricsContext): Buffer {
  return nested(DATA.points, [
    ...start,
    fixed64(POINT.time, (bytes) => bytes.writeBigUInt64LE(nanos(nowMs))),
    fixed64(POINT.asDouble, (bytes) => bytes.writeDoubleLE(point.value)),
    ...attributes(POINT.attributes, point.attributes ?? []),
  ]);
}

function attributes(field: number, pairs: readonly Attribute[]): Buffer[] {
  return pairs.map(([key, value]) => {
    return nested(field, [text(KEY_VALUE.key, key), nested(KEY_VALUE.value, [text(ANY_VALUE.text, value)])]);
  });
}

const nanos = (ms: number): bigint => BigInt(Math.round(ms)) * 1_000_000n;

function tag(field: number, wire: number): Buffer {
  return varint(field * 8 + wire);
}

function varint(value: number): Buffer {
  const bytes = Buffer.allocUnsafe(unsignedVarintSize(value));
  writeUnsignedVarint(bytes, 0, value);
  return bytes;
}

function number(field: number, value: number): Buffer {
  return Buffer.concat([tag(field, WIRE.varint), varint(value)]);
}

function nested(field: number, parts: readonly Buffer[]): Buffer {
  const length = parts.reduce((sum, part) => sum + part.length, 0);
  return Buffer.concat([tag(field, WIRE.delimited), varint(length), ...parts]);
}

function text(field: number, value: string): Buffer {
  return nested(field, [Buffer.from(value)]);
}

function fixed64(field: number, write: (bytes: Buffer) => void): Buffer {
  const bytes = Buffer.allocUnsafe(8);
  write(bytes);
  return Buffer.concat([tag(field, WIRE.fixed64), bytes]);
}
