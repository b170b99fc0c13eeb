/** An upgrade replaces the package's files under a running node, which must keep serving every API. */
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Home, kts, makeHome, type RunningNode, startNode, TARGET } from './support/node.ts';

const ROOT = path.resolve(import.meta.dirname, '../../..');
const copy = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-replaced-'));

let home: Home;
let node: RunningNode;

beforeAll(async () => {
  for (const name of ['bin', 'dist', 'package.json']) {
    fs.cpSync(path.join(ROOT, name), path.join(copy, name), { recursive: true });
  }
  fs.symlinkSync(path.join(ROOT, 'node_modules'), path.join(copy, 'node_modules'));
  home = await makeHome();
  node = await startNode(home, TARGET, path.join(copy, 'bin/kts.js'));
});

afterAll(async () => {
  await node?.stop();
  home?.remove();
  fs.rmSync(copy, { recursive: true, force: true });
});

async function answered(args: readonly string[], input?: string): Promise<string> {
  const { code, stdout, stderr } = await kts([...args, '--bootstrap-server', home.bootstrap], input);
  expect({ code, stderr: code === 0 ? '' : stderr }).toEqual({ code: 0, stderr: '' });
  return stdout;
}

it.skipIf(TARGET === 'kafka')('a node whose files were removed serves APIs that it has not used yet', async () => {
  // This needs the coordinators, which are loaded last.
  await answered(['consumer-groups', '--list']);
  fs.rmSync(path.join(copy, 'dist'), { recursive: true });
  await answered(['topics', '--create', '--topic', 't']);
  await answered(['console-producer', '--topic', 't'], 'one\ntwo\n');
  const read = ['console-consumer', '--topic', 't', '--group', 'g', '--from-beginning', '--max-messages', '2'];
  expect(await answered(read)).toBe('one\ntwo\n');
  expect(await answered(['consumer-groups', '--describe', '--group', 'g'])).toMatch(/ 2 +2 +0 /);
  await answered(['configs', '--describe', '--entity-type', 'brokers', '--entity-name', '1', '--all']);
  expect(node.output()).not.toMatch(/ERROR/);
});
