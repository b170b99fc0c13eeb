import fs from 'node:fs';
import { afterAll, expect, it } from 'vitest';
import { APIS } from '../../src/protocol/apis.ts';
import { apiVersionsRequest, apiVersionsResponse } from '../../src/protocol/messages/api-versions.ts';
import { findCoordinatorRequest, findCoordinatorResponse } from '../../src/protocol/messages/find-coordinator.ts';
import { Home } from './node-harness.ts';

const home = new Home();

afterAll(() => home.remove());

it('docs/reference/differences.md lists exactly the broker APIs that are not advertised', async () => {
  const text = fs.readFileSync(new URL('../../docs/reference/differences.md', import.meta.url), 'utf8');
  const rows = /^\| APIs .*\n.*\n((?:\|.*\n)+)/m.exec(text)?.[1]?.trim().split('\n') ?? [];
  const skipped = rows.flatMap((row) => (row.split('|')[1] as string).split(',').map((name) => name.trim()));
  const node = await home.start();
  // This row loads last, and by then ApiVersions lists everything that is served.
  await node.call(findCoordinatorRequest, findCoordinatorResponse, 3, { key: 'g', keyType: 0 });
  const { apiKeys } = await node.call(apiVersionsRequest, apiVersionsResponse, 0, {});
  const advertised = new Set(apiKeys.map(({ apiKey }) => apiKey));
  const missing = APIS.filter(({ key, listeners }) => listeners.includes('broker') && !advertised.has(key));
  expect(skipped.sort()).toEqual(missing.map(({ name }) => name).sort());
});
