/** Creates the schema decoder of a command, which reports undecodable records on stderr. */
import { SchemaDecoder, type SchemaDecoderOptions } from '../../admin/records/schema-decoder.ts';
import { RegistryClient, type RegistryClientOptions } from '../../schemas/registry-client.ts';
import type { SchemaPart } from '../../schemas/wire-format.ts';
import type { CommandContext } from '../command.ts';
import { lineStart } from '../output.ts';
import type { ParsedOptions } from '../parser/parsed-options.ts';
import { framingOption } from './framing.ts';
import { readSchemaFile } from './schema-file.ts';

/** No record is printed while a schema is being fetched. */
const REGISTRY_TIMEOUT_MS = 10_000;
const MAX_WARNINGS = 10;

/** Reports each distinct reason once. */
function warner({ mode, output }: CommandContext): NonNullable<SchemaDecoderOptions['onError']> {
  const reported = new Set<string>();
  const warn = (text: string) => output.err(`${mode === 'strict' ? 'WARN' : `${lineStart(output)}kts:`} ${text}\n`);
  return (reason, part, offset, partition, topic) => {
    if (reported.size > MAX_WARNINGS || reported.has(reason)) return;
    if (reported.add(reason).size > MAX_WARNINGS) warn('further records that cannot be decoded are not reported');
    else warn(`cannot decode the ${part} at ${topic}:${partition}:${offset}: ${reason}`);
  };
}

export function commandDecoder(
  context: CommandContext,
  registry: RegistryClientOptions | undefined,
  options: Pick<SchemaDecoderOptions, 'key' | 'value' | 'style' | 'selectSchema'>,
): SchemaDecoder {
  return new SchemaDecoder({
    ...options,
    clock: context.runtime.clock,
    registry: registry && new RegistryClient({ timeoutMs: REGISTRY_TIMEOUT_MS, ...registry }),
    onError: warner(context),
  });
}

export async function optionDecoder(
  context: CommandContext,
  options: ParsedOptions,
  registry: RegistryClientOptions | undefined,
  hasRawKeys: boolean,
): Promise<SchemaDecoder> {
  const local = async (part: SchemaPart) => {
    const path = options.value(`${part}-schema`);
    if (path === undefined) return undefined;
    const framing = framingOption(options, part);
    return { ...(await readSchemaFile(context, options, path, options.value(`${part}-message`))), framing };
  };
  return commandDecoder(context, registry, {
    key: hasRawKeys ? 'raw' : await local('key'),
    value: await local('value'),
  });
}
