/** Reads the versions, references and schema files that the arguments of `kts schemas` name. */
import { ownVersion } from '../../admin/schemas/subjects.ts';
import type { CommandContext } from '../../cli/command.ts';
import { usageError } from '../../cli/command-error.ts';
import { readText } from '../../cli/files/text-file.ts';
import type { ParsedOptions } from '../../cli/parser/parsed-options.ts';
import { detectSchemaType } from '../../cli/schemas/schema-file.ts';
import { type RegistrySchema, referencedSubject, type SchemaReference } from '../../schemas/registry-api.ts';
import type { RegistryClient } from '../../schemas/registry-client.ts';
import { SCHEMA_TYPES, type SchemaType } from '../../schemas/schema.ts';

export interface Invocation {
  readonly context: CommandContext;
  readonly options: ParsedOptions;
  readonly client: RegistryClient;
}

/** Returns the positional arguments. `required` names those that must be given. */
export function wordsOf({ words, subcommand }: ParsedOptions, required: readonly string[]): readonly string[] {
  const help = `kts schemas ${subcommand} --help shows the arguments`;
  const missing = required.find((_, index) => !words[index]);
  if (missing !== undefined) throw usageError(`missing ${missing}`, help);
  return words;
}

export const isVersion = (text: string): boolean => /^(?:\d+|latest)$/.test(text);

export function parseVersion(text: string | undefined): number | 'latest' | undefined {
  if (text === undefined || text === 'latest') return text;
  if (/^\d{1,9}$/.test(text) && Number(text) > 0) return Number(text);
  throw usageError(`invalid version '${text}'`, 'use a number from 1, or latest');
}

function typeOf(options: ParsedOptions, path: string, text: string): SchemaType {
  const given = options.value('type');
  if (given === undefined) return detectSchemaType(path, text);
  const type = SCHEMA_TYPES.find((known) => known === given.toUpperCase());
  if (type === undefined) throw usageError(`invalid --type '${given}'`, 'use avro, protobuf or json');
  return type;
}

/** The latest version is looked up here, because not every registry accepts -1. */
async function parseReference(client: RegistryClient, text: string, referrer: string): Promise<SchemaReference> {
  const [, name, subject, version] = /^([^=]+)=(.+?)(?::(\d+|latest))?$/s.exec(text) ?? [];
  if (name === undefined || subject === undefined) {
    throw usageError(`invalid --reference '${text}'`, 'for example --reference com.example.Address=address:2');
  }
  const reference = { name, subject, version: -1 };
  const found = await ownVersion(client, referencedSubject(reference, referrer), parseVersion(version));
  return { ...reference, version: found.version };
}

export async function readSchema(
  { context, options, client }: Invocation,
  subject: string,
  path: string,
): Promise<RegistrySchema> {
  const schema = await readText(context, path);
  // A registry would take an empty schema as a request to repeat the latest version.
  if (schema.trim() === '') throw usageError(`${path === '-' ? 'standard input' : path} is empty`, 'give a schema');
  const references = await Promise.all(
    options.values('reference').map((text) => parseReference(client, text, subject)),
  );
  return { schemaType: typeOf(options, path, schema), schema, references };
}
