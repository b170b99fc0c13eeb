/** Checks the schemas and records of the Avro, Protobuf and JSON Schema converters with Python's libraries. */
import { describe, expect, it } from 'vitest';
import type { Properties } from '../../../src/addons/connect/plugin/plugin.ts';
import { changeEvent, comparable } from '../../addons/connect/support/change-events.ts';
import { createConverter } from '../../addons/connect/support/data-plugins.ts';
import { startMemoryRegistry } from '../../support/memory-registry.ts';
import { oraclePath, oracleResults, SCHEMA_PYTHON } from './support/oracle.ts';

interface Result {
  /** The payload that Python has decoded and encoded again. */
  readonly payload: string;
  /** Python's text for a Decimal, a Date, a Time and a Timestamp. */
  readonly logical: readonly string[];
}

const LOGICAL = ['-12345678901234567890.12', '1969-12-31', '23:59:59.999000', '1969-12-31T23:59:59.999000+00:00'];
const CASES: readonly { name: string; prefixBytes: number; options: Properties }[] = [
  { name: 'Avro', prefixBytes: 5, options: {} },
  { name: 'JsonSchema', prefixBytes: 5, options: {} },
  { name: 'Protobuf', prefixBytes: 6, options: { 'optional.for.nullables': 'true' } },
  { name: 'Protobuf', prefixBytes: 6, options: { 'wrapper.for.nullables': 'true' } },
];

describe.skipIf(SCHEMA_PYTHON === undefined)("Python's decoders", () => {
  it("read a change event of each converter, which reads Python's encoding of it", async () => {
    const { url, client } = await startMemoryRegistry();
    // fastavro rejects a decimal with a negative scale, which Confluent's converter declares as kts does.
    const event = changeEvent({ time: 'connect', hstore: 'map' }, 'hundreds');
    const cases = [];
    for (const [index, { name, prefixBytes, options }] of CASES.entries()) {
      const config = { 'schema.registry.url': url, 'ignore.default.for.nullables': 'true', ...options };
      const converter = await createConverter(name, config);
      const record = Buffer.from((await converter.encode(`t${index}`, event)) as Uint8Array);
      const { schema } = await client.version(`t${index}-value`);
      const read = (payload: string) =>
        converter.decode(`t${index}`, Buffer.concat([record.subarray(0, prefixBytes), Buffer.from(payload, 'base64')]));
      cases.push({ name, schema, payload: record.toString('base64', prefixBytes), read });
    }
    const command = [SCHEMA_PYTHON as string, oraclePath('converter-oracle.py')];
    for (const [{ name, read }, result] of oracleResults<Result, (typeof cases)[number]>(command, cases)) {
      const isLossy = name === 'Protobuf';
      expect(comparable((await read(result.payload)).value, isLossy), name).toEqual(comparable(event.value, isLossy));
      if (name !== 'JsonSchema') expect(result.logical, name).toEqual(LOGICAL);
    }
  });
});
