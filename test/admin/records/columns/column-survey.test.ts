import { describe, expect, it } from 'vitest';
import { ColumnSurvey } from '../../../../src/admin/records/columns/column-survey.ts';
import { MAX_COLUMN_DEPTH, MAX_COLUMNS, MAX_OBJECT_KEYS } from '../../../../src/admin/records/columns/field-tree.ts';
import { parseSchema, type SchemaSource } from '../../../../src/schemas/schema.ts';

function surveyOf(...values: string[]): ColumnSurvey {
  const survey = new ColumnSurvey();
  for (const value of values) survey.add(value);
  return survey;
}

const typesOf = (survey: ColumnSurvey) => survey.columns.map(({ name, type }) => `${name} ${type}`);

async function surveyWith(source: SchemaSource, json: string): Promise<ColumnSurvey> {
  const codec = (await parseSchema(source)).codec();
  const value = Buffer.from(codec.toJson(codec.fromJson(json)));
  const decoding = { key: undefined, value: { outline: codec.outline } };
  const survey = new ColumnSurvey();
  survey.addRecord({ offset: 0, timestamp: 0, isLogAppendTime: false, headers: [], key: null, value, decoding }, 't');
  return survey;
}

describe('ColumnSurvey', () => {
  it.each([
    ['boolean', ['true', 'null', 'false']],
    ['integer', ['1', '-9223372036854775808']],
    ['decimal', ['1', '9223372036854775808']],
    ['decimal', ['1', '19.99']],
    ['double', ['19.99', '0.30000000000000004']],
    ['double', ['1', '1e-7']],
    ['decimal', ['1e-7', '9007199254740993']],
    ['date', ['"2024-02-29"']],
    ['text', ['"2023-02-29"']],
    ['timestamp', ['"2024-02-29"', '"2024-03-01 10:00"', '"2024-03-01T10:00:00.5+05:30"']],
    ['text', ['"2024-03-01T10:00:00Z"', '"soon"']],
    ['text', ['null']],
    ['array', ['[]', '[{"\\u00fc":1}]']],
    ['json', ['1', '"1"']],
    ['json', ['{}']],
  ])('chooses %s for %j', (type, values) => {
    expect(typesOf(surveyOf(...values.map((value) => `{"a":${value}}`)))).toEqual([`a ${type}`]);
  });

  it('flattens objects, finds late fields, and renames those that built-in columns hide', () => {
    const survey = surveyOf('{"c":null,"Date":1}', '\ufeff { "c" : {"\\u00fc":"x\\ny"}, "c.ü": 12.50 }');
    expect(survey.columns).toEqual([
      { name: 'c.ü', path: ['c', 'ü'], type: 'text', example: 'x\ny' },
      { name: 'value.Date', path: ['Date'], type: 'integer', example: '1' },
      { name: 'c.ü:2', path: ['c.ü'], type: 'decimal', precision: 4, scale: 2, example: '12.50' },
    ]);
  });

  it('takes no field from values that are not JSON objects', () => {
    expect(surveyOf('', 'text', '[{"a":1}]', '{"a":1', '{"a":1,}', '{"a":1}x', '{"a":[1,]}').columns).toEqual([]);
  });

  it('limits the depth, the keys of a nested object and the number of columns', () => {
    const deep = surveyOf(`${'{"a":'.repeat(200)}1${'}'.repeat(200)}`);
    expect(deep.columns.map(({ path, type }) => [path.length, type])).toEqual([[MAX_COLUMN_DEPTH, 'json']]);
    const many = (count: number, json: (key: number) => string) => Array.from({ length: count }, (_, i) => json(i));
    expect(typesOf(surveyOf(...many(MAX_OBJECT_KEYS + 1, (key) => `{"m":{"${key}":1}}`)))).toEqual(['m json']);
    const wide = surveyOf(...many(MAX_COLUMNS + 1, (key) => `{"${key}":1}`));
    expect([wide.columns.length, wide.hasTooManyFields]).toEqual([MAX_COLUMNS, true]);
  });

  it('takes the types of an Avro schema, also for fields that are always null', async () => {
    const types = {
      price: { type: 'bytes', logicalType: 'decimal', precision: 9, scale: 2 },
      at: { type: 'long', logicalType: 'timestamp-micros' },
      ratio: 'double',
      tags: { type: 'map', values: 'int' },
      buyer: { type: 'record', name: 'Buyer', fields: [{ name: 'id', type: 'long' }] },
      next: 'Order',
    };
    const fields = Object.entries(types).map(([name, type]) => ({ name, type: ['null', type], default: null }));
    const schema = JSON.stringify({ type: 'record', name: 'Order', fields });
    const survey = await surveyWith({ type: 'AVRO', schema }, '{"ratio":"NaN","tags":{"a":1}}');
    expect(typesOf(survey).join()).toBe('price decimal,at timestamp,ratio double,tags json,buyer.id integer,next json');
  });

  it('takes the types of a Protobuf schema', async () => {
    const schema = `syntax = "proto3"; import "google/protobuf/timestamp.proto";
      message M { double ratio = 1; google.protobuf.Timestamp at = 2; optional int64 id = 3; repeated int32 n = 4; }`;
    const survey = await surveyWith({ type: 'PROTOBUF', schema }, '{"ratio":1}');
    expect(typesOf(survey)).toEqual(['ratio double', 'at timestamp', 'id integer', 'n array']);
  });
});
