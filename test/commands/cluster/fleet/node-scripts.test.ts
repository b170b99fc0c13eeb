/** Runs the scripts that find a node on this machine, against processes that only have a node's command line. */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { factsOf } from '../../../../src/commands/cluster/fleet/host-facts.ts';
import { type FleetNode, LOCAL_HOST } from '../../../../src/commands/cluster/fleet/inventory.ts';
import { pidScript } from '../../../../src/commands/cluster/fleet/node-scripts.ts';
import { ownProcesses } from '../../../../src/runtime/node/node-children.ts';
import { nodeRuntime } from '../../../../src/runtime/node/node-runtime.ts';

let folder: string;
let child: ChildProcess | undefined;

beforeEach(() => {
  folder = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-fleet-'));
  fs.writeFileSync(path.join(folder, 'server.properties'), '');
});

afterEach(() => {
  child?.kill('SIGKILL');
  fs.rmSync(folder, { recursive: true, force: true });
});

function start(program: string): string {
  const file = path.join(folder, 'server.properties');
  const words = ['kafka.Kafka', file, '--override', 'ssl.key.password=sesame-7'];
  child = spawn(process.execPath, ['-e', `${program}; setInterval(() => {}, 1000)`, 'kts.js', ...words]);
  return file;
}

const HIDDEN = `process.title = ['java', ...process.argv.slice(1, -1), 'ssl.key.password=[hidden]'].join(' ')`;

it.skipIf(process.platform === 'win32').each([
  ['its command line', '', 'sesame-7'],
  ['its redacted command line', HIDDEN, '[hidden]'],
])('finds a node by %s', async (_, program, shown) => {
  const script = pidScript({ file: start(program) } as FleetNode);
  const words = () =>
    ownProcesses()
      .find(({ pid }) => pid === child?.pid)
      ?.words.at(-1);
  await vi.waitFor(() => expect(words()).toBe(`ssl.key.password=${shown}`), { timeout: 30_000, interval: 20 });
  const runScript = () => spawnSync('sh', ['-s'], { input: script, encoding: 'utf8' }).stdout;
  await vi.waitFor(() => expect(runScript()).toBe(`pid ${child?.pid}\n`), { timeout: 30_000, interval: 50 });
});

it.skipIf(process.platform === 'win32')(
  'finds the log directory in a properties file with CRLF line endings',
  async () => {
    const file = path.join(folder, 'server.properties');
    const data = path.join(folder, 'data');
    fs.writeFileSync(file, `node.id=1\r\nlog.dirs=${data}\r\n`);
    fs.mkdirSync(data);
    fs.writeFileSync(path.join(data, 'meta.properties'), 'cluster.id=abc\nnode.id=1\n');
    const context = { env: process.env, runtime: nodeRuntime };
    const node = { host: LOCAL_HOST, run: 'kts', file } as FleetNode;
    const { disks } = await factsOf(context, node);
    expect(disks).toMatchObject([{ directory: data, clusterId: 'abc', nodeId: '1' }]);
  },
);
