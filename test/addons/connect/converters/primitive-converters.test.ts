import { describe, expect, it } from 'vitest';
import { CONVERTER_ENTRIES } from '../../../../src/addons/connect/converters/converter-entries.ts';
import { REQUIRED } from '../../../../src/addons/connect/data/schema-builders.ts';
import { createConverter } from '../support/data-plugins.ts';

it('loads every converter under its class name', async () => {
  for (const { className, load } of CONVERTER_ENTRIES) expect((await load()).className).toBe(className);
});

describe('the primitive converters', () => {
  it.each([
    ['String', 'string', 'é', 'c3a9'],
    ['ByteArray', 'bytes', Buffer.of(1), '01'],
    ['Boolean', 'boolean', true, '01'],
    ['Short', 'int16', -2, 'fffe'],
    ['Integer', 'int32', 1, '00000001'],
    ['Long', 'int64', -1n, 'ffffffffffffffff'],
    ['Float', 'float32', 1.5, '3fc00000'],
    ['Double', 'float64', 2, '4000000000000000'],
  ] as const)('%s writes and reads its type, and passes a null', async (name, type, value, hex) => {
    const converter = await createConverter(name);
    expect(await converter.encode('t', { schema: REQUIRED[type], value })).toEqual(Buffer.from(hex, 'hex'));
    expect(await converter.decode('t', Buffer.from(hex, 'hex'))).toEqual({ schema: { type, optional: true }, value });
    expect(await converter.encode('t', { schema: null, value: null })).toBeNull();
  });

  it('rejects another type, size or character set', async () => {
    const converter = await createConverter('Integer');
    expect(() => converter.encode('t', { schema: REQUIRED.int64, value: 1n })).toThrow(
      'needs a value of type int32, found int64',
    );
    expect(() => converter.decode('t', Buffer.of(1))).toThrow('needs a record of size 4, found 1');
    await expect(createConverter('String', { 'converter.encoding': 'UTF-16' })).rejects.toThrow('kts supports UTF-8');
  });
});

describe('SimpleHeaderConverter', () => {
  it.each([
    ['12', 'int8'],
    ['5000000000', 'int64'],
    ['1.5', 'float32'],
    ['true', 'boolean'],
    ['2024-02-29', 'int32'],
    ...['007', '12:30', '0.123456789', '1.0', '2024-13-45', '[1]', ''].map((text) => [text, 'string']),
    ['\xff', 'bytes'],
  ])('reads %j as %s', async (text, type) => {
    const converter = await createConverter('SimpleHeader');
    expect((await converter.decode('t', Buffer.from(text as string, 'latin1'))).schema?.type).toBe(type);
  });
});
