/** Reads the schema files that `--key-schema` and `--value-schema` assign to topics. */
import type { ClusterOptions } from '../../addons/dashboard/server/cluster.ts';
import type { LocalSchema } from '../../admin/records/schema-decoder.ts';
import type { CommandContext } from '../../cli/command.ts';
import { usageError } from '../../cli/command-error.ts';
import type { ParsedOptions } from '../../cli/parser/parsed-options.ts';
import { framingOption, rejectSchemaOptions } from '../../cli/schemas/framing.ts';
import { readSchemaFile } from '../../cli/schemas/schema-file.ts';
import type { SchemaPart } from '../../schemas/wire-format.ts';
import { topicMatcher } from './mask-rules.ts';

type Lookup = (topic: string) => LocalSchema | undefined;

/** The first option that matches a topic applies. */
async function lookupOf(context: CommandContext, options: ParsedOptions, part: SchemaPart): Promise<Lookup> {
  const option = `--${part}-schema`;
  const example = `for example ${option} 'orders-*=order.proto#shop.Order'`;
  const framing = framingOption(options, part);
  const rules: { readonly appliesTo: (topic: string) => boolean; readonly schema: LocalSchema }[] = [];
  for (const text of options.values(`${part}-schema`)) {
    const [, topics, path, message] = /^([^=]+)=(.+?)(?:#([\w.]+))?$/s.exec(text) ?? [];
    if (topics === undefined || path === undefined) {
      throw usageError(`invalid ${option} '${text}': name the topic and the file`, example);
    }
    const appliesTo = topicMatcher(topics.trim(), option, example);
    rules.push({ appliesTo, schema: { ...(await readSchemaFile(context, options, path, message)), framing, path } });
  }
  // The lookup runs for every record, and consecutive records have the same topic.
  let last: { readonly topic: string; readonly schema: LocalSchema | undefined } | undefined;
  return (topic) => {
    if (last?.topic !== topic) last = { topic, schema: rules.find(({ appliesTo }) => appliesTo(topic))?.schema };
    return last.schema;
  };
}

export async function readLocalSchemas(
  context: CommandContext,
  options: ParsedOptions,
): Promise<ClusterOptions['localSchemaOf']> {
  for (const part of ['key', 'value'] as const) if (!options.has(`${part}-schema`)) rejectSchemaOptions(options, part);
  if (!options.has('key-schema') && !options.has('value-schema')) return undefined;
  const lookups = { key: await lookupOf(context, options, 'key'), value: await lookupOf(context, options, 'value') };
  return (topic, part) => lookups[part](topic);
}
