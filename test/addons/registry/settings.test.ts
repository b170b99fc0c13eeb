import { expect, it } from 'vitest';
import { hiddenLevelWarning } from '../../../src/addons/registry/settings.ts';
import { startMemoryRegistry } from '../../support/memory-registry.ts';

it("applies the most specific config as a whole, with the server's default level if it has none", async () => {
  const { call, state } = await startMemoryRegistry();
  const effective = (subject: string) => call('GET', `/config/${subject}?defaultToGlobal=true`);
  await call('PUT', '/config/:.__GLOBAL:', { compatibility: 'FORWARD' });
  await call('PUT', '/config', { compatibility: 'NONE', normalize: true });
  await call('PUT', '/config/nickname', { alias: 's' });
  expect(await effective('s')).toEqual({ compatibilityLevel: 'NONE', normalize: true });
  expect(await effective(':.c:s')).toEqual({ compatibilityLevel: 'FORWARD' });
  expect(hiddenLevelWarning(state, 'BACKWARD')).toBeUndefined();

  await call('PUT', '/config/s', { compatibilityGroup: 'g' });
  const own = { compatibilityLevel: 'BACKWARD', compatibilityGroup: 'g' };
  expect([await effective('s'), await call('GET', '/config/s')]).toEqual([own, own]);
  await call('POST', '/subjects/s/versions', { schema: '"int"' });
  expect(await call('POST', '/subjects/s/versions', { schema: '"string"' })).toBe(40901);
  expect(hiddenLevelWarning(state, 'BACKWARD')).toMatch(/^the config of s has no compatibility level/);
  expect(await call('PUT', '/config/s', { compatibility: 'FULL' })).toEqual({
    compatibility: 'FULL',
    compatibilityGroup: 'g',
  });
});
