/** The dry runs that remove a node predict the result, or say what they cannot check. */
import { afterAll, expect, it } from 'vitest';
import { startBroker } from '../../src/entry/broker.ts';
import { freePort } from '../support/free-port.ts';
import { runTool } from '../support/run-tool.ts';

const controller = `127.0.0.1:${await freePort()}`;
const broker = await startBroker({ properties: { listeners: `PLAINTEXT://127.0.0.1:0,CONTROLLER://${controller}` } });
afterAll(() => broker.stop());

const kts = (line: string) =>
  runTool(line.replace('CONTROLLER', `--bootstrap-controller ${controller}`).split(' '), {
    env: { KTS_BOOTSTRAP_SERVER: broker.bootstrapServers },
  });

it.each([
  ['cluster unregister --id 9', 3, 'broker 9 is not registered'],
  ['cluster unregister-controller --id 9 CONTROLLER', 3, 'controller 9 is not registered'],
  ['cluster unregister-controller --id 1', 4, 'is the active controller'],
  ['cluster unregister-controller --id 1 CONTROLLER', 4, 'is the active controller'],
  ['metadata-quorum remove-controller -i 1 -d AAAAAAAAAAAAAAAAAAAAAg', 4, 'the quorum is static'],
])('predicts the failure of %s', async (line, exitCode, text) => {
  expect(await kts(`${line} --dry-run`)).toMatchObject({ exitCode, stdout: '', stderr: expect.stringContaining(text) });
  expect(await kts(line)).toMatchObject({ exitCode });
});

it.each([
  ['unregister --id 1', /^$/],
  ['unregister --id 9 CONTROLLER', /^kts: .*cannot check that broker 9 .* --bootstrap-server\n$/],
  ['unregister-controller --id 9', /^kts: .*cannot check that controller 9 .* --bootstrap-controller\n$/],
])('says whether it has checked the id of cluster %s', async (line, notice) => {
  expect(await kts(`cluster ${line} --dry-run`)).toMatchObject({ exitCode: 0, stderr: expect.stringMatching(notice) });
});
