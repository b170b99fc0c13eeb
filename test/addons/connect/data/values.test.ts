import { describe, expect, it } from 'vitest';
import {
  decimalFromBytes,
  decimalPlainText,
  decimalText,
  decimalToBytes,
  parseDecimal,
} from '../../../../src/addons/connect/data/decimal.ts';
import { fieldValue, structOf } from '../../../../src/addons/connect/data/fields.ts';
import { dateAt, toPrimitive } from '../../../../src/addons/connect/data/logical-types.ts';
import { decimalSchema, OPTIONAL, REQUIRED } from '../../../../src/addons/connect/data/schema-builders.ts';
import { checkValue, schemasEqual } from '../../../../src/addons/connect/data/validation.ts';
import { literalText, valueText } from '../../../../src/addons/connect/data/value-text.ts';
import { calendarDate, epochDay } from '../../../../src/base/java/calendar.ts';
import { dateFormatter } from '../../../../src/base/java/date-format.ts';
import { dateParser } from '../../../../src/base/java/date-parser.ts';
import { javaFloatText } from '../../../../src/base/java/double.ts';
import { structWith } from '../support/data-plugins.ts';

describe('decimals', () => {
  it.each([
    ['12.34', '12.34', '12.34', '04d2'],
    ['-1.28', '-1.28', '-1.28', '80'],
    ['128', '128', '128', '0080'],
    ['0.00000012', '1.2E-7', '0.00000012', '0c'],
    ['15e2', '1.5E+3', '1500', '0f'],
  ])('converts %s', (text, java, plain, hex) => {
    const decimal = parseDecimal(text);
    expect([decimalText(decimal), decimalPlainText(decimal), decimalToBytes(decimal).toString('hex')]).toEqual([
      java,
      plain,
      hex,
    ]);
    expect(decimalFromBytes(Buffer.from(hex, 'hex'), decimal.scale)).toEqual(decimal);
  });

  it('rejects other text, a huge exponent, and a scale that differs from the schema', () => {
    expect(() => parseDecimal('.')).toThrow("'.' is not a number");
    expect(() => parseDecimal('1e999999999')).toThrow('more than 150000 digits');
    expect(() => toPrimitive(decimalSchema(2), parseDecimal('1.5'))).toThrow('has scale 1, but its schema has scale 2');
  });
});

describe('dates', () => {
  it('changes from the Julian to the Gregorian calendar where Java does', () => {
    expect([-141_428, -141_427].map(calendarDate)).toEqual([4, 15].map((day) => ({ year: 1582, month: 10, day })));
    for (let days = -800_000; days < 0; days += 997) expect(epochDay(calendarDate(days))).toBe(days);
  });

  it('formats and parses a pattern', () => {
    const pattern = "EEE, d MMM yyyy 'at' h:mm a XXX";
    expect(dateFormatter(pattern)(Date.UTC(2024, 1, 29, 13, 5))).toBe('Thu, 29 Feb 2024 at 1:05 PM Z');
    expect(dateParser(pattern)('Thu, 29 Feb 2024 at 1:05 PM +01:00')).toBe(Date.UTC(2024, 1, 29, 12, 5));
  });

  it('rejects patterns that it cannot apply exactly, and times that a Date cannot hold', () => {
    expect(() => dateFormatter('yyyy-MM-ddTHH')).toThrow('unknown field T; put literal text in single quotes');
    expect(() => dateParser('dd/MM/yy')).toThrow('cannot parse dates with yy');
    expect(() => dateParser('HH z')('10 CST')).toThrow('does not match the date pattern');
    expect(() => dateAt(2n ** 62n)).toThrow('more than 100 million days');
  });
});

describe('structs', () => {
  const schema = structWith({ a: REQUIRED.int32, b: { ...OPTIONAL.string, defaultValue: 'x' }, c: OPTIONAL.float32 });

  it('prints a struct as Java does', () => {
    const struct = structOf(schema, { a: 1, c: Math.fround(0.1) });
    expect([valueText(schema, struct), literalText(schema, struct)]).toEqual([
      'Struct{a=1,c=0.1}',
      '{"a":1,"b":"x","c":0.1}',
    ]);
    expect(javaFloatText(223566.625)).toBe('223566.62');
  });

  it('applies a default only on request', () => {
    const struct = structOf(schema, { a: 1 });
    expect([fieldValue(struct, 'b'), fieldValue(struct, 'b', true)]).toEqual([null, 'x']);
    expect(() => fieldValue(struct, 'd')).toThrow("no field 'd'");
  });

  it('names the field of a value that does not fit, without its content', () => {
    const outer = structWith({ inner: schema });
    const value = structOf(outer, { inner: structOf(schema, { a: 'secret' }) });
    expect(() => checkValue(outer, value)).toThrow(
      /^field 'inner.a': expected a value of type int32, found a string that does not fit$/,
    );
  });

  it('compares schemas by content', () => {
    expect(schemasEqual(schema, structuredClone(schema))).toBe(true);
    expect(schemasEqual(decimalSchema(1), decimalSchema(2))).toBe(false);
  });
});
