import { expect, it, onTestFinished } from 'vitest';
import { exportSchemas, parseSchemaExport } from '../../../src/admin/schemas/export.ts';
import { serveHttp } from '../../../src/http/server.ts';
import { RegistryClient } from '../../../src/schemas/registry-client.ts';

it('exports no contexts from a registry that lists `:.:` and reports a config for any subject', async () => {
  const server = await serveHttp({ host: '127.0.0.1', port: 0 }, ({ url = '' }, response) => {
    const list = url === '/contexts' ? [':.:'] : [];
    response.end(JSON.stringify(url.startsWith('/config') ? { compatibilityLevel: 'NONE' } : list));
  });
  onTestFinished(() => server.close());
  const exported = await exportSchemas(new RegistryClient({ url: `http://127.0.0.1:${server.port}` }));
  expect(parseSchemaExport(JSON.stringify(exported), 'export.json').contexts).toEqual([]);
});
