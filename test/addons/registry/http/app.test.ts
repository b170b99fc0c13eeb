/** The REST API: subjects, versions, compatibility levels, references, deletes and modes. */
import { expect, it } from 'vitest';
import { startMemoryRegistry } from '../../../support/memory-registry.ts';
import { avroRecord } from '../../../support/schema-registry.ts';

const V1 = { schema: avroRecord('R', 'a:int') };
const V2 = { schema: avroRecord('R', 'a:int', 'b:int=0') };
const WITHOUT_DEFAULT = { schema: avroRecord('R', 'a:int', 'b:int') };

it('gives the same schema one id, and each subject its own versions', async () => {
  const { call } = await startMemoryRegistry();
  expect(await call('POST', '/subjects/s/versions', V1)).toMatchObject({ id: 1, version: 1 });
  expect(await call('POST', '/subjects/s/versions/', V2)).toMatchObject({ id: 2, version: 2 });
  expect(await call('POST', '/subjects/s/versions', { schema: ` ${V1.schema}`, id: -1, ruleSet: null })).toMatchObject({
    id: 1,
  });
  expect(await call('POST', '/subjects/t/versions', V2)).toMatchObject({ id: 2, version: 1 });
  const latest = (await call('GET', '/subjects/s/versions/-1')) as { guid: string };
  expect(latest).toEqual({ subject: 's', version: 2, id: 2, guid: latest.guid, schemaType: 'AVRO', ...V2 });
  expect(await call('GET', `/schemas/guids/${latest.guid}/ids`)).toEqual([{ context: '.', id: 2 }]);
  expect(await call('GET', '/schemas/ids/2/subjects?subject=')).toEqual(['s', 't']);
  expect(await call('GET', '/schemas/ids/1/schema')).toEqual(JSON.parse(V1.schema));
  expect(await call('GET', '/subjects?offset=1&limit=-1')).toEqual(['t']);
  expect(await call('GET', '/schemas?latestOnly=True')).toMatchObject([{ subject: 's', version: 2 }, { subject: 't' }]);
  expect(await call('POST', '/subjects/t', V1)).toBe(40403);
});

it('applies each compatibility level', async () => {
  const { call } = await startMemoryRegistry({ defaultLevel: 'NONE' });
  for (const fields of [['a:int'], ['a:int=0', 'b:int=0']]) {
    await call('POST', '/subjects/s/versions', { schema: avroRecord('R', ...fields) });
  }
  const candidates = [['b:int'], ['a:int', 'b:int'], ['b:int=0'], ['a:int', 'c:int'], ['a:long']];
  const verdicts: Record<string, string> = {};
  for (const level of ['NONE', 'BACKWARD', 'FORWARD', 'FULL'].flatMap((one) =>
    one === 'NONE' ? one : [one, `${one}_TRANSITIVE`],
  )) {
    await call('PUT', '/config/s', { compatibility: level.toLowerCase() });
    const results = candidates.map((fields) =>
      call('POST', '/compatibility/subjects/s/versions', { schema: avroRecord('R', ...fields) }),
    );
    verdicts[level] = (await Promise.all(results))
      .map((result) => Number((result as { is_compatible: boolean }).is_compatible))
      .join('');
  }
  expect(verdicts).toEqual({
    NONE: '11111',
    BACKWARD: '11101',
    BACKWARD_TRANSITIVE: '00101',
    FORWARD: '11110',
    FORWARD_TRANSITIVE: '01010',
    FULL: '11100',
    FULL_TRANSITIVE: '00000',
  });
  expect(await call('POST', '/compatibility/subjects/s/versions/1?verbose=true', WITHOUT_DEFAULT)).toEqual({
    is_compatible: false,
    messages: [expect.stringMatching(/^version 1: .*\bb\b.*default/)],
  });
  expect(await call('POST', '/compatibility/subjects/new/versions/latest', V1)).toEqual({ is_compatible: true });
  expect(await call('POST', '/compatibility/subjects/s/versions?verbose=true', { schema: '{' })).toMatchObject({
    is_compatible: false,
  });
});

it('resolves references, finds their inlined form, and protects them', async () => {
  const { call } = await startMemoryRegistry();
  await call('POST', '/subjects/r/versions', V1);
  const outer = { schema: avroRecord('Outer', 'r:R'), references: [{ name: 'R', subject: 'r', version: -1 }] };
  expect(await call('POST', '/subjects/outer/versions', outer)).toMatchObject({
    id: 2,
    references: [{ version: 1 }],
  });
  const inlined = { schema: outer.schema.replace('"R"', V1.schema) };
  expect(await call('POST', '/subjects/outer/versions', inlined)).toMatchObject({ id: 2, version: 1 });
  expect(await call('GET', '/subjects/r/versions/1/referencedby')).toEqual([2]);
  expect(await call('DELETE', '/subjects/r')).toBe(42206);
  expect([await call('DELETE', '/subjects/outer'), await call('DELETE', '/subjects/r')]).toEqual([[1], [1]]);
  expect(await call('DELETE', '/subjects/r?permanent=true')).toBe(42206);
});

