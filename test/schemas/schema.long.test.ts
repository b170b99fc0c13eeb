/** Seeded properties that hold for generated schemas of every format. */
import { describe, expect, it } from 'vitest';
import { Seeded } from '../../src/base/seeded.ts';
import { parseSchema, type SchemaType } from '../../src/schemas/schema.ts';
import { avroPair } from './support/avro-pairs.ts';
import { checkCodec, checkMutatedSchemas, forGenerated } from './support/checks.ts';
import { jsonSchemaPair } from './support/json-schema-pairs.ts';
import { protobufPair } from './support/protobuf-pairs.ts';

const FORMATS: [SchemaType, (seed: number) => [string, string]][] = [
  ['AVRO', avroPair],
  ['PROTOBUF', protobufPair],
  ['JSON', jsonSchemaPair],
];

describe.each(FORMATS)('%s', (type, pairOf) => {
  const parse = (schema: string) => parseSchema({ type, schema });

  it('round-trips records, and rejects corrupt ones with a SchemaDataError', () =>
    forGenerated(pairOf, async (text) => checkCodec((await parse(text)).codec(), 2, 8)));

  it('keeps the meaning of a schema in each form that a registry returns', () =>
    forGenerated(pairOf, async (text) => {
      const schema = await parse(text);
      const payload = schema.codec().fromJson(schema.codec().sample(new Seeded(text), 0));
      expect((await parse(schema.text())).text()).toBe(schema.text());
      for (const form of [schema.text(), schema.normalizedText(), schema.serialized()]) {
        const copy = await parse(form);
        expect(copy.normalizedText()).toBe(schema.normalizedText());
        expect(copy.codec().toJson(payload)).toBe(schema.codec().toJson(payload));
        expect([...copy.incompatibilities(schema), ...schema.incompatibilities(copy)]).toEqual([]);
      }
    }));

  it('rejects corrupt schemas with an InvalidSchemaError', () =>
    forGenerated(pairOf, (text) => checkMutatedSchemas(type, Buffer.from(text), 'utf8', 6)));
});
