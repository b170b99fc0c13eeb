/** How `metadata-quorum add-controller` reads the controller's properties file. The strict messages are Kafka 4.4's. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { freePort } from '../../support/free-port.ts';
import { runTool, type ToolOptions } from '../../support/run-tool.ts';

const bootstrap = `127.0.0.1:${await freePort()}`;
const folder = mkdtempSync(join(tmpdir(), 'kts-quorum-'));
const file = join(folder, 'controller.properties');
const DIRECTORY_ID = '4L6g3nShT-eMCtK--X86sw';
const HINT = '. Is this a valid controller configuration file?';
const VALID = {
  'node.id': '4',
  'process.roles': 'controller',
  'log.dirs': folder,
  listeners: 'CONTROLLER://:9093',
  'controller.listener.names': 'controller',
};

writeFileSync(join(folder, 'meta.properties'), `version=1\nnode.id=4\ndirectory.id=${DIRECTORY_ID}\n`);
mkdirSync(join(folder, 'old'));
writeFileSync(join(folder, 'old/meta.properties'), 'version=1\nnode.id=4\n');

afterAll(() => rmSync(folder, { recursive: true, force: true }));

const quorum = (config: string, args: readonly string[], mode: ToolOptions['mode'] = 'strict') =>
  runTool(['metadata-quorum', '--bootstrap-server', bootstrap, '--command-config', config, ...args], { mode });

function add(changes: Record<string, string | undefined>, mode?: ToolOptions['mode']) {
  const entries = Object.entries({ ...VALID, ...changes }).filter(([, value]) => value !== undefined);
  writeFileSync(file, entries.map(([key, value]) => `${key}=${value}\n`).join(''));
  return quorum(file, ['add-controller', '--dry-run'], mode);
}

it.each([
  [{ 'node.id': undefined }, `node.id not found in configuration file${HINT}`],
  [{ 'node.id': 'four' }, 'For input string: "four"'],
  [{ 'node.id': '-1' }, `node.id was negative in configuration file${HINT}`],
  [{ 'process.roles': 'broker' }, `process.roles did not contain 'controller' in configuration file${HINT}`],
  [{ 'log.dirs': undefined }, `Neither metadata.log.dir nor log.dirs were found${HINT}`],
  [{ 'metadata.log.dir': `${folder}/none` }, `Unable to read meta.properties from ${folder}/none`],
  [{ 'metadata.log.dir': `${folder}/old` }, `No directory id found in ${folder}/old`],
  [{ listeners: 'CONTROLLER:9093' }, 'Unable to parse CONTROLLER:9093 to a broker endpoint'],
  [{ 'controller.listener.names': undefined }, `controller.listener.names was not found${HINT}`],
  [{ 'controller.listener.names': 'other' }, 'Cannot find information about controller listener name: OTHER'],
])('strict mode rejects a file with %o', async (changes, message) => {
  expect(await add(changes)).toMatchObject({ exitCode: 1, stdout: '', stderr: `${message}\n` });
});

it('strict mode needs only the keys that identify the controller', async () => {
  const start = `DRY RUN of adding controller 4 with directory id ${DIRECTORY_ID} and endpoints: `;
  expect((await add({})).stdout).toBe(`${start}CONTROLLER://localhost:9093\n`);
  expect((await add({ 'advertised.listeners': 'CONTROLLER://[::1]:1' })).stdout).toBe(`${start}CONTROLLER://[::1]:1\n`);
});

it.each(['describe', 'add-controller'])('strict mode reports a missing file before running %s', async (subcommand) => {
  const missing = join(folder, 'missing');
  const stderr = `Properties file ${missing} does not exist.\n`;
  expect(await quorum(missing, [subcommand])).toMatchObject({ exitCode: 1, stderr });
});

it("default mode rejects a broker's file", async () => {
  const { exitCode, stderr } = await add({ 'process.roles': 'broker' }, 'default');
  expect([exitCode, stderr]).toEqual([1, expect.stringContaining(`${file} does not configure a controller`)]);
});
