/** Seeded tables and changes that cover PostgreSQL's column types, keys and replica identities. */
import { quoteLiteral } from '../../../../src/addons/connect/connectors/database/sql-text.ts';
import type { Seeded } from '../../../../src/base/seeded.ts';

type Generator = (random: Seeded) => string;

const oneOf =
  (...values: readonly (string | Generator)[]): Generator =>
  (random) => {
    const value = random.pick(values);
    return typeof value === 'string' ? value : value(random);
  };
const digits = (random: Seeded, count: number): string => Array.from({ length: count }, () => random.int(10)).join('');
const decimal =
  (whole: number, fraction: number): Generator =>
  (random) =>
    `${random.pick(['', '-'])}${digits(random, 1 + random.int(whole))}${fraction ? `.${digits(random, fraction)}` : ''}`;
const arrayOf =
  (item: Generator): Generator =>
  (random) => {
    const quoted = (): string => (random.chance(0.15) ? 'NULL' : `"${item(random).replace(/["\\]/g, '\\$&')}"`);
    return `{${Array.from({ length: random.int(4) }, quoted).join(',')}}`;
  };

const text = oneOf('', 'NULL', ' a ', '\uFEFFa', 'it\'s "{a,b}" \\N \\ 茶😀', 'a\tb\nc\r\u0001', (random) =>
  digits(random, 5),
);
const date: Generator = (random) => `${1700 + random.int(500)}-${1 + random.int(12)}-${1 + random.int(28)}`;
const time: Generator = (random) =>
  `${random.int(23)}:${random.int(60)}:${random.int(60)}${random.pick(['', '.5', `.${digits(random, 6)}`])}`;
const zone = oneOf('+00', '-08', '+05:30', '+14');
const timestamp: Generator = (random) => `${date(random)} ${time(random)}`;
const zoned: Generator = (random) => timestamp(random) + zone(random);
const bytes: Generator = (random) => `\\x${Buffer.from(random.bytes(random.int(8))).toString('hex')}`;
const uuid: Generator = (random) => Buffer.from(random.bytes(16)).toString('hex');
const bits =
  (count: number): Generator =>
  (random) =>
    Array.from({ length: count }, () => random.int(2)).join('');
const float = oneOf('0', '0.1', '1e-30', '-1.5e30', 'NaN', 'Infinity', '-Infinity', decimal(3, 2));
const json = oneOf('{}', '{"b": [1, 2.50], "a": null}', '"茶\\n"', '12345678901234567890');
const mood = oneOf('sad', 'so so', 'happy');

/** Each type with its values, and with constants for its DEFAULT clause. */
const TYPES: readonly (readonly [string, Generator, ...string[]])[] = [
  ['boolean', oneOf('t', 'f'), 'true'],
  ['smallint', oneOf('-32768', decimal(4, 0)), '-3'],
  ['integer', oneOf('2147483647', decimal(9, 0)), '7', '1 + 1', 'abs(-1)'],
  ['bigint', oneOf('-9223372036854775808', decimal(18, 0)), '9223372036854775807'],
  ['oid', oneOf('0', '4294967295')],
  ['real', float, '1.5'],
  ['double precision', float, '-2.25'],
  ['numeric(10,2)', decimal(8, 2), '1.5', '0'],
  ['numeric(38)', decimal(38, 0), '3'],
  ['numeric', oneOf('0', '0.00', '100', '1.500', decimal(30, 20)), '1.50'],
  ['money', decimal(10, 2), '1'],
  ['text', text, "'it''s'", 'md5(random()::text)'],
  ['varchar(40)', text, "'x'", 'NULL'],
  ['char(5)', oneOf('', 'ab', 'abcde'), "'ab'"],
  ['"char"', oneOf('a', 'Z')],

  ['citext', text],
  ['ltree', oneOf('a', 'a.b.c')],
  ['tsvector', oneOf('a b', 'cat:3 fat:2,4')],
  ['bytea', bytes, "'\\x01'"],
  ['uuid', uuid, 'gen_random_uuid()', "'76019d1a-ad2e-4b22-96e9-1a6d6543c818'"],
  ['json', json, "'[]'"],
  ['jsonb', json, `'{"a": 1}'`, 'jsonb_build_array()'],
  ['xml', oneOf('<a/>', '<a b="c">d</a>')],
  ['date', date, 'CURRENT_DATE', "'2020-02-29'"],
  ['time', time, "'01:02:03'"],
  ['time(3)', time, 'LOCALTIME'],
  ['timetz', (random) => time(random) + zone(random)],
  ['timestamp', timestamp, 'now()', "'2020-01-02 03:04:05.6'"],
  ['timestamp(0)', timestamp],
  ['timestamp(3)', timestamp, 'CURRENT_TIMESTAMP'],
  ['timestamptz', oneOf(zoned, zoned, 'infinity', '-infinity'), 'now()', "'2020-01-02 03:04:05+02'"],
  ['timestamptz(0)', zoned],
  ['timestamptz(2)', zoned],
  // Debezium computes with doubles, so only these fractions are exact there.
  ['interval', oneOf('0', '1 year 2 mons 3 days 04:05:06.5', '-1 mons +2 days -100:00:00.25', '-00:00:07'), "'1 day'"],
  ['bit', bits(1), "B'1'"],
  ['bit(12)', oneOf(bits(12), '000000000001'), "B'100000000001'"],
  ['varbit(20)', oneOf(bits(3), bits(17))],
  ['varbit', oneOf(bits(2), bits(70))],
  ['inet', oneOf('10.1.2.3', '10.1.0.0/16', '::1')],
  ['cidr', oneOf('10.1.0.0/16')],
  ['macaddr', oneOf('08:00:2b:01:02:03')],
  ['macaddr8', oneOf('08:00:2b:01:02:03:04:05')],
  ['int4range', oneOf('empty', '[1,5]', '(,3)')],
  ['int8range', oneOf('[1,9223372036854775807)')],
  ['numrange', oneOf('(1.50,2]')],
  ['daterange', (random) => `[${date(random)},)`],
  ['tsrange', (random) => `[${timestamp(random)},)`],
  ['tstzrange', (random) => `[${zoned(random)},)`],
  ['hstore', oneOf('', 'a=>1', 'zz=>NULL, b=>"x\\"y\\\\", "c d"=>"", key=>茶')],
  ['point', oneOf('(0,0)', '(1.5,-2e10)')],
  ['mood', mood, "'so so'"],
  ['price', decimal(4, 3), '2'],
  ['label', text, "'d'"],
  ['pair', oneOf('(1,a)', '(,"b c")')],
  ['int4multirange', oneOf('{[1,3),[5,7)}')],
  ['boolean[]', arrayOf(oneOf('t', 'f'))],
  ['smallint[]', arrayOf(decimal(4, 0))],
  ['integer[]', arrayOf(decimal(9, 0)), "'{}'"],
  ['bigint[]', arrayOf(decimal(18, 0))],
  ['real[]', arrayOf(float)],
  ['double precision[]', arrayOf(float)],
  ['numeric(10,2)[]', arrayOf(decimal(8, 2))],
  ['numeric[]', arrayOf(decimal(8, 3))],
  ['text[]', arrayOf(text)],
  ['varchar(40)[]', arrayOf(text)],
  ['uuid[]', arrayOf(uuid)],
  ['jsonb[]', arrayOf(json)],
  ['bytea[]', arrayOf(bytes)],
  ['inet[]', arrayOf(oneOf('10.1.2.3'))],
  ['date[]', arrayOf(date)],
  ['timestamp[]', arrayOf(timestamp)],
  ['timestamp(3)[]', arrayOf(timestamp)],
  ['timestamptz[]', arrayOf(zoned)],
  ['mood[]', (random) => `{"${mood(random)}"}`],
  ['interval[]', oneOf('{1 day}')],
];
const KEY_TYPES: readonly (readonly [string, (id: number) => string])[] = [
  ['bigint', (id) => `${id}`],
  ['text', (id) => `'k"茶${id}'`],
  ['uuid', (id) => `md5('${id}')::uuid`],
  ['numeric(12,2)', (id) => `${id}.5`],
  ['timestamptz', (id) => `to_timestamp(${id}.25)`],
];

