import { describe, expect, it } from 'vitest';
import { Seeded } from '../../../src/base/seeded.ts';
import { parse } from '../../../src/schemas/protobuf/protobuf-schema.ts';
import { migratedToEdition, protobufPair } from '../support/protobuf-pairs.ts';

const parsed = (text: string, imports: Record<string, string> = {}) =>
  parse(text, new Map(Object.entries(imports)), false);
const message = (body: string) => parsed(`edition = "2023"; message M { ${body} }`);
const CLOSED = 'enum E { option features.enum_type = CLOSED; A = 1; }';

describe('Protobuf editions', () => {
  it('keeps the records and the compatibility of a migrated file', () => {
    for (let seed = 0; seed < 60; seed++) {
      const [text] = protobufPair(seed);
      const migrated = migratedToEdition(text, seed);
      const [before, after] = [parsed(text), parsed(parsed(migrated).serialized())];
      const json = before.codec().sample(new Seeded(`${seed}`), 0);
      const payload = before.codec().fromJson(json);
      expect(after.codec().fromJson(json).toString('hex'), migrated).toBe(payload.toString('hex'));
      expect(after.codec().toJson(payload), migrated).toBe(before.codec().toJson(payload));
      expect([...after.incompatibilities(before), ...before.incompatibilities(after)], migrated).toEqual([]);
    }
  });

  it('keeps visibility, option imports, reserved names and language features in the text and in the descriptor', () => {
    const text = `edition = "2024";

import "google/protobuf/empty.proto";
import option "google/protobuf/java_features.proto";

option features.(pb.java) = {
  large_enum: true
};

local message M {
  reserved old;

  export enum E {
    reserved OLD;
    A = 0;
    B = -1;
  }
}
`;
    const schema = parsed(text);
    expect([schema.text(), schema.normalizedText(), parsed(schema.serialized()).text()]).toEqual([text, text, text]);
  });

  it('normalizes both spellings of features to one text', () => {
    const [dotted, braced] = [
      'features.utf8_validation = NONE, features.field_presence = IMPLICIT',
      'features = { field_presence: IMPLICIT utf8_validation: NONE }',
    ].map((options) => message(`string s = 1 [${options}];`));
    expect(braced?.normalizedText()).toBe(dotted?.normalizedText());
    expect(braced?.codec().encode({ s: '' })).toHaveLength(0);
  });

  it('verifies UTF-8 unless a field turns that off', () => {
    const codec = message('string s = 1; map<string, string> m = 2 [features.utf8_validation = NONE];').codec();
    expect(() => codec.toJson(Buffer.of(10, 1, 255))).toThrow('invalid UTF-8');
    expect(codec.decode(Buffer.from('0a03efbfbd12030a01ff', 'hex'))).toEqual({ s: '\ufffd', m: { '\ufffd': '' } });
  });

  it('writes an undeclared number only for an open enum', () => {
    expect(message('enum E { A = 0; } E e = 1;').codec().encode({ e: 5 })).toEqual(Buffer.of(8, 5));
    expect(() => message(`${CLOSED} E e = 1;`).codec().encode({ e: 5 })).toThrow('expected one of A');
  });

  it.each([
    ['M m = 1;', 'M m = 1 [features.message_encoding = DELIMITED];', ['FIELD_KIND_CHANGED']],
    ['M m = 1;', 'oneof o { M m = 1 [features.message_encoding = DELIMITED]; }', ['FIELD_KIND_CHANGED']],
    ['', 'int32 n = 1 [features.field_presence = LEGACY_REQUIRED];', ['REQUIRED_FIELD_ADDED']],
    ['string s = 1;', 'string s = 1 [features.field_presence = LEGACY_REQUIRED];', ['REQUIRED_FIELD_ADDED']],
    ['repeated int32 n = 1;', 'int32 n = 1;', ['FIELD_NUMERIC_LABEL_CHANGED']],
    ['repeated int32 n = 1;', 'int32 n = 1 [features.field_presence = IMPLICIT];', ['FIELD_NUMERIC_LABEL_CHANGED']],
    ['repeated int32 n = 1;', 'oneof o { int32 n = 1; }', ['FIELD_NUMERIC_LABEL_CHANGED']],
    ['int32 n = 1;', 'oneof o { string n = 1; }', ['FIELD_SCALAR_KIND_CHANGED']],
    ['int32 n = 1;', 'oneof o { int32 n = 1; }', []],
    ['int32 n = 1;', 'int32 n = 1 [features.field_presence = IMPLICIT];', []],
    ['repeated int32 n = 1;', 'repeated int32 n = 1 [features.repeated_field_encoding = EXPANDED];', []],
  ])('judges the change from %j to %j', (before, after, rules) => {
    expect(
      message(after)
        .incompatibilities(message(before))
        .map(({ rule }) => rule),
    ).toEqual(rules);
  });

  it.each([
    ['optional int32 n = 1;', 'remove the label'],
    ['repeated group G = 1 {}', 'DELIMITED'],
    ['repeated int32 n = 1 [packed = true];', 'repeated_field_encoding'],
    ['reserved "old";', 'no quotes'],
    ['option features.field_presence = IMPLICIT;', 'set it on a file or field'],
    ['option features.enforce_naming_style = STYLE_LEGACY;', 'needs edition = "2024"'],
    ['int32 n = 1 [features.field_presense = IMPLICIT];', "'field_presence'"],
    ['int32 n = 1 [features.field_presence = OPEN];', 'must be one of'],
    ['int32 n = 1 [features.utf8_validation = NONE];', 'does not apply'],
    ['int32 n = 1 [features.field_presence = IMPLICIT, default = 1];', 'needs presence'],
    [`${CLOSED} E e = 1 [features.field_presence = IMPLICIT];`, 'needs presence'],
    ['enum E { A = 1; }', 'first value must be 0'],
  ])('rejects %s', (body, advice) => {
    expect(() => message(body)).toThrow(advice);
  });

  it('judges the migration of a file that a proto3 file imports', () => {
    const importing = (a: string) => parsed('syntax = "proto3"; import "a"; message M { A a = 1; }', { a });
    const migrated = (encoding: string) =>
      importing(`edition = "2023"; message A { message G {} G g = 1 [features.message_encoding = ${encoding}]; }`);
    const before = importing('message A { optional group G = 1 {} }');
    expect(migrated('LENGTH_PREFIXED').incompatibilities(before)).toMatchObject([{ rule: 'FIELD_KIND_CHANGED' }]);
    expect(before.incompatibilities(migrated('DELIMITED'))).toEqual([]);
  });

  it('leaves features out of the text of a proto3 descriptor', () => {
    const schema = parsed('syntax = "proto3"; message M {}');
    const implicitPresence = Buffer.from('42059203020802', 'hex');
    const descriptor = Buffer.concat([Buffer.from(schema.serialized(), 'base64'), implicitPresence]);
    expect(parsed(descriptor.toString('base64')).text()).toBe(schema.text());
  });

  it('rejects an unknown edition', () => {
    expect(() => parsed('edition = "2099";')).toThrow("edition '2099' is not supported");
  });

  it('takes no types from an option import', () => {
    expect(() => parsed('edition = "2024"; import option "a"; message M { A a = 1; }', { a: 'message A {}' })).toThrow(
      "remove 'option'",
    );
  });

  it('lets another file use only exported types', () => {
    const using = (declarations: string) => () =>
      parsed('syntax = "proto3"; import "a"; message M { A a = 1; }', { a: `edition = "2024"; ${declarations}` });
    const allLocal = 'option features.default_symbol_visibility = LOCAL_ALL;';
    expect(using('local message A {}')).toThrow('local to its file');
    expect(using(`${allLocal} message A {}`)).toThrow('local to its file');
    expect(using(`${allLocal} export message A { B b = 1; } message B {}`)).not.toThrow();
  });
});
