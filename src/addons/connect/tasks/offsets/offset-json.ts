/** Source partitions and offsets as JSON, with exact 64-bit integers. */
import { excerpt } from '../../../../base/excerpt.ts';
import { causeText } from '../../../../base/logger.ts';
import { ConfigError } from '../../../../config/config-error.ts';
import { type Json, JsonNumber, parseRecordJson, printJson } from '../../../../schemas/json.ts';
import type { SourcePosition } from '../../data/record.ts';
import type { OffsetChange } from './offset-store.ts';

type Field = readonly [string, SourcePosition[string]];

function fieldText([name, value]: Field): string {
  if (typeof value === 'bigint' ? BigInt.asIntN(64, value) === value : Number.isFinite(value)) {
    return `${JSON.stringify(name)}:${value}`;
  }
  if (value === null || typeof value === 'string' || typeof value === 'boolean') {
    return `${JSON.stringify(name)}:${JSON.stringify(value)}`;
  }
  throw new ConfigError(
    `the field '${excerpt(name)}' of a source partition or offset must be a string, a boolean, null or a number of at most 64 bits`,
  );
}

export function positionText(position: SourcePosition): string {
  return `{${Object.entries(position).map(fieldText).join(',')}}`;
}

/** Identifies a source partition, whatever the order of its fields. */
export function partitionId(partition: SourcePosition): string {
  return Object.entries(partition).map(fieldText).sort().join(',');
}

/** Throws a ConfigError unless the JSON is an object of primitive values. */
export function toPosition(json: Json): SourcePosition {
  const invalid = () =>
    new ConfigError(
      `${excerpt(printJson(json))} is not a partition or an offset; expected an object of strings, numbers and booleans`,
    );
  if (!(json instanceof Map)) throw invalid();
  const fields = [...json].map(([name, value]): Field => {
    if (value instanceof JsonNumber) return [name, value.isIntegral ? BigInt(value.text) : value.value];
    if (value instanceof Map || Array.isArray(value)) throw invalid();
    return [name, value];
  });
  fields.forEach(fieldText);
  return Object.fromEntries(fields);
}

/** Parses the body of `PATCH /connectors/NAME/offsets`. */
export function parseOffsetsRequest(body: string): OffsetChange[] {
  let json: Json;
  try {
    json = parseRecordJson(body);
  } catch (error) {
    throw new ConfigError(`the request is not valid JSON: ${causeText(error)}`);
  }
  const offsets = json instanceof Map ? json.get('offsets') : undefined;
  if (!Array.isArray(offsets) || offsets.length === 0) {
    throw new ConfigError('Partitions / offsets need to be provided for an alter offsets request');
  }
  return offsets.map((entry) => {
    // A missing offset would delete the stored one, so a misspelled field must not pass.
    const [partition, offset] = entry instanceof Map ? [entry.get('partition'), entry.get('offset')] : [];
    if (partition === undefined || offset === undefined) {
      throw new ConfigError('each entry of offsets needs a partition and an offset; the offset null deletes it');
    }
    return { partition: toPosition(partition), offset: offset === null ? null : toPosition(offset) };
  });
}

/** Returns the body of `GET /connectors/NAME/offsets`. */
export function formatOffsets(offsets: readonly OffsetChange[]): string {
  const entries = offsets.map(
    ({ partition, offset }) => `{"partition":${positionText(partition)},"offset":${offset && positionText(offset)}}`,
  );
  return `{"offsets":[${entries.join(',')}]}`;
}
