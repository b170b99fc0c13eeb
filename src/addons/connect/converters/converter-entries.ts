/** The built-in converters by class name. */
import type { Plugin } from '../plugin/plugin.ts';
import type { PluginEntry } from '../plugin/plugin-entry.ts';

const KAFKA = 'org.apache.kafka.connect';
const primitives = () => import('./primitive-converters.ts');

const LOADERS: Readonly<Record<string, () => Promise<Plugin>>> = {
  [`${KAFKA}.json.JsonConverter`]: async () => (await import('./json/json-converter.ts')).jsonConverter,
  [`${KAFKA}.storage.StringConverter`]: async () => (await primitives()).stringConverter,
  [`${KAFKA}.storage.SimpleHeaderConverter`]: async () => (await import('./header-converter.ts')).simpleHeaderConverter,
  [`${KAFKA}.converters.ByteArrayConverter`]: async () => (await primitives()).byteArrayConverter,
  [`${KAFKA}.converters.BooleanConverter`]: async () => (await primitives()).booleanConverter,
  [`${KAFKA}.converters.ShortConverter`]: async () => (await primitives()).shortConverter,
  [`${KAFKA}.converters.IntegerConverter`]: async () => (await primitives()).integerConverter,
  [`${KAFKA}.converters.LongConverter`]: async () => (await primitives()).longConverter,
  [`${KAFKA}.converters.FloatConverter`]: async () => (await primitives()).floatConverter,
  [`${KAFKA}.converters.DoubleConverter`]: async () => (await primitives()).doubleConverter,
  'io.confluent.connect.avro.AvroConverter': async () => (await import('./registry/avro-converter.ts')).avroConverter,
  'io.confluent.connect.protobuf.ProtobufConverter': async () =>
    (await import('./registry/protobuf-converter.ts')).protobufConverter,
  'io.confluent.connect.json.JsonSchemaConverter': async () =>
    (await import('./registry/json-schema-converter.ts')).jsonSchemaConverter,
};

export const CONVERTER_ENTRIES: readonly PluginEntry[] = Object.entries(LOADERS).map(([className, load]) => ({
  className,
  type: 'converter',
  load,
}));
