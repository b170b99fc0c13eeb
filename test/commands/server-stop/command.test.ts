/**
 * Tests which nodes `server-stop` selects. Only dry runs are used, because a real run would stop every node of this
 * user.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { runTool } from '../../support/run-tool.ts';

/** Unique, even if the same test runs concurrently. */
const NODE_ID = String(1_000_000 + process.pid);

let scratch: string;
let known: ChildProcess;
let unknown: ChildProcess;

/** Starts a process that looks like a node. */
async function startAs(file: string): Promise<ChildProcess> {
  const child = spawn(process.execPath, [join(scratch, 'kts.js'), 'kafka.Kafka', file, '--override', 'a=b'], {
    cwd: scratch,
  });
  await new Promise((resolve) => child.stdout.once('data', resolve));
  return child;
}

const meant = async (...words: string[]) =>
  (await runTool(['server-stop', '--dry-run', ...words])).stdout.match(/\d+/g);

beforeAll(async () => {
  scratch = mkdtempSync(join(tmpdir(), 'kts-stop-'));
  writeFileSync(join(scratch, 'kts.js'), "console.log('up'); setInterval(() => undefined, 1000);");
  writeFileSync(join(scratch, 'node.properties'), `process.roles=broker\nnode.id=${NODE_ID}\n`);
  [known, unknown] = await Promise.all([startAs('node.properties'), startAs('gone.properties')]);
});

afterAll(() => {
  known?.kill();
  unknown?.kill();
  if (scratch !== undefined) rmSync(scratch, { recursive: true, force: true });
});

it('finds a node by its id', async () => {
  expect(await meant('--node-id', NODE_ID)).toEqual([String(known.pid)]);
});

it('stops only the nodes that the arguments name', async () => {
  symlinkSync(scratch, join(scratch, 'link'));
  for (const word of [NODE_ID, join(scratch, 'node.properties'), join(scratch, 'link/node.properties')])
    expect(await meant(word)).toEqual([String(known.pid)]);
  expect(await meant(NODE_ID, join(scratch, 'gone.properties'))).toHaveLength(2);
});

it('accepts the path as the node was started with it, from any directory', async () => {
  expect(await meant('--node-id', NODE_ID, 'node.properties')).toEqual([String(known.pid)]);
});

it.each(['stop', 'a=b'])('stops nothing if the argument %s names no node', async (word) => {
  expect(await runTool(['server-stop', '--dry-run', NODE_ID, word])).toMatchObject({ exitCode: 3, stdout: '' });
});

it("does not assume node 1 or the controller role if the node's file cannot be read", async () => {
  expect(await meant()).toContain(String(unknown.pid));
  expect((await meant('--node-id', '1')) ?? []).not.toContain(String(unknown.pid));
  expect((await meant('--process-role', 'controller')) ?? []).not.toContain(String(unknown.pid));
});
