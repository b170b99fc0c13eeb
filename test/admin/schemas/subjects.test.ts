import { expect, it } from 'vitest';
import { ownVersion, summarizeSubjects, updateConfig } from '../../../src/admin/schemas/subjects.ts';
import { startMemoryRegistry } from '../../support/memory-registry.ts';

const INT = { schemaType: 'AVRO', schema: '"int"' } as const;

it("lists a subject with its context's level, and not under the same name in the default context", async () => {
  const { client } = await startMemoryRegistry();
  await client.register(':.c:s', INT);
  await client.setConfig(':.c:', { compatibilityLevel: 'FULL' });
  expect(await summarizeSubjects(client, ['s', ':.c:s'])).toMatchObject([{ subject: ':.c:s', compatibility: 'FULL' }]);
  await expect(ownVersion(client, 's', 1)).rejects.toThrow("there is one in subject ':.c:s'");
});

it('keeps the inherited settings when a subject gets its first config', async () => {
  const { client } = await startMemoryRegistry();
  await client.setConfig(undefined, { compatibilityLevel: 'FULL', normalize: true });
  await updateConfig(client, 's', { compatibilityPolicy: 'LENIENT' });
  expect(await client.config('s')).toEqual({
    compatibilityLevel: 'FULL',
    normalize: true,
    compatibilityPolicy: 'LENIENT',
  });
});
