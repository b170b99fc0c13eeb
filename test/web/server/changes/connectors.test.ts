/** The permissions, previews and audit entries of the connector routes. */
import { expect, it } from 'vitest';
import { runTool } from '../../../support/run-tool.ts';
import { FAILED_CONNECTOR, startStubWorker } from '../../../support/stub-worker.ts';
import { startSite } from '../access/support.ts';

const C = '/clusters/test';

it('shows and changes a connector according to the role, and never reveals a secret', async () => {
  const worker = await startStubWorker(FAILED_CONNECTOR);
  await using absent = await startSite({});
  expect((await absent.caller().call(`GET ${C}/connectors`)).json).toMatchObject({ connectUrl: null });
  const settings = { bootstrapServers: absent.bootstrapServers };
  const cluster = { name: 'test', settings, connect: { url: worker.url } };
  await using site = await startSite({ hasAccounts: true, clusters: [cluster] });
  await site.command('set-role local --allow admin --clusters test');
  await site.command('set-role shop --allow change --topics shop*');
  const as = async (role: string) => {
    const { stdout } = await site.command(`add-token ${role} --role ${role}`);
    return site.caller({ authorization: `Bearer ${stdout.trim()}` });
  };
  const [admin, local, operator] = [await as('admin'), await as('local'), await as('operator')];
  const [viewer, shop] = [await as('viewer'), await as('shop')];

  expect(await shop.status(`GET ${C}/connectors`)).toBe(403);
  expect((await viewer.call(`GET ${C}/connectors`)).json).toMatchObject({ failed: 1, rows: [{ health: 'failed' }] });
  expect((await viewer.call(`GET ${C}/connectors/db`)).text).not.toContain('Caused by');
  const shown = await operator.call(`GET ${C}/connectors/db`);
  expect(shown.text).toContain('Caused by: bad [hidden]');

  const pause = { name: 'db', kind: 'pause' };
  expect(await viewer.status(`POST ${C}/changes/control-connector`, pause)).toBe(403);
  expect(await operator.status(`POST ${C}/changes/control-connector`, pause)).toBe(200);
  expect(await operator.status(`POST ${C}/changes/reset-connector-offsets?confirm=db`, { name: 'db' })).toBe(409);
  expect(await operator.status(`POST ${C}/changes/delete-connector?confirm=db`, { name: 'db' })).toBe(403);
  expect(await admin.status(`POST ${C}/changes/delete-connector`, { name: 'db' })).toBe(400);

  const edit = { name: 'db', config: JSON.stringify({ ...shown.json.config, pin: 's3cr3t-3' }) };
  for (const caller of [operator, local]) {
    expect(await caller.status(`POST ${C}/changes/update-connector?dryRun=true`, edit)).toBe(403);
    expect(await caller.status(`POST ${C}/changes/create-connector?dryRun=true`, edit)).toBe(403);
  }
  const saved = await admin.call(`POST ${C}/changes/update-connector`, edit);
  const stored = JSON.parse(worker.requests.at(-1)?.body ?? '');
  expect(stored).toMatchObject({ pin: 's3cr3t-3', url: expect.stringContaining('s3cr3t-2') });
  const audit = await admin.call('GET /audit-log');
  expect(audit.json.rows[0]).toMatchObject({ action: 'update-connector', target: 'db', outcome: 'applied' });
  expect([shown.text, saved.text, audit.text, ...site.log].join()).not.toContain('s3cr3t');

  const [{ args, stdin }] = saved.json.commands;
  expect((await runTool(args, { stdin })).stderr).toContain('pin contains the placeholder [new secret]');
  expect((await runTool(args, { stdin: stdin.replace('[new secret]', 's3cr3t-3') })).exitCode).toBe(0);
  expect(JSON.parse(worker.requests.at(-1)?.body ?? '')).toEqual(stored);
});
