/** Reads local schema files: Avro, JSON Schema, `.proto` text with its imports, and descriptor sets. */
import { isUtf8 } from 'node:buffer';
import { dirname, isAbsolute, join } from 'node:path';
import { EXIT, KtsError } from '../../base/kts-error.ts';
import { decodeText } from '../../base/text-encoding.ts';
import { InvalidSchemaError } from '../../schemas/errors.ts';
import { MAX_TOTAL_SCHEMA_BYTES } from '../../schemas/limits.ts';
import { type ParsedSchema, parseSchema, type SchemaSource, type SchemaType } from '../../schemas/schema.ts';
import type { CommandContext } from '../command.ts';
import { readFailure, readLimited } from '../files/text-file.ts';
import type { ParsedOptions } from '../parser/parsed-options.ts';

export interface SchemaFile {
  readonly source: SchemaSource;
  readonly schema: ParsedSchema;
  /** The Protobuf message that the options name. */
  readonly message: string | undefined;
}

/** Avro and JSON Schema are both JSON, and both are kept in `.json` files. */
export function detectSchemaType(path: string, text: string): SchemaType {
  if (/\.avsc$/i.test(path)) return 'AVRO';
  if (/\.proto$/i.test(path) || !/^\s*[{["]/.test(text)) return 'PROTOBUF';
  try {
    const { type, $schema } = JSON.parse(text);
    const isAvro = !text.trimStart().startsWith('{') || ['record', 'enum', 'fixed', 'map', 'error'].includes(type);
    return isAvro && $schema === undefined ? 'AVRO' : 'JSON';
  } catch {
    // The parser reports the syntax error.
    return /"fields"/.test(text) ? 'AVRO' : 'JSON';
  }
}

function readBytes(context: CommandContext, path: string): Buffer {
  try {
    return readLimited(context, path, MAX_TOTAL_SCHEMA_BYTES, 'usage');
  } catch (error) {
    if (error instanceof KtsError) throw error;
    const { message, exitCode } = readFailure(path, error);
    throw new KtsError(message, { exitCode, cause: error });
  }
}

/** An import comes from the schema, so it may name only `.proto` files within the given directories. */
function importReader(context: CommandContext, directories: readonly string[]): (name: string) => string | undefined {
  return (name) => {
    if (isAbsolute(name) || name.split(/[\\/]/).includes('..') || !/^[^\0]*\.proto$/.test(name)) {
      throw new InvalidSchemaError(`the import '${name}' must be a relative path to a .proto file, without '..'`);
    }
    const paths = directories.map((directory) => join(directory, name));
    const found = paths.find((path) => context.runtime.files.statSync(path) !== null);
    return found === undefined ? undefined : decodeText(readBytes(context, found), 'utf8');
  };
}

/** A descriptor set starts with the tag of field 1, and its lengths and tags include control characters. */
function isDescriptorSet(bytes: Buffer): boolean {
  return bytes[0] === 0x0a && (!isUtf8(bytes) || bytes.some((byte) => byte < 0x09 || byte === 0x12));
}

/** Reads the file that `--key-schema` or `--value-schema` names. */
export async function readSchemaFile(
  context: CommandContext,
  options: ParsedOptions,
  path: string,
  message: string | undefined,
): Promise<SchemaFile> {
  const bytes = readBytes(context, path);
  const text = isDescriptorSet(bytes) ? undefined : decodeText(bytes, 'utf8');
  const type = text === undefined ? 'PROTOBUF' : detectSchemaType(path, text);
  try {
    let source: SchemaSource = { type, schema: text ?? '' };
    if (type === 'PROTOBUF') {
      const { descriptorSetSource, protoFileSource } = await import('../../schemas/protobuf/sources.ts');
      // protoc looks in the working directory by default.
      const readImport = importReader(context, [...options.values('proto-path'), dirname(path), '.']);
      source = text === undefined ? descriptorSetSource(bytes, message) : protoFileSource(text, readImport);
    } else if (message !== undefined)
      throw new InvalidSchemaError(`a message such as '${message}' can be selected only in a Protobuf schema`);
    const schema = await parseSchema(source);
    schema.codec(message);
    return { source, schema, message };
  } catch (error) {
    if (!(error instanceof KtsError)) throw error;
    const hint = /unresolved imports/.test(error.message) ? { hint: 'name their directory with --proto-path' } : {};
    throw new KtsError(`${path}: ${error.message}`, { exitCode: EXIT.usage, ...hint, cause: error });
  }
}
