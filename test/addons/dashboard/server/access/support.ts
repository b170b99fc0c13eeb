/** Starts dashboards with accounts, and calls them as a browser or a script does. */
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import * as http from 'node:http';
import * as https from 'node:https';
import type { AddressInfo } from 'node:net';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { type DashboardOptions, startDashboard } from '../../../../../src/addons/dashboard/server/dashboard.ts';
import { nodeRuntime } from '../../../../../src/runtime/node/node-runtime.ts';
import { runTool } from '../../../../support/run-tool.ts';

export class Caller {
  readonly headers: Record<string, string>;
  readonly #url: string;
  readonly #ca: string | undefined;

  constructor(url: string, headers: Record<string, string> = {}, ca?: string) {
    this.#url = url;
    this.headers = headers;
    this.#ca = ca;
  }

  /** `request` is a method and a path below /api. A session in the response is used from then on. */
  async call(request: string, body?: unknown) {
    const [method, path] = request.split(' ');
    const headers = { 'content-type': 'application/json', ...this.headers };
    const outgoing = (this.#ca ? https : http).request(`${this.#url}/api${path}`, {
      method,
      headers,
      ca: this.#ca,
      agent: false,
    });
    const [response] = (await once(outgoing.end(JSON.stringify(body)), 'response')) as [http.IncomingMessage];
    const content = await text(response);
    const json = response.headers['content-type']?.startsWith('application/json') ? JSON.parse(content) : {};
    const [cookie] = response.headers['set-cookie'] ?? [];
    if (cookie && json.key)
      Object.assign(this.headers, { cookie: cookie.split(';')[0], 'x-kts-session-key': json.key });
    return { status: response.statusCode, text: content, json, cookie };
  }

  async status(request: string, body?: unknown): Promise<number | undefined> {
    return (await this.call(request, body)).status;
  }

  signIn(username: string, password: string, newPassword?: string) {
    return this.call('POST /sign-in/password', { username, password, newPassword });
  }
}

export type Site = Awaited<ReturnType<typeof startSite>>;

/** Without `clusters`, the dashboard shows a cluster that closes every connection. */
export async function startSite(options: Partial<DashboardOptions>) {
  const directory = mkdtempSync(join(tmpdir(), 'kts-access-'));
  const dataFile = join(directory, 'dashboard.db');
  const absent = createServer((socket) => socket.destroy());
  await once(absent.listen(0, '127.0.0.1'), 'listening');
  const bootstrapServers = `127.0.0.1:${(absent.address() as AddressInfo).port}`;
  const clusters = [{ name: 'test', settings: { bootstrapServers } }];
  const log: string[] = [];
  let skippedMs = 0;
  const { clock } = nodeRuntime;
  const runtime = {
    ...nodeRuntime,
    clock: { ...clock, nowMs: () => clock.nowMs() + skippedMs, monotonicMs: () => clock.monotonicMs() + skippedMs },
  };
  const start = (changes = {}) =>
    startDashboard({ runtime, clusters, port: 0, dataFile, log: (line) => log.push(line), ...options, ...changes });
  const cleanUp = () => {
    absent.close();
    rmSync(directory, { recursive: true });
  };
  let dashboard = await start().catch((error) => {
    cleanUp();
    throw error;
  });
  const url = `${options.tls ? 'https' : 'http'}://127.0.0.1:${dashboard.port}`;
  return {
    url,
    log,
    directory,
    bootstrapServers,
    caller: (headers: Record<string, string> = {}, ca?: string) => new Caller(url, headers, ca),
    command: (line: string, stdin = '') =>
      runTool(['ui-access', ...line.split(' '), '--data-file', dataFile], { stdin }),
    skipMinutes(minutes: number) {
      skippedMs += minutes * 60_000;
    },
    /** Returns the new address. */
    async restart(changes: Partial<DashboardOptions>) {
      await dashboard.close();
      dashboard = await start(changes);
      return `http://127.0.0.1:${dashboard.port}`;
    },
    async [Symbol.asyncDispose]() {
      await dashboard.close();
      cleanUp();
    },
  };
}
