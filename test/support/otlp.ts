/** Writes metrics as a client pushes them: OpenTelemetry's MetricsData, field by field. */

type Attributes = Readonly<Record<string, string | number | boolean>>;

export interface PushedMetric {
  readonly name: string;
  readonly value: number;
  /** Encode the value as an integer. */
  readonly isInteger?: boolean;
  /** Default: a gauge. */
  readonly sum?: 'total' | 'delta';
  readonly attributes?: Attributes;
}

function varint(value: number): Buffer {
  const bytes: number[] = [];
  let rest = BigInt.asUintN(64, BigInt(value));
  for (; rest > 127n; rest >>= 7n) bytes.push(Number(rest & 127n) | 128);
  return Buffer.from([...bytes, Number(rest)]);
}

export function number(field: number, value: number): Buffer {
  return Buffer.concat([varint(field * 8), varint(value)]);
}

export function nested(field: number, ...parts: readonly (Buffer | string)[]): Buffer {
  const content = Buffer.concat(parts.map((part) => Buffer.from(part as string)));
  return Buffer.concat([varint(field * 8 + 2), varint(content.length), content]);
}

function fixed64(field: number, write: (bytes: Buffer) => void): Buffer {
  const bytes = Buffer.alloc(8);
  write(bytes);
  return Buffer.concat([varint(field * 8 + 1), bytes]);
}

function keyValues(field: number, attributes: Attributes): Buffer[] {
  return Object.entries(attributes).map(([key, value]) => {
    const any =
      typeof value === 'string'
        ? nested(1, value)
        : typeof value === 'boolean'
          ? number(2, Number(value))
          : number(3, value);
    return nested(field, nested(1, key), nested(2, any));
  });
}

function metricBytes({ name, value, isInteger = false, sum, attributes = {} }: PushedMetric): Buffer {
  const point = nested(
    1,
    fixed64(3, (bytes) => bytes.writeBigUInt64LE(1_700_000_000_000_000_000n)),
    isInteger
      ? fixed64(6, (bytes) => bytes.writeBigInt64LE(BigInt(value)))
      : fixed64(4, (bytes) => bytes.writeDoubleLE(value)),
    ...keyValues(7, attributes),
  );
  const data =
    sum === undefined ? nested(5, point) : nested(7, point, number(2, sum === 'total' ? 2 : 1), number(3, 1));
  return nested(2, nested(1, name), nested(3, 'ms'), data);
}

export function metricsData(metrics: readonly PushedMetric[], resource: Attributes = {}): Buffer {
  return nested(
    1,
    nested(1, ...keyValues(1, resource)),
    nested(2, nested(1, nested(1, 'scope')), ...metrics.map(metricBytes)),
  );
}
