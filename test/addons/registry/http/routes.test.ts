import { expect, it } from 'vitest';
import { HttpRequest } from '../../../../src/addons/registry/http/http-request.ts';
import { MAX_LISTED_BYTES, ROUTES, type RouteDeps } from '../../../../src/addons/registry/http/routes.ts';
import { RegistryState } from '../../../../src/addons/registry/store/state.ts';
import type { HttpIncoming } from '../../../../src/runtime/net/http-server.ts';
import { nodeRuntime } from '../../../../src/runtime/node/node-runtime.ts';

it('rejects a list of schemas that is too large, and names a limit that fits', async () => {
  const schema = 'x'.repeat(MAX_LISTED_BYTES / 2);
  const stored = { subject: 's', version: 1, id: 1, schemaType: 'AVRO', schema, isDeleted: false } as const;
  const state = Object.create(new RegistryState(), {
    subjects: { value: ['s'] },
    versions: { value: () => [stored, stored] },
  });
  const runtime = { ...nodeRuntime, clock: { ...nodeRuntime.clock, monotonicMs: () => 0 } };
  const list = async (url: string) =>
    ROUTES['/schemas']?.GET?.(new HttpRequest({ url } as HttpIncoming), { state, runtime } as unknown as RouteDeps);
  await expect(list('/schemas')).rejects.toMatchObject({ code: 42209, message: expect.stringContaining('limit=1') });
  expect(((await list('/schemas?limit=1')) as string).length).toBeGreaterThan(schema.length);
});
