/** `-daemon` with real processes: the command that the user typed reports a start that fails. */

import { execFile, spawnSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { afterEach, beforeEach, expect, it, onTestFinished } from 'vitest';
import { TestCluster } from '../../server/cluster-harness.ts';
import { KTS_SOURCE } from '../../support/kts-source.ts';
import { KTS } from '../../support/process-isolation.ts';
import { runTool } from '../../support/run-tool.ts';

let root: string;

beforeEach(() => {
  root = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-daemon-'));
});

afterEach(() => fs.rmSync(root, { recursive: true, force: true }));

it.each([
  ['default', {}, 1],
  ['strict', { KTS_STRICT: '1' }, 0],
])('prints the cause in %s mode', (_, mode, status) => {
  const file = path.join(root, 'server.properties');
  fs.writeFileSync(file, 'process.roles=broker\nnode.id=one\n');
  const env = { ...process.env, ...mode, KTS_SOURCE, LOG_DIR: path.join(root, 'logs'), TMPDIR: root };
  const result = spawnSync(process.execPath, [KTS, 'server-start', '-daemon', file], { env, encoding: 'utf8' });
  expect(result).toMatchObject({ status, stdout: '' });
  expect(result.stderr).toContain('the node did not start: Invalid value one for configuration node.id');
  expect(fs.readdirSync(root).filter((name) => name.startsWith('kts-start'))).toEqual([]);
});

it.each([
  ['PLAINTEXT', 'belongs to a different cluster'],
  ['SSL', 'compare the ssl and sasl keys'],
])('fails for a broker that the controller rejects over %s', async (protocol, cause) => {
  const cluster = await TestCluster.of({ 1: ['controller'] }, {});
  onTestFinished(() => cluster.remove());
  await cluster.start();
  const file = path.join(root, 'server.properties');
  const lines = [
    'process.roles=broker',
    'node.id=2',
    'listeners=PLAINTEXT://127.0.0.1:0',
    'controller.listener.names=CONTROLLER',
    `listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:${protocol}`,
    `controller.quorum.voters=1@${cluster.member(1).controllerAddress}`,
    `log.dirs=${path.join(root, 'data').replaceAll('\\', '/')}`,
  ];
  fs.writeFileSync(file, lines.join('\n'));
  await runTool(['storage', 'format', '-t', 'AAm4mKBFQvmNMZ2rQ0aQ3A', '-c', file]);
  const env = { ...process.env, KTS_SOURCE, LOG_DIR: path.join(root, 'logs'), TMPDIR: root };
  const started = promisify(execFile)(process.execPath, [KTS, 'server-start', '-daemon', file], { env });
  await expect(started).rejects.toMatchObject({ code: 1, stderr: expect.stringContaining(cause) });
});
