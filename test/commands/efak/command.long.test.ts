/** EFAK's start script, as written by `kts shims`. */
import { execFile } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { expect, it, onTestFinished } from 'vitest';
import { startBroker } from '../../../src/entry/broker.ts';
import { Caller } from '../../addons/dashboard/server/access/support.ts';
import { KTS_VARIABLES } from '../../support/kts-source.ts';

const KTS = path.resolve(import.meta.dirname, '../../../bin/kts.js');

function run(file: string, ...args: string[]): Promise<{ code: unknown; text: string }> {
  return new Promise((resolve) => {
    execFile(file, args, { env: { ...KTS_VARIABLES } }, (error, out, err) =>
      resolve({ code: error?.code ?? 0, text: err + out }),
    );
  });
}

it('starts, reports and stops the dashboard of system-config.properties', async () => {
  await using broker = await startBroker();
  const home = fs.realpathSync(fs.mkdtempSync(path.join(os.tmpdir(), 'kts efak-')));
  const ke = (action: string) => run(path.join(home, 'bin/ke.sh'), action);
  onTestFinished(async () => {
    await ke('stop');
    fs.rmSync(home, { recursive: true });
  });
  await run(process.execPath, KTS, 'shims', path.join(home, 'bin'));
  expect(await ke('start')).toEqual({ code: 1, text: expect.stringContaining('set KE_HOME') });
  const lines = ['efak.zk.cluster.alias=a', `a.efak.bootstrap.servers=${broker.bootstrapServers}`, 'efak.webui.port=0'];
  fs.mkdirSync(path.join(home, 'conf'));
  fs.writeFileSync(path.join(home, 'conf/system-config.properties'), [...lines, 'efak.driver=x'].join('\r\n'));

  const started = await run(path.join(home, 'bin/efak-server.sh'), 'start');
  expect(started).toEqual({ code: 0, text: expect.stringContaining('are ignored: efak.driver\n') });
  const caller = new Caller(`http://127.0.0.1:${/started at \S+:(\d+)/.exec(started.text)?.[1]}`);
  expect(await caller.status('GET /session')).toBe(401);
  await caller.signIn('admin', '123456', 'long-enough');
  const overview = async () => (await caller.call('GET /clusters/a/overview')).json;
  await expect.poll(overview, { timeout: 60_000 }).toMatchObject({ brokers: [{ isOnline: true }] });

  expect(await ke('status')).toEqual({ code: 0, text: expect.stringContaining('is running at') });
  expect(await ke('stop')).toEqual({ code: 0, text: 'The dashboard has stopped.\n' });
  expect(await ke('status')).toEqual({ code: 1, text: 'The dashboard is not running.\n' });
});
