import { describe, expect, it } from 'vitest';
import type { Schema } from '../../../../../src/addons/connect/data/schema.ts';
import { checkValue } from '../../../../../src/addons/connect/data/validation.ts';
import { startMemoryRegistry } from '../../../../support/memory-registry.ts';
import { changeEvent, comparable, TYPE_MODES } from '../../support/change-events.ts';
import { createConverter } from '../../support/data-plugins.ts';

describe("Debezium's change events", () => {
  it.each([
    ['Avro', {}],
    ['JsonSchema', {}],
    ['JsonSchema', { 'decimal.format': 'NUMERIC' }],
    ['Protobuf', { 'optional.for.nullables': 'true' }],
    ['Protobuf', { 'wrapper.for.nullables': 'true' }],
  ])('keep every value and every null through %s with %j', async (name, options) => {
    const { url } = await startMemoryRegistry();
    const config = { 'schema.registry.url': url, 'ignore.default.for.nullables': 'true', ...options };
    const converter = await createConverter(name, config);
    const isLossy = name === 'Protobuf';
    for (const [index, modes] of TYPE_MODES.entries()) {
      const event = changeEvent(modes);
      const read = await converter.decode(`t${index}`, await converter.encode(`t${index}`, event));
      expect(comparable(read.value, isLossy)).toEqual(comparable(event.value, isLossy));
      checkValue(read.schema as Schema, read.value);
      if (!isLossy) expect(read.schema).toEqual(event.schema);
    }
  });
});
