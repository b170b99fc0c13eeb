import { expect, it } from 'vitest';
import { exportSchemas, type SchemaExport, withoutRules } from '../../../src/admin/schemas/export.ts';
import { importSchemas } from '../../../src/admin/schemas/import.ts';
import { EXIT } from '../../../src/base/kts-error.ts';
import { type MemoryRegistry, startMemoryRegistry } from '../../support/memory-registry.ts';
import { avroRecord, ENCRYPTION } from '../../support/schema-registry.ts';

const SCHEMA = { schemaType: 'AVRO', schema: avroRecord('Staff', 'rate:double=0') } as const;

async function exported(): Promise<SchemaExport> {
  const { client } = await startMemoryRegistry();
  await client.register('staff-value', {
    ...SCHEMA,
    metadata: { tags: { 'Staff.rate': ['PII'] } },
    ruleSet: ENCRYPTION,
  });
  await client.setConfig(undefined, { normalize: true });
  await client.setConfig('staff-value', { defaultRuleSet: ENCRYPTION });
  return exportSchemas(client);
}

async function importInto({ client }: MemoryRegistry, file: SchemaExport) {
  const warnings: string[] = [];
  return { ...(await importSchemas(client, file, { isDryRun: false, warn: (line) => warnings.push(line) })), warnings };
}

it('keeps rules, metadata and GUIDs, also under a config that normalizes', async () => {
  const [file, target] = [await exported(), await startMemoryRegistry()];
  expect(await importInto(target, file)).toEqual({ imported: 1, skipped: 0, warnings: [] });
  expect(await exportSchemas(target.client)).toEqual(file);
  expect(await importInto(target, file)).toEqual({ imported: 0, skipped: 1, warnings: [] });
});

it('leaves no version without its rules in a registry that drops them', async () => {
  const [file, target] = [await exported(), await startMemoryRegistry({ drops: ['ruleSet'] })];
  await expect(importInto(target, file)).rejects.toMatchObject({
    message: expect.stringContaining("does not keep the rules of version 1 of subject 'staff-value'"),
    exitCode: EXIT.refused,
  });
  expect([await target.client.subjects({ deleted: true }), await target.client.mode('staff-value')]).toEqual([
    [],
    undefined,
  ]);
  const { imported, warnings } = await importInto(target, withoutRules(file));
  expect([imported, warnings]).toEqual([1, [expect.stringMatching(/GUID has changed for staff-value$/)]]);
});

it('fails if the registry drops the rules of a config', async () => {
  const target = await startMemoryRegistry({ drops: ['defaultRuleSet'] });
  await expect(importInto(target, await exported())).rejects.toThrow("the rules of the config of 'staff-value'");
});

it('warns if the registry drops metadata', async () => {
  const { warnings } = await importInto(await startMemoryRegistry({ drops: ['metadata'] }), await exported());
  expect(warnings).toContain('the registry has not kept the metadata of staff-value');
});

it('does not skip a version that an earlier import has stored without its rules', async () => {
  const [file, target] = [await exported(), await startMemoryRegistry()];
  await importInto(target, withoutRules(file));
  await expect(importInto(target, file)).rejects.toThrow('already exists with other rules');
});

it("does not take another context's version for an existing one", async () => {
  const source = await startMemoryRegistry();
  for (const schema of ['"int"', '"long"']) await source.client.register('s', { schemaType: 'AVRO', schema });
  const target = await startMemoryRegistry({ records: source.records.slice(0, 1) });
  for (const schema of ['"float"', '"double"']) await target.client.register(':.c:s', { schemaType: 'AVRO', schema });
  expect(await importInto(target, await exportSchemas(source.client))).toMatchObject({ imported: 1, skipped: 1 });
});

it('warns if it skips a config that has rules', async () => {
  const [source, target] = [await startMemoryRegistry(), await startMemoryRegistry()];
  await source.client.setConfig(undefined, { overrideRuleSet: ENCRYPTION });
  await target.client.register('other', SCHEMA);
  const { warnings } = await importInto(target, await exportSchemas(source.client));
  expect(warnings).toEqual([expect.stringContaining('the rules of the global config were not imported')]);
});
