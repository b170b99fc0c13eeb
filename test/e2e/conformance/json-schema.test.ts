/** Compares kts's validation with that of the jsonschema package, which Confluent's Python serializer uses. */
import { describe, expect, it } from 'vitest';
import { Seeded } from '../../../src/base/seeded.ts';
import { SchemaDataError } from '../../../src/schemas/errors.ts';
import { type Codec, parseSchema } from '../../../src/schemas/schema.ts';
import { jsonSchemaPair } from '../../schemas/support/json-schema-pairs.ts';
import { oraclePath, oracleResults, SCHEMA_PYTHON, seedsOf } from './support/oracle.ts';

const codecOf = async (schema: string) => (await parseSchema({ type: 'JSON', schema })).codec();

function accepts(codec: Codec, record: string): boolean {
  try {
    codec.fromJson(record);
    return true;
  } catch (error) {
    if (!(error instanceof SchemaDataError)) throw error;
    return false;
  }
}

describe.skipIf(SCHEMA_PYTHON === undefined)('jsonschema', () => {
  it('accepts the same records of a schema and of a similar one', async () => {
    const cases = [];
    for (const seed of seedsOf(2_000)) {
      const pair = jsonSchemaPair(seed);
      const record = (await codecOf(pair[0])).sample(new Seeded(String(seed)), 0);
      for (const schema of pair) cases.push({ seed, schema, record, isValid: accepts(await codecOf(schema), record) });
    }
    const command = [SCHEMA_PYTHON as string, oraclePath('json-schema-oracle.py')];
    for (const [{ seed, isValid }, verdict] of oracleResults(command, cases))
      expect(isValid, `KTS_TEST_SEED=${seed}`).toBe(verdict);
    expect(new Set(cases.map(({ isValid }) => isValid)).size).toBe(2);
  });
});
