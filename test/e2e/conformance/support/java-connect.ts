/** Kafka's own Connect worker in distributed mode, with the file connectors and optionally Debezium's. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';
import { type ConnectPlugin, fetchConnect, fetchConnectPlugin } from '../../../../scripts/foreign-programs.ts';
import { freePort } from '../../../support/free-port.ts';

const START_TIMEOUT_MS = 240_000;
const JAVA_OPTIONS = [
  '-Xmx400m',
  '-XX:TieredStopAtLevel=1',
  '-XX:+UseSerialGC',
  '-Duser.timezone=UTC',
  '-Dorg.slf4j.simpleLogger.defaultLogLevel=warn',
];

export interface JavaConnect {
  readonly url: string;
  output(): string;
  /** Returns the parsed response, and throws unless its status is a success. */
  request(method: string, route: string, body?: unknown): Promise<unknown>;
  /** SIGTERM commits the offsets first. */
  stop(signal?: 'SIGTERM' | 'SIGKILL'): Promise<void>;
}

/** Resolves once the worker is healthy. Its group is `connect`, and its topics are `connect-configs` and so on. */
export async function startJavaConnect(
  bootstrapServers: string,
  plugins: readonly ConnectPlugin[] = [],
  overrides: Readonly<Record<string, string>> = {},
): Promise<JavaConnect> {
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-java-connect-'));
  const pluginPath = path.join(folder, 'plugins');
  fs.mkdirSync(pluginPath);
  for (const plugin of plugins) fs.symlinkSync(fetchConnectPlugin(plugin), path.join(pluginPath, plugin));
  const url = `http://127.0.0.1:${await freePort()}`;
  const properties = {
    'bootstrap.servers': bootstrapServers,
    listeners: url,
    'group.id': 'connect',
    'key.converter': 'org.apache.kafka.connect.json.JsonConverter',
    'value.converter': 'org.apache.kafka.connect.json.JsonConverter',
    'config.storage.topic': 'connect-configs',
    'offset.storage.topic': 'connect-offsets',
    'status.storage.topic': 'connect-status',
    'config.storage.replication.factor': '1',
    'offset.storage.replication.factor': '1',
    'status.storage.replication.factor': '1',
    'offset.flush.interval.ms': '500',
    'plugin.path': pluginPath,
    'plugin.discovery': 'service_load',
    ...overrides,
  };
  const file = path.join(folder, 'worker.properties');
  const lines = Object.entries(properties).map(([key, value]) => `${key}=${value}\n`);
  fs.writeFileSync(file, lines.join(''));
  const main = 'org.apache.kafka.connect.cli.ConnectDistributed';
  const child = spawn('java', [...JAVA_OPTIONS, '-cp', path.join(fetchConnect(), '*'), main, file]);
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += text));
  const exited = once(child, 'exit');
  const killAtExit = () => child.kill('SIGKILL');
  process.on('exit', killAtExit);
  const worker: JavaConnect = {
    url,
    output: () => output,
    async request(method, route, body) {
      const headers = { 'content-type': 'application/json' };
      const response = await fetch(url + route, { method, headers, body: body ? JSON.stringify(body) : null });
      const text = await response.text();
      if (!response.ok) throw new Error(`${method} ${route} failed with status ${response.status}: ${text}`);
      return text === '' ? null : JSON.parse(text);
    },
    async stop(signal = 'SIGTERM') {
      child.kill(signal);
      await exited;
      process.off('exit', killAtExit);
      fs.rmSync(folder, { recursive: true, force: true });
    },
  };
  const isHealthy = () => worker.request('GET', '/health').then(Boolean, () => false);
  for (const deadline = Date.now() + START_TIMEOUT_MS; !(await isHealthy()); await sleep(200)) {
    if (child.exitCode === null && Date.now() < deadline) continue;
    await worker.stop('SIGKILL');
    throw new Error(`Kafka Connect did not start:\n${output.slice(-4000)}`);
  }
  return worker;
}
