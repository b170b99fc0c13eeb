/** The first administrator, across restarts with other settings. */
import { expect, it } from 'vitest';
import { Caller, startSite } from './support.ts';

const PASSWORD = 'correct horse';
const CONTAINER = { hasAccounts: true, generatesPassword: true };

it('replaces a logged first password with KTS_UI_ADMIN_PASSWORD', async () => {
  await using site = await startSite(CONTAINER);
  const caller = new Caller(await site.restart({ adminPassword: PASSWORD }));
  expect((await caller.signIn('admin', PASSWORD)).status).toBe(200);
});

it('withdraws a logged first password when another account is configured', async () => {
  await using site = await startSite(CONTAINER);
  const logged = /with the password (\S+)/.exec(site.log.join())?.[1] ?? '';
  expect((await site.caller().signIn('admin', logged)).status).toBe(200);
  const caller = new Caller(await site.restart({ configuredAccount: { name: 'ops', password: PASSWORD } }));
  expect((await caller.signIn('admin', logged)).status).toBe(401);
});

it('reports accounts that are not in effect or lack an administrator, and then creates admin', async () => {
  await using site = await startSite({});
  await site.command('add-account ana --role viewer');
  await site.restart({});
  await site.restart({ hasAccounts: true });
  expect(site.log).toEqual([
    expect.stringContaining('not in effect'),
    expect.stringContaining('no account can manage'),
  ]);
  const caller = new Caller(await site.restart({ adminPassword: PASSWORD }));
  expect((await caller.signIn('admin', PASSWORD)).status).toBe(200);
});
