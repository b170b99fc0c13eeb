/** The expected verdicts are those of Confluent's registry 8.3. */
import { expect, it } from 'vitest';
import { parseSchema } from '../../../src/schemas/schema.ts';

const parse = (body: string) => parseSchema({ type: 'PROTOBUF', schema: `message M { ${body} }` });
const [A, B, C] = ['int32 a = 1;', 'int32 b = 2;', 'int32 c = 3;'];

it.each([
  ['one field moves into a new oneof', `optional ${A}`, `oneof x { ${A} ${B} }`, []],
  ['a field changes its type as it moves into a oneof', `optional ${A}`, 'oneof x { string a = 1; }', []],
  ['a required field moves into a oneof', `required ${A}`, `oneof x { ${A} }`, []],
  ['two oneofs merge into a new one', `oneof x { ${A} } oneof y { ${B} }`, `oneof z { ${A} ${B} }`, []],
  ['a oneof is dissolved and loses a field', `oneof x { ${A} ${B} }`, `optional ${A}`, []],
  ['a group is removed', 'required group G = 1 { optional int32 n = 1; }', '', []],
  [
    'two fields move into a oneof',
    `optional ${A} optional ${B}`,
    `oneof x { ${A} ${B} }`,
    ['MULTIPLE_FIELDS_MOVED_TO_ONEOF'],
  ],
  [
    'a field joins a oneof',
    `optional ${A} oneof x { ${B} }`,
    `oneof x { ${A} ${B} }`,
    ['FIELD_MOVED_TO_EXISTING_ONEOF'],
  ],
  [
    'a field leaves a oneof that stays',
    `oneof x { ${A} ${B} }`,
    `optional ${A} oneof x { ${B} ${C} }`,
    ['ONEOF_FIELD_REMOVED'],
  ],
  ['a member of a oneof becomes required', `oneof x { ${A} }`, `required ${A}`, ['REQUIRED_FIELD_ADDED']],
  [
    'a member of a oneof changes its type',
    `oneof x { ${A} }`,
    'oneof x { string a = 1; }',
    ['FIELD_SCALAR_KIND_CHANGED'],
  ],
  ['a number becomes repeated', `optional ${A}`, `repeated ${A}`, ['FIELD_NUMERIC_LABEL_CHANGED']],
  ['a nested message is removed', 'message N {}', '', ['MESSAGE_REMOVED']],
])('%s', async (_, before, after, rules) => {
  expect((await parse(after)).incompatibilities(await parse(before)).map(({ rule }) => rule)).toEqual(rules);
});
