/** `kts ui-access`, and the access options of `kts ui`. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { runTool } from '../../support/run-tool.ts';

const directory = mkdtempSync(join(tmpdir(), 'kts-ui-access-'));
const run = (line: string, file = 'dashboard.db') =>
  runTool([...line.split(' '), '--data-file', join(directory, file)]);

beforeAll(async () => {
  await run('ui-access set-role owners --allow admin');
  await run('ui-access add-account Ana --role owners');
});

afterAll(() => rmSync(directory, { recursive: true }));

it('prints only the token on stdout, and lists and logs it without its value', async () => {
  expect((await run('ui-access add-token ci --role viewer,reader')).stdout).toMatch(/^kts_[\w-]{43}\n$/);
  const [list, audit] = [await run('ui-access list --output json'), await run('ui-access audit')];
  expect(JSON.parse(list.stdout)).toMatchObject({
    accounts: [{ name: 'ana', passwordState: 'temporary' }],
    tokens: [{ name: 'ci', roles: ['viewer', 'reader'] }],
  });
  expect(audit.stdout).toMatch(/add-token\s+ci\s+applied/);
  expect(list.stdout + audit.stdout).not.toMatch(/kts_|scrypt/);
});

it.each([
  ['remove-account ana', 1, 'no account would be left'],
  ['set-account ana --role viewer', 1, 'no account would be left'],
  ['set-role owners --allow admin --clusters dev', 1, 'no account would be left'],
  ['remove-role owners', 1, "used by account 'ana'"],
  ['set-role admin --allow view', 1, 'built in'],
  ['set-role x --allow admin --topics a', 2, 'whole clusters'],
  ['set-role x --allow read', 2, 'invalid --allow'],
  ['set-account ana --role nobody', 2, "unknown role 'nobody'"],
  ['set-account ana --topics a', 2, 'does not apply'],
  ['add-token sso:ana --role viewer', 2, 'invalid name'],
  ['add-token x', 2, 'at least one role'],
  ['remove-token x', 3, 'does not exist'],
])('rejects %s', async (line, exitCode, message) => {
  expect(await run(`ui-access ${line}`)).toMatchObject({ exitCode, stderr: expect.stringContaining(message) });
});

it('does not create a file when it should change one', async () => {
  expect(await run('ui-access reset-password admin', 'other.db')).toMatchObject({ exitCode: 3 });
});

it.each([
  ['issuer=https://id.example.com\nclient-id=kts', 'did you mean client.id'],
  ['client.id=kts\nrole.admin=a', "missing 'issuer'"],
  ['issuer=https://id.example.com\nclient.id=kts', 'grants no role'],
])('does not start the dashboard with the OIDC settings %j', async (content, message) => {
  const file = join(directory, 'oidc.properties');
  writeFileSync(file, content);
  expect(await run(`ui --port 0 --oidc-config ${file}`)).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining(message),
  });
});
