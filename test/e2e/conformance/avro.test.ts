/** Compares kts with Apache Avro for Java on generated schemas and records. */
import { beforeAll, describe, expect, it } from 'vitest';
import { Seeded } from '../../../src/base/seeded.ts';
import { type ParsedSchema, parseSchema } from '../../../src/schemas/schema.ts';
import { avroPair } from '../../schemas/support/avro-pairs.ts';
import { AVRO_JARS, comparable, oraclePath, oracleResults, seedsOf } from './support/oracle.ts';

interface Result {
  readonly isCompatible: boolean;
  readonly text: string;
  /** The record that kts has encoded, in Avro's JSON encoding, and encoded again with block sizes. */
  readonly json: string;
  readonly blocked: string;
  readonly randomPayload?: string;
  readonly randomJson?: string;
}

const parse = (schema: string) => parseSchema({ type: 'AVRO', schema });
const bytesOf = (base64: string) => Buffer.from(base64, 'base64');

describe.skipIf(AVRO_JARS === undefined)('Apache Avro', () => {
  const all: (Result & { label: string; reader: ParsedSchema; writer: ParsedSchema; payload: Buffer })[] = [];

  beforeAll(async () => {
    const cases = [];
    for (const seed of seedsOf(4_000)) {
      const [reader = '', writer = ''] = seed % 8 < 4 ? avroPair(seed) : avroPair(seed).reverse();
      const codec = (await parse(writer)).codec();
      // A top-level bytes value has no length in Kafka records, which Avro itself does not know.
      if (codec.name === 'bytes') continue;
      const payload = codec.fromJson(codec.sample(new Seeded(String(seed)), 1_715_938_200_000)).toString('base64');
      cases.push({ seed, reader, writer, payload, wantsRandom: !/"items":"a\.|logicalType/.test(writer) });
    }
    const command = ['java', '-Xmx400M', '-cp', `${AVRO_JARS}/*`, oraclePath('AvroOracle.java')];
    for (const [{ seed, reader, writer, payload }, result] of oracleResults<Result, (typeof cases)[number]>(
      command,
      cases,
    )) {
      const schemas = { reader: await parse(reader), writer: await parse(writer) };
      all.push({ ...result, ...schemas, label: `KTS_TEST_SEED=${seed}`, payload: bytesOf(payload) });
    }
  });

  it('gives the same compatibility verdicts', () => {
    for (const { label, reader, writer, isCompatible } of all) {
      expect(reader.incompatibilities(writer).length === 0, label).toBe(isCompatible);
    }
    expect(new Set(all.map(({ isCompatible }) => isCompatible)).size).toBe(2);
  });

  it('prints the same schema text', () => {
    for (const { label, writer, text } of all) expect(writer.text(), label).toBe(text);
  });

  it('reads what kts writes, and writes it back in blocks that kts reads', () => {
    for (const { label, writer, payload, json, blocked } of all) {
      for (const bytes of [payload, bytesOf(blocked)]) {
        expect(comparable(writer.codec().toJson(bytes, 'confluent')), label).toEqual(comparable(json));
      }
    }
  });

  it('writes random records that kts reads, in binary and in JSON', () => {
    const random = all.filter(({ randomJson }) => randomJson !== undefined);
    for (const { label, writer, randomPayload = '', randomJson = '' } of random) {
      const codec = writer.codec();
      expect(comparable(codec.toJson(bytesOf(randomPayload), 'confluent')), label).toEqual(comparable(randomJson));
      expect(codec.fromJson(randomJson, 'confluent').toString('base64'), label).toBe(randomPayload);
    }
    expect(random.length).toBeGreaterThan(all.length / 10);
  });
});
