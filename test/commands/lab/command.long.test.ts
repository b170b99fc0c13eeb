import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import http from 'node:http';
import os from 'node:os';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { LabState } from '../../../src/addons/lab/api-types.ts';
import { shellWords } from '../../../src/base/shell-words.ts';
import { runTool } from '../../support/run-tool.ts';

const KTS = path.join(import.meta.dirname, '../../../bin/kts.js');
const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-test-lab-'));
const children: ChildProcess[] = [];
const directories = () => fs.readdirSync(folder).filter((name) => name.startsWith('kts-lab-'));
let url: string;

async function startLab(...args: string[]): Promise<{ child: ChildProcess; url: string }> {
  const env = { ...process.env, TMPDIR: folder, BROWSER: path.join(folder, 'browser'), KAFKA_LISTENERS: 'ignored' };
  const child = spawn(process.execPath, [KTS, 'lab', '--port', '0', ...args], {
    env,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  children.push(child);
  const [output] = await once(child.stdout, 'data');
  return { child, url: /http:\S+/.exec(String(output))?.[0] ?? '' };
}

async function post(route: string, body: unknown, headers = {}): Promise<[number, string]> {
  const request = http.request(new URL(route, url), { method: 'POST', headers });
  const [response] = await once(request.end(typeof body === 'string' ? body : JSON.stringify(body)), 'response');
  return [response.statusCode, await text(response)];
}

const state = async (query = {}): Promise<LabState> => JSON.parse((await post('/api/state', query))[1]);

beforeAll(async () => {
  fs.writeFileSync(path.join(folder, 'browser'), '#!/bin/sh\necho "$1" >> "$0.log"\n', { mode: 0o755 });
  ({ url } = await startLab());
});

afterAll(() => {
  for (const child of children) child.kill('SIGKILL');
  fs.rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
});

it('opens its page, which loads only its own files', async () => {
  await expect.poll(() => fs.readFileSync(path.join(folder, 'browser.log'), 'utf8')).toBe(`${url}\n`);
  const page = await fetch(url);
  expect(page.headers.get('content-security-policy')).toContain("default-src 'none'");
  const script = await fetch(`${url}/${/src="(.*?)"/.exec(await page.text())?.[1]}`);
  expect(await script.text()).toContain('api/');
});

it.each([
  { host: 'other.example' },
  { origin: 'http://other.example' },
  { origin: 'null' },
  { 'sec-fetch-site': 'same-site' },
])('rejects an action with the header %o', async (headers) => {
  expect((await post('/api/action', { type: 'kill', node: 1 }, headers))[0]).toBe(403);
  expect((await state()).nodes[0]?.isRunning).toBe(true);
});

it.each<[number, string, unknown]>([
  [400, 'must be a JSON object', '{'],
  [400, 'type must be one of reset', { type: 'constructor' }],
  [400, 'did you mean node?', { type: 'kill', nod: 1 }],
  [400, 'needs acks=all', { type: 'send', topic: 'orders', records: [{ value: 'A' }], acks: 1, idempotent: true }],
  [400, 'lower count or valueBytes', { type: 'sendMany', topic: 'orders', count: 1_000_000, valueBytes: 101 }],
  [404, 'there is no node 7', { type: 'cutOff', node: 7 }],
  [404, "there is no consumer 'x'", { type: 'poll', name: 'x' }],
  [409, 'already exists', { type: 'createTopic', topic: 'orders' }],
  [409, 'cleanup.policy=compact', { type: 'compact', topic: 'orders' }],
  [413, 'with a Kafka client', 'x'.repeat(70_000)],
])('responds with %i: %s', async (status, message, body) => {
  expect(await post('/api/action', body)).toEqual([status, expect.stringContaining(message)]);
  expect((await state()).events.filter(({ kind }) => kind === 'action')).toEqual([]);
});

it('shows the request that repeats a fault, and stays readable during a reset', async () => {
  await post('/api/action', { type: 'pause', node: 2 }, { origin: url });
  const [route = '', , body] = shellWords((await state()).actions[0]?.command ?? '').slice(-3);
  const reset = post('/api/action', { type: 'reset' });
  const query = { files: { topic: 'orders', partition: 0 }, quorum: {} };
  for (let now = await state(query); now.files !== null; now = await state(query)) expect(now.nodes).toHaveLength(6);
  await reset;
  await post(route, body);
  expect((await state()).nodes[1]?.isPaused).toBe(true);
});

it.each(['--port', '--ui-port'])('reports a %s that is in use', async (option) => {
  const { port } = new URL(url);
  const { exitCode, stderr } = await runTool(['lab', '--no-open', option, port]);
  expect([exitCode, stderr]).toEqual([1, expect.stringContaining(`port ${port} is in use`)]);
});

it("removes its data and that of a killed lab, but not a running lab's", async () => {
  const running = directories();
  const { child: killed } = await startLab('--no-open');
  killed.kill('SIGKILL');
  await once(killed, 'exit');
  expect(directories()).toHaveLength(2);
  const { child } = await startLab('--no-open');
  child.kill('SIGINT');
  expect(await once(child, 'exit')).toEqual([0, null]);
  expect(directories()).toEqual(running);
});