it('gives Protobuf text and its descriptor one id, and rejects a change of format', async () => {
  const { call } = await startMemoryRegistry();
  const registered = await call('POST', '/subjects/p/versions', {
    schemaType: 'PROTOBUF',
    schema: 'syntax="proto3"; message M { int32 a=1; }',
  });
  expect(registered).toMatchObject({ id: 1 });
  const descriptor = (await call('GET', '/schemas/ids/1?format=serialized')) as { schema: string };
  expect(descriptor.schema).toMatch(/^[\w+/]+=*$/);
  const text = expect.stringContaining('int32 a = 1;');
  expect(await call('POST', '/subjects/q/versions', descriptor)).toMatchObject({ id: 1, schema: text });
  expect(await call('POST', '/subjects/p/versions', { schemaType: 'JSON', schema: '{}' })).toBe(40901);
});

it('hides a soft-deleted version but resolves its id', async () => {
  const { call } = await startMemoryRegistry();
  await call('POST', '/subjects/s/versions', V1);
  await call('PUT', '/config/s', { compatibility: 'FULL' });
  expect([await call('DELETE', '/subjects/s/versions/latest'), await call('DELETE', '/subjects/s/versions/1')]).toEqual(
    [1, 40406],
  );
  expect([await call('GET', '/subjects'), await call('GET', '/subjects?deleted=true')]).toEqual([[], ['s']]);
  expect(await call('GET', '/schemas/ids/1')).toMatchObject(V1);
  expect(await call('POST', '/subjects/s/versions', V1)).toMatchObject({ id: 1, version: 2 });
  expect([await call('DELETE', '/subjects/s'), await call('DELETE', '/subjects/s')]).toEqual([[2], 40404]);
  expect(await call('DELETE', '/subjects/s?permanent=true')).toEqual([1, 2]);
  expect([await call('GET', '/schemas/ids/1'), await call('GET', '/config/s')]).toEqual([40403, 40408]);
  expect(await call('POST', '/subjects/s/versions', V1)).toMatchObject({ id: 2, version: 1 });
});

it('imports with given ids, and rejects changes in READONLY mode', async () => {
  const { call } = await startMemoryRegistry();
  await call('PUT', '/mode', { mode: 'IMPORT' });
  expect(await call('POST', '/subjects/s/versions', { ...V1, id: 40, version: 3 })).toMatchObject({
    id: 40,
    version: 3,
  });
  expect(await call('POST', '/subjects/s/versions', { ...WITHOUT_DEFAULT, id: 7 })).toMatchObject({
    id: 7,
    version: 4,
  });
  expect(await call('POST', '/subjects/t/versions', { ...V2, id: 40 })).toBe(42205);
  expect(await call('POST', '/subjects/s/versions', { ...V2, id: 41, version: 3 })).toBe(42205);
  await call('PUT', '/mode', { mode: 'readonly' });
  expect([await call('POST', '/subjects/t/versions', V2), await call('DELETE', '/subjects/s')]).toEqual([42205, 42205]);
  expect(await call('POST', '/subjects/s/versions', V1)).toMatchObject({ id: 40 });
  await call('PUT', '/mode/t', { mode: 'READWRITE' });
  expect(await call('POST', '/subjects/t/versions', V2)).toMatchObject({ id: 41 });
});

it('keeps the ids of contexts apart', async () => {
  const { call } = await startMemoryRegistry();
  await call('POST', '/subjects/s/versions', V1);
  expect(await call('POST', '/contexts/.c/subjects/t/versions', V2)).toMatchObject({ id: 1 });
  expect([await call('GET', '/contexts'), await call('GET', '/subjects')]).toEqual([
    ['.', '.c'],
    [':.c:t', 's'],
  ]);
  expect(await call('GET', '/contexts/.c/subjects')).toEqual([':.c:t']);
  for (const target of ['/schemas/ids/1?subject=:.c:', '/schemas/ids/1?subject=t', '/contexts/.c/schemas/ids/1']) {
    expect(await call('GET', target), target).toMatchObject(V2);
  }
  expect(await call('GET', '/schemas/ids/1?subject=other')).toMatchObject(V1);
});

it('gives different ids to schemas that have the same GUID', async () => {
  const registry = await startMemoryRegistry();
  const register = (subject: string, metadata: object) =>
    registry.call('POST', `/subjects/${subject}/versions`, { ...V1, metadata });
  expect(await register('s', { properties: { a: 'bc' } })).toMatchObject({ id: 1 });
  expect(await register('t', { properties: { ab: 'c' } })).toMatchObject({ id: 2 });
  expect(await register('u', { properties: { ab: 'c' }, tags: null })).toMatchObject({ id: 2 });
  expect(await register('v', { sensitive: false })).toBe(400);
});

it('passes metadata on, follows an alias, and normalizes on request', async () => {
  const { call } = await startMemoryRegistry();
  const metadata = { properties: { owner: 'ann' } };
  await call('POST', '/subjects/s/versions', { ...V1, metadata });
  await call('PUT', '/config/other', { alias: 's' });
  expect(await call('POST', '/subjects/other/versions', V2)).toMatchObject({ version: 2, metadata });
  expect(await call('POST', '/subjects/s/versions', { metadata: { properties: { owner: 'bob' } } })).toMatchObject({
    id: 3,
    ...V2,
  });
  await call('POST', '/subjects/n/versions', { schemaType: 'JSON', schema: '{"title":"n","type":"object"}' });
  const reordered = { schemaType: 'JSON', schema: '{"type":"object","title":"n"}' };
  expect(await call('POST', '/subjects/n', reordered)).toBe(40403);
  expect(await call('POST', '/subjects/n?normalize=true', reordered)).toMatchObject({ id: 4 });
});
