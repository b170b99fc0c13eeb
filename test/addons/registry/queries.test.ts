import { expect, it } from 'vitest';
import { startMemoryRegistry } from '../../support/memory-registry.ts';
import { avroRecord } from '../../support/schema-registry.ts';

it('searches the other contexts in order for a subject without a context', async () => {
  const { call } = await startMemoryRegistry();
  const [int, long] = [{ schema: '"int"' }, { schema: '"long"' }];
  for (const body of [int, long]) await call('POST', '/subjects/:.z:s/versions', body);
  await call('POST', '/subjects/:.b:s/versions', int);
  expect(await call('POST', '/subjects/s', int)).toMatchObject({ subject: ':.b:s' });
  expect(await call('POST', '/subjects/s', long)).toMatchObject({ subject: ':.z:s', version: 2 });
  expect(await call('GET', '/subjects/s/versions/latest')).toMatchObject({ subject: ':.b:s' });
  expect(await call('GET', '/subjects/s/versions/2/schema')).toBe('long');
  expect(await call('GET', '/schemas/ids/2?subject=s')).toMatchObject({ subject: ':.z:s', version: 2 });
  expect([await call('POST', '/subjects/:.b:s', long), await call('GET', '/subjects/:.b:s/versions/2')]).toEqual([
    40403, 40402,
  ]);
  for (const method of ['GET', 'DELETE']) {
    expect(await call(method, `/subjects/s/versions${method === 'GET' ? '' : '/1'}`)).toBe(40401);
  }
  await call('POST', '/subjects/s/versions', int);
  expect(await call('POST', '/subjects/s', int)).toMatchObject({ subject: 's' });
});

it('finds a schema whose references exist only in its own context', async () => {
  const { call } = await startMemoryRegistry();
  const outer = { schema: avroRecord('Outer', 'r:R'), references: [{ name: 'R', subject: 'r', version: 1 }] };
  await call('POST', '/subjects/s/versions', { schema: '"int"' });
  await call('POST', '/subjects/:.c:r/versions', { schema: avroRecord('R') });
  await call('POST', '/subjects/:.c:s/versions', outer);
  expect(await call('POST', '/subjects/s', outer)).toMatchObject({ subject: ':.c:s' });
  expect(await call('POST', '/subjects/s', { schema: '{' })).toBe(42201);
});

it("distinguishes the defaults that Confluent's normalization loses, but finds a version that has lost one", async () => {
  const { client } = await startMemoryRegistry();
  const register = (subject: string, fallback?: string) => {
    const fields = [{ name: 'f', type: ['null', 'string'], default: fallback }];
    const schema = JSON.stringify({ type: 'record', name: 'R', fields });
    return client.register(subject, { schemaType: 'AVRO', schema }, { normalize: true });
  };
  expect([await register('s', 'a'), await register('s', 'b'), await register('s')]).toEqual([1, 2, 3]);
  expect([await register('lost'), await register('lost', 'a')]).toEqual([3, 3]);
});
