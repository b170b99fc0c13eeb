import { describe, expect, it } from 'vitest';
import { planSubjectDelete, planVersionDelete } from '../../../../src/addons/registry/deletion.ts';
import { guidOf } from '../../../../src/addons/registry/store/identity.ts';
import { encodeKey, type LogRecord } from '../../../../src/addons/registry/store/records.ts';
import { RegistryState } from '../../../../src/addons/registry/store/state.ts';

function schema(subject: string, version: number, id: number, magic = 1): LogRecord {
  const key = JSON.stringify({ keytype: 'SCHEMA', subject, version, magic });
  return { key, value: JSON.stringify({ subject, version, id, schema: `"s${id}"`, deleted: false }) };
}

function replayed(records: readonly LogRecord[]): RegistryState {
  const state = new RegistryState();
  for (const { key, value } of records) state.replay(key, value);
  return state;
}

/** Keeps the last record of each key, unless it is a tombstone. */
function compacted(records: readonly LogRecord[]): LogRecord[] {
  return records.filter(
    ({ key, value }, at) => value !== null && records.findLastIndex((one) => one.key === key) === at,
  );
}

function withChanges(
  log: readonly LogRecord[],
  ...plans: ((state: RegistryState) => { records: readonly LogRecord[] })[]
) {
  const records = [...log];
  for (const plan of plans) records.push(...plan(replayed(records)).records);
  return records;
}

const numbers = (state: RegistryState, subject: string, includeDeleted = false) =>
  state.versions(subject, includeDeleted).map(({ version }) => version);

describe('replay after compaction', () => {
  it('keeps the highest id after its schema is deleted permanently', () => {
    const log = withChanges(
      [schema('a', 1, 1), schema('b', 1, 2), schema(':.c:b', 1, 7)],
      (state) => planSubjectDelete(state, 'b', false),
      (state) => planSubjectDelete(state, 'b', true),
    );
    const state = replayed(compacted(log));
    expect([state.subjects, state.maxId('.'), state.maxId('.c')]).toEqual([['a', ':.c:b'], 2, 7]);
  });

  it('does not bring back a version that an older registry stored under another key', () => {
    const log = withChanges(
      [schema('a', 1, 1, 0), schema('a', 2, 2)],
      (state) => planVersionDelete(state, 'a', 1, false),
      (state) => planVersionDelete(state, 'a', 1, true),
    );
    expect(numbers(replayed(compacted(log)), 'a', true)).toEqual([2]);
  });

  it('keeps every version of a deleted subject deleted', () => {
    const deleted = withChanges([schema('a', 1, 1), schema('a', 2, 2)], (state) =>
      planSubjectDelete(state, 'a', false),
    );
    const log = withChanges([...deleted, schema('a', 1, 1)], (state) => planSubjectDelete(state, 'a', false));
    const state = replayed(compacted(log));
    expect([numbers(state, 'a'), numbers(state, 'a', true)]).toEqual([[], [1, 2]]);
  });
});

describe("Confluent's records", () => {
  it('applies global settings in both spellings, CLEAR_SUBJECT, and ignores other key types', () => {
    const state = replayed([
      { key: '{"keytype":"NOOP","magic":0}', value: null },
      { key: '{"keytype":"ASSOC","magic":0}', value: '{}' },
      { key: '{"keytype":"CONFIG","subject":null,"magic":0}', value: '{"compatibilityLevel":"FULL","alias":null}' },
      { key: '{"keytype":"MODE","magic":0}', value: '{"mode":"READONLY"}' },
      schema('a', 1, 1),
      schema('a', 2, 2),
      { key: '{"keytype":"DELETE_SUBJECT","subject":"a","magic":0}', value: '{"subject":"a","version":1}' },
      { key: '{"keytype":"CLEAR_SUBJECT","magic":0}', value: '{}' },
    ]);
    expect([state.config(''), state.mode('')]).toEqual([{ compatibilityLevel: 'FULL' }, 'READONLY']);
    expect(numbers(state, 'a', true)).toEqual([2]);
  });

  it('keeps the stored version if a later record for it is invalid', () => {
    const state = replayed([schema('a', 1, 1)]);
    expect(() => state.replay(schema('a', 1, 1).key, '{"id":1}')).toThrow('no schema');
    expect(numbers(state, 'a')).toEqual([1]);
  });

  it.each([
    { id: 1, schema: '{"a":"é,"}', deleted: false },
    { id: 1, metadata: { properties: { a: 'b', schema: 'c' } }, schema: '"int"', deleted: false },
    { id: 1, schema: '{}', schemaType: 'JSON', deleted: false },
    { deleted: true, schema: '"int"', id: 1 },
  ])('reads the value %j', ({ deleted, ...fields }) => {
    const { key } = schema('a', 1, 1);
    const stored = replayed([{ key, value: JSON.stringify({ ...fields, deleted }) }]).version('a', 1);
    expect({ ...stored, schema: stored?.schema }).toMatchObject({ ...fields, isDeleted: deleted });
  });

  it('escapes keys as Jackson does', () => {
    expect(encodeKey({ keytype: 'MODE', subject: 'é😀\\u001f\u001f' })).toBe(
      String.raw`{"keytype":"MODE","subject":"é\uD83D\uDE00\\u001f\u001F","magic":0}`,
    );
  });

  it('derives the GUID from the MD5 of the text', () => {
    // printf '"string"' | md5sum
    expect(guidOf({ schemaType: 'AVRO', schema: '"string"' })).toBe('095d71cf-1255-6b9d-5e33-0ad575b3df5d');
  });
});
