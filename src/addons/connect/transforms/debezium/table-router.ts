/** Debezium's ByLogicalTableRouter, which sends the events of several tables, such as shards or partitions, to one topic. */

import { BoundedMap, getOrCreate } from '../../../../base/maps.ts';
import { NAME_ADJUSTMENTS, nameAdjuster } from '../../data/avro-names.ts';
import type { StructSchema } from '../../data/schema.ts';
import { perSchema, REQUIRED, schemaBasics, structSchema } from '../../data/schema-builders.ts';
import { Struct } from '../../data/value.ts';
import { getBoolean, getString } from '../../plugin/config.ts';
import { choiceKey, flagKey, ignored, optionalKey, requiredKey } from '../../plugin/config-keys.ts';
import { KeyError } from '../../plugin/key-error.ts';
import type { Properties, Transform, TransformPlugin } from '../../plugin/plugin.ts';
import { requireStruct } from '../operands.ts';
import { topicMatcher, topicRewriter } from '../topic-regex.ts';
import { envelopeOf } from './envelope.ts';

const MAX_CACHED_TOPICS = 1_000;

type Derivation = (schema: StructSchema, topic: string) => StructSchema;

function cached(derive: Derivation): Derivation {
  const cacheOf = perSchema((_: StructSchema) => new BoundedMap<string, StructSchema>(MAX_CACHED_TOPICS));
  return (schema, topic) => getOrCreate(cacheOf(schema), topic, () => derive(schema, topic));
}

function tableIdentifier(config: Properties): (topic: string) => string {
  const regex = 'key.field.regex';
  const replacement = 'key.field.replacement';
  if (!config[regex]) return (topic) => topic;
  if (!config[replacement]) throw new KeyError(replacement, `${regex} needs ${replacement}`);
  return topicRewriter(config, regex, replacement);
}

function create(config: Properties): Transform {
  const matches = topicMatcher(config, 'topic.regex');
  const rewrite = topicRewriter(config, 'topic.regex', 'topic.replacement');
  const identify = tableIdentifier(config);
  const adjust = nameAdjuster(getString(config, 'schema.name.adjustment.mode'), '.');
  const identifier = { name: getString(config, 'key.field.name'), schema: REQUIRED.string };
  const added = getBoolean(config, 'key.enforce.uniqueness') ? [identifier] : [];
  const renamed = (schema: StructSchema, name: string, fields = schema.fields): StructSchema =>
    structSchema(fields, { ...schemaBasics(schema), optional: schema.optional, name: adjust(name) });
  const keySchemaOf = cached((schema, topic) => renamed(schema, `${topic}.Key`, [...schema.fields, ...added]));
  const rowSchemaOf = cached((schema, topic) => renamed(schema, `${topic}.Value`));
  const envelopeSchemaOf = cached((envelope, topic) => {
    const fields = envelope.fields.map(({ name, schema }) => {
      const isRow = (name === 'before' || name === 'after') && schema.type === 'struct';
      return { name, schema: isRow ? rowSchemaOf(schema, topic) : schema };
    });
    return renamed(envelope, `${topic}.Envelope`, fields);
  });

  function routedEnvelope(envelope: Struct, topic: string): Struct {
    const schema = envelopeSchemaOf(envelope.schema, topic);
    const values = envelope.values.map((value, index) =>
      value instanceof Struct ? new Struct(schema.fields[index]?.schema as StructSchema, value.values) : value,
    );
    return new Struct(schema, values);
  }

  return (record) => {
    const topic = matches(record.topic) ? rewrite(record.topic) : '';
    if (topic === '') return record;
    const given = record.key === null ? null : requireStruct(record.key, 'ByLogicalTableRouter');
    const identifiers = added.map(() => identify(record.topic));
    const key = given && new Struct(keySchemaOf(given.schema, topic), [...given.values, ...identifiers]);
    const envelope = envelopeOf(record);
    const value = envelope && routedEnvelope(envelope, topic);
    return {
      ...record,
      topic,
      key,
      keySchema: key?.schema ?? null,
      ...(value && { value, valueSchema: value.schema }),
    };
  };
}

function router(name: string, keyField: string): TransformPlugin {
  return {
    type: 'transformation',
    className: `io.debezium.transforms.${name}`,
    config: [
      requiredKey('topic.regex', 'A Java regex that must match the whole topic name.'),
      requiredKey('topic.replacement', 'The new name, in which $1 is the first group.'),
      flagKey('key.enforce.uniqueness', true, 'Whether the key gets a field that identifies the original table.'),
      optionalKey('key.field.name', 'The name of that field.', keyField),
      optionalKey('key.field.regex', 'A Java regex for the original topic name.'),
      optionalKey('key.field.replacement', "The field's value if that regex matches. By default, the original topic."),
      choiceKey('schema.name.adjustment.mode', NAME_ADJUSTMENTS, 'Makes schema names valid for Avro.'),
      ignored(optionalKey('logical.table.cache.size', 'Accepted and ignored.')),
      ignored(optionalKey('logical.destination.cache.size', 'Accepted and ignored.')),
    ],
    create,
  };
}

export const plugins: readonly TransformPlugin[] = [
  router('ByLogicalTableRouter', '__dbz__physicalTableIdentifier'),
  router('ToLogicalTopicRouter', '__dbz__sourceIdentifier'),
];
