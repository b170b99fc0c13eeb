/** No HTTP service starts with a security setting that it cannot apply, as a command or in the library. */
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { startBroker } from '../../src/entry/broker.ts';
import { checkIgnoredKeys } from '../../src/security/http-service.ts';
import { temporaryFolder, writeProperties } from '../support/connect-worker.ts';
import { freePort } from '../support/free-port.ts';
import { runTool } from '../support/run-tool.ts';

describe.each([
  ['schema-registry', 'schemaRegistry', 'kafkastore.bootstrap.servers'],
  ['connect', 'connect', 'bootstrap.servers'],
])('%s', (command, option, serversKey) => {
  it.each([
    ['csrf.prevention.enable', 'true', 'the security setting csrf.prevention.enable is not supported'],
    ['kts.user.file', 'users', 'the security setting kts.user.file is not supported'],
    ['kts.users.file', '', 'kts.users.file is empty'],
    ['listeners', 'https://127.0.0.1:0', 'an https listener needs a certificate'],
  ])('rejects %s=%s', async (key, value, message) => {
    const properties = { [serversKey]: `127.0.0.1:${await freePort()}`, [key]: value };
    const file = writeProperties(path.join(temporaryFolder(), 'service.properties'), properties);
    expect((await runTool([command, file])).stderr).toContain(message);
    await expect(startBroker({ [option]: { [key]: value } })).rejects.toThrow(message);
  });
});

// The dashboard has options instead of these keys, and `startBroker` exposes none of them.
it('rejects an unknown, an empty and an incomplete security setting of the dashboard', async () => {
  const folder = temporaryFolder();
  const oidc = writeProperties(path.join(folder, 'oidc.properties'), { 'csrf.prevention.enable': 'true' });
  const servers = `127.0.0.1:${await freePort()}`;
  const common = ['--port', '0', '--bootstrap-server', servers, '--data-file', path.join(folder, 'ui.db')];
  for (const [option, value, message] of [
    ['--oidc-config', oidc, "unknown key 'csrf.prevention.enable'"],
    ['--oidc-config', '', 'there is no file'],
    ['--tls-key', oidc, 'HTTPS needs both --tls-cert and --tls-key'],
  ] as const) {
    expect((await runTool(['ui', option, value, ...common])).stderr).toContain(message);
  }
});

it.each([
  ['sni.host.check.enabled', 'schema registry', 'Connect worker'],
  ['response.http.headers.config', 'Connect worker', 'schema registry'],
] as const)('treats %s as a security setting only in the %s', (key, strict, other) => {
  expect(() => checkIgnoredKeys(strict, [key])).toThrow(key);
  expect(checkIgnoredKeys(other, [key])).toEqual([`set, but without effect in kts: ${key}`]);
});
