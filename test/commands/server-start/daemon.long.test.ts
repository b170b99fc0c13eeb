/** `-daemon` with real processes: the command that the user typed reports a start that fails. */
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { KTS_SOURCE } from '../../support/kts-source.ts';
import { KTS } from '../../support/process-isolation.ts';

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