export const TYPE_DEFINITIONS = `
  CREATE EXTENSION hstore; CREATE EXTENSION citext; CREATE EXTENSION ltree;
  CREATE TYPE mood AS ENUM ('sad', 'so so', 'happy');
  CREATE TYPE pair AS (a int, b text);
  CREATE DOMAIN price AS numeric(7,3);
  CREATE DOMAIN label AS text;`;

export class GeneratedTable {
  readonly name: string;
  readonly definition: string;
  readonly #random: Seeded;
  readonly #columns: { readonly name: string; readonly value: () => string }[] = [];
  readonly #key: (id: number) => string;
  readonly #ids: number[] = [];
  #nextId = 1;

  /** The table has every type, and all its columns are of one kind. */
  constructor(random: Seeded, kind: 'optional' | 'required' | 'defaults', identity: 'DEFAULT' | 'FULL') {
    const [keyType, key] = random.pick(KEY_TYPES);
    this.name = `${kind}_${identity.toLowerCase()}`;
    this.#random = random;
    this.#key = key;
    const definitions = TYPES.flatMap(([type, generate, ...defaults]) =>
      (kind === 'defaults' ? defaults : [null]).map((expression, i) => {
        const name = `c_${type.replace('[]', '_array').replace(/\W+/g, '_')}${i}`;
        const isRequired = kind === 'required' || (kind === 'defaults' && random.chance(0.5));
        const value = (): string => (!isRequired && random.chance(0.2) ? 'NULL' : quoteLiteral(generate(random)));
        this.#columns.push({ name, value });
        return `${name} ${type}${isRequired ? ' NOT NULL' : ''}${expression ? ` DEFAULT ${expression}` : ''}`;
      }),
    );
    this.definition = `CREATE TABLE ${this.name} (id ${keyType} PRIMARY KEY, ${definitions.join(', ')});
      ALTER TABLE ${this.name} REPLICA IDENTITY ${identity};`;
  }

  insert(): string {
    this.#ids.push(this.#nextId);
    const values = this.#columns.map(({ value }) => value());
    return `INSERT INTO ${this.name} VALUES (${this.#key(this.#nextId++)}, ${values.join(', ')});`;
  }

  /** Returns an insert, an update, a key change or a delete. */
  change(): string {
    const random = this.#random;
    const kind = this.#ids.length === 0 ? 0 : random.int(5);
    if (kind < 2) return this.insert();
    const index = random.int(this.#ids.length);
    const where = `WHERE id = ${this.#key(this.#ids[index] ?? 0)};`;
    if (kind === 2) {
      const { name, value } = random.pick(this.#columns);
      return `UPDATE ${this.name} SET ${name} = ${value()} ${where}`;
    }
    this.#ids.splice(index, 1);
    if (kind === 3) return `DELETE FROM ${this.name} ${where}`;
    this.#ids.push(this.#nextId);
    return `UPDATE ${this.name} SET id = ${this.#key(this.#nextId++)} ${where}`;
  }
}
