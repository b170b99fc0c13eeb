/**
 * What an earlier release has written stays usable. The fixture holds its topic, the requests that filled the topic, the
 * versions as it served them, and its export.
 */
import fs from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { LogRecord } from '../../../src/addons/registry/store/records.ts';
import { exportSchemas, parseSchemaExport } from '../../../src/admin/schemas/export.ts';
import { importSchemas } from '../../../src/admin/schemas/import.ts';
import type { SubjectVersion } from '../../../src/schemas/registry-api.ts';
import { startMemoryRegistry } from '../../support/memory-registry.ts';

const fixture: {
  records: LogRecord[];
  registrations: { path: string; body: object; id: number }[];
  versions: SubjectVersion[];
  export: object;
} = JSON.parse(fs.readFileSync(new URL('../../fixtures/registry/earlier-release.json', import.meta.url), 'utf8'));

async function imported() {
  const registry = await startMemoryRegistry();
  const file = parseSchemaExport(JSON.stringify(fixture.export), 'export');
  await importSchemas(registry.client, file, { isDryRun: false, warn: expect.unreachable });
  return registry;
}

describe.each([
  ['topic', () => startMemoryRegistry({ records: fixture.records })],
  ['export', imported],
])('its %s', (_, open) => {
  it('has every version, config, mode and highest id', async () => {
    const text = JSON.stringify(await exportSchemas((await open()).client), (key, value) =>
      key === 'guid' ? undefined : value,
    );
    expect(JSON.parse(text)).toEqual(fixture.export);
  });

  it('resolves every GUID that was issued, until its version is deleted permanently', async () => {
    const { call } = await open();
    for (const { guid, schema } of fixture.versions)
      expect(await call('GET', `/schemas/guids/${guid}`)).toMatchObject({ schema });
    const { guid } = fixture.versions.find(({ ruleSet }) => ruleSet) ?? {};
    await call('DELETE', '/subjects/staff-value/versions/1');
    expect(await call('GET', `/schemas/guids/${guid}/ids`)).toEqual([{ context: '.', id: 7 }]);
    await call('DELETE', '/subjects/staff-value/versions/1?permanent=true');
    expect(await call('GET', `/schemas/guids/${guid}`)).toBe(40403);
  });

  it('gives the same requests the same ids, although normalization has changed', async () => {
    const { call } = await open();
    for (const { path, body, id } of fixture.registrations)
      expect(await call('POST', path, body), path).toMatchObject({ id });
  });
});
