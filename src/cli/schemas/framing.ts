/** Reads `--key-framing` and `--value-framing`, and checks that the options of a schema have one. */
import type { Framing } from '../../admin/records/schema-decoder.ts';
import type { SchemaPart } from '../../schemas/wire-format.ts';
import { usageError } from '../command-error.ts';
import type { ParsedOptions } from '../parser/parsed-options.ts';

export function framingOption(options: ParsedOptions, part: SchemaPart): Framing | undefined {
  const given = options.value(`${part}-framing`);
  if (given === undefined || given === 'confluent' || given === 'bare') return given;
  throw usageError(`invalid --${part}-framing '${given}'`, 'use confluent or bare');
}

/** Call this for a part that has no schema. */
export function rejectSchemaOptions(options: ParsedOptions, part: SchemaPart): void {
  const orphan = [`${part}-message`, `${part}-framing`].find((name) => options.has(name));
  if (orphan !== undefined) throw usageError(`--${orphan} requires --${part}-schema`);
}
