/**
 * Measures the dashboard: page weight, message latency, search throughput, lists and diagnosis of a large cluster, and its
 * idle cost.
 * Run: node bench/dashboard.ts [--megabytes N] [--topics N] [--groups N] [--idle-seconds N] [--only NAME,...]
 * The names are idle, page, messages and lists.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import { get } from 'node:http';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { parseArgs } from 'node:util';
import { type Client, connect } from '../src/entry/client.ts';
import { KTS_BIN } from './harness/broker.ts';
import { cleanEnvironment, cpuSeconds, residentMegabytes, run, sleep } from './harness/programs.ts';
import { median } from './harness/rows.ts';

const RUNS = 5;
const RECORD = Buffer.from(JSON.stringify({ status: 'paid', note: 'lorem ipsum '.repeat(81) }).padEnd(1_000));
const LISTS = ['topics', 'topics?sort=-sizeBytes', 'groups', 'groups?sort=name', 'overview', 'flow', 'search?q=1'];

const { values } = parseArgs({
  options: {
    megabytes: { type: 'string' },
    topics: { type: 'string' },
    groups: { type: 'string' },
    'idle-seconds': { type: 'string', default: '30' },
    only: { type: 'string', default: 'idle,page,messages,lists' },
  },
});
const options = { megabytes: '1000', topics: '5000', groups: '10000', ...values };
const home = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-dashboard-'));
const children = new Set<ChildProcess>();

function report(name: string, figure: string, target: string): void {
  console.log(`${name.padEnd(52)}${figure.padStart(24)}   ${target}`);
}

async function timeOf(work: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await work();
  return performance.now() - startMs;
}

async function medianTimeOf(work: () => Promise<unknown>): Promise<number> {
  const times: number[] = [];
  for (let i = 0; i < RUNS; i++) times.push(await timeOf(work));
  return median(times);
}

function launch(...args: string[]) {
  const env = { ...cleanEnvironment(), XDG_DATA_HOME: home };
  const child = spawn(process.execPath, [KTS_BIN, ...args], { env, stdio: ['ignore', 'pipe', 'inherit'] });
  children.add(child);
  const exited = once(child, 'exit').then(() => children.delete(child));
  let output = '';
  child.stdout.on('data', (bytes: Buffer) => {
    output += bytes;
  });
  return {
    pid: child.pid as number,
    /** Waits for a line that starts with `label`, and returns the rest of it. */
    async printed(label: string): Promise<string> {
      for (;;) {
        const rest = new RegExp(`^${label} (.+)\\n`, 'm').exec(output)?.[1];
        if (rest !== undefined) return rest;
        if (!children.has(child)) throw new Error(`kts ${args[0]} ended before it printed '${label}'`);
        await Promise.race([once(child.stdout, 'data'), exited]);
      }
    },
    async stop(): Promise<void> {
      child.kill('SIGKILL');
      await exited;
    },
  };
}

async function startNode(hasDashboard: boolean) {
  const directory = fs.mkdtempSync(path.join(home, 'node-'));
  const overrides = ['offsets.topic.num.partitions=5', `kts.ui.port=${hasDashboard ? 0 : -1}`];
  const startMs = performance.now();
  const args = ['--port', '0', '--data-dir', directory, ...overrides.flatMap((pair) => ['--override', pair])];
  const node = launch('server-start', ...args);
  const bootstrapServers = await node.printed('listening on');
  const readyMs = performance.now() - startMs;
  const url = hasDashboard ? await node.printed('dashboard:') : '';
  const stop = () => node.stop().then(() => fs.rmSync(directory, { recursive: true }));
  return { pid: node.pid, bootstrapServers, readyMs, url, [Symbol.asyncDispose]: stop };
}

async function startDashboard(bootstrapServers: string) {
  const { pid, printed, stop } = launch('ui', '--port', '0', '--cluster', `local=${bootstrapServers}`);
  return { pid, url: await printed('dashboard:'), [Symbol.asyncDispose]: stop };
}

async function call<Result>(url: string, route: string, body?: object): Promise<Result> {
  const init = body && { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
  const response = await fetch(`${url}/api/clusters/local/${route}`, init);
  if (!response.ok) throw new Error(`${route}: ${await response.text()}`);
  return (await response.json()) as Result;
}

/** `fetch` would decompress the body. */
async function transferredBytes(url: string): Promise<number> {
  const [response] = await once(get(url, { headers: { 'accept-encoding': 'gzip' } }), 'response');
  let bytes = 0;
  for await (const chunk of response) bytes += chunk.length;
  return bytes;
}

async function produce(client: Client, topic: string, megabytes: number): Promise<void> {
  await using producer = client.producer();
  const records = Array.from({ length: 1_000 }, () => ({ value: RECORD }));
  let left = megabytes;
  const lane = async () => {
    while (left-- > 0) await producer.sendAll(topic, records);
  };
  await Promise.all([lane(), lane(), lane(), lane()]);
}

async function measureIdle(): Promise<void> {
  const megabytes = Math.min(200, Number(options.megabytes));
  const seconds = Number(options['idle-seconds']);
  const sides = [false, true].map((hasDashboard) => ({ hasDashboard, starts: [] as number[], rates: [] as number[] }));
  for (let i = 0; i < 3; i++) {
    for (const { hasDashboard, starts, rates } of sides) {
      await using node = await startNode(hasDashboard);
      await using client = connect({ bootstrapServers: node.bootstrapServers });
      await client.createTopics([{ name: 'load', partitions: 3 }]);
      starts.push(node.readyMs);
      rates.push(megabytes / ((await timeOf(() => produce(client, 'load', megabytes))) / 1000));
    }
  }
  const pair = (field: 'starts' | 'rates') => sides.map((side) => median(side[field]).toFixed(0)).join(' / ');
  report('node start, without / with the dashboard', `${pair('starts')} ms`, 'unchanged');
  report('produce rate, without / with the dashboard', `${pair('rates')} MB/s`, 'unchanged');
  await using node = await startNode(true);
  await call(node.url, 'overview');
  await sleep(seconds * 200);
  const before = cpuSeconds(node.pid);
  await sleep(seconds * 1000);
  const share = ((cpuSeconds(node.pid) - before) / seconds) * 100;
  report('idle node with its dashboard', `${share.toFixed(2)} % of a core`, 'under 1 %');
}

async function measurePage(): Promise<void> {
  await using node = await startNode(true);
  const { url } = node;
  const assets = [...(await (await fetch(url)).text()).matchAll(/"(assets\/[^"]+)"/g)].map(([, name]) => name);
  let sizes: number[] = [];
  const firstMs = await timeOf(async () => {
    const page = await transferredBytes(url);
    sizes = [page, ...(await Promise.all(assets.map((name) => transferredBytes(`${url}/${name}`))))];
    await transferredBytes(`${url}/api/session`);
    await call(url, 'overview');
  });
  const kilobytes = sizes.reduce((sum, size) => sum + size) / 1000;
  report('first page, compressed', `${kilobytes.toFixed(0)} KB`, 'under 300 KB');
  report('first page and its data, without rendering', `${firstMs.toFixed(0)} ms`, 'under 300 ms');
}

async function measureMessages(): Promise<void> {
  const megabytes = Number(options.megabytes);
  await using node = await startNode(false);
  const { bootstrapServers } = node;
  await using client = connect({ bootstrapServers });
  await client.createTopics(['empty', 'full'].map((name) => ({ name, partitions: 3 })));
  await produce(client, 'full', megabytes);
  await using dashboard = await startDashboard(bootstrapServers);
  const search = (topic: string, body: object) =>
    call<{ remaining: object[] }>(dashboard.url, `topics/${topic}/messages/search`, body);
  const newest: Record<string, { ms: number }> = {};
  for (const topic of ['empty', 'full']) {
    const ms = await medianTimeOf(() => search(topic, {}));
    report(`newest 50 messages of ${topic === 'full' ? megabytes : 0} MB`, `${ms.toFixed(0)} ms`, 'under 100 ms');
    newest[`ui-newest-${topic}`] = { ms };
  }
  const searchMs = await medianTimeOf(async () => {
    let page = await search('full', { where: 'needle' });
    while (page.remaining.length > 0) page = await search('full', { where: 'needle', remaining: page.remaining });
  });
  // One match keeps the exit code of grep at 0.
  await client.producer().send({ topic: 'full', value: 'needle' });
  const grep = [KTS_BIN, 'grep', 'needle', 'full', '--bootstrap-server', bootstrapServers];
  const grepMs = await medianTimeOf(() => run(process.execPath, grep));
  const rate = (ms: number) => (megabytes / ms) * 1000;
  const rates = [searchMs, grepMs].map((ms) => rate(ms).toFixed(0)).join(' / ');
  report('text search, dashboard / kts grep', `${rates} MB/s`, `${(grepMs / searchMs).toFixed(2)}; at least 0.7`);
}

/** Every topic has a record and every group has not read it, so that the dashboard must measure each group's lag. */
async function createLargeCluster(bootstrapServers: string): Promise<void> {
  await using client = connect({ bootstrapServers });
  const topics = Array.from({ length: Number(options.topics) }, (_, i) => `topic-${i}`);
  const producer = client.producer();
  for (let at = 0; at < topics.length; at += 500) {
    const names = topics.slice(at, at + 500);
    await client.createTopics(names.map((name) => ({ name, partitions: 1 })));
    await Promise.all(names.map((topic) => producer.send({ topic, value: RECORD })));
  }
  let next = 0;
  const lane = async () => {
    for (let i = next++; i < Number(options.groups); i = next++) {
      const topic = topics[i % topics.length] as string;
      await client.admin.alterGroupOffsets(`group-${i}`, [{ topic, partition: 0, offset: 0 }]);
    }
  };
  await Promise.all(Array.from({ length: 50 }, lane));
}

async function measureLists(): Promise<void> {
  await using node = await startNode(false);
  await createLargeCluster(node.bootstrapServers);
  await using dashboard = await startDashboard(node.bootstrapServers);
  const { url, pid } = dashboard;
  const firstMs = await timeOf(() => call(url, 'groups'));
  const { total } = await call<{ total: number }>(url, 'groups');
  report(`first list of ${options.topics} topics and ${total} groups`, `${firstMs.toFixed(0)} ms`, '');
  let peakMegabytes = 0;
  const times = LISTS.map((): number[] => []);
  const cpuBefore = cpuSeconds(pid);
  for (let round = 0; round < RUNS; round++) {
    // The pause outlasts a snapshot, so the measurement includes the requests that wait for a new one.
    await sleep(2_500);
    for (const [i, route] of LISTS.entries()) times[i]?.push(await timeOf(() => call(url, route)));
    peakMegabytes = Math.max(peakMegabytes, residentMegabytes(pid));
  }
  for (const [i, route] of LISTS.entries()) {
    const all = times[i] as number[];
    report(
      `${route}, median / slowest`,
      `${median(all).toFixed(0)} / ${Math.max(...all).toFixed(0)} ms`,
      'under 500 ms',
    );
  }
  report(
    'dashboard CPU time for one round of these lists',
    `${((cpuSeconds(pid) - cpuBefore) / RUNS).toFixed(2)} s`,
    '',
  );
  report('dashboard memory', `${peakMegabytes.toFixed(0)} MB`, 'under 300 MB');
  const diagnosisTimes: number[] = [];
  for (let round = 0; round < RUNS; round++) {
    await sleep(2_500);
    diagnosisTimes.push(await timeOf(() => call(url, 'diagnosis')));
  }
  const diagnosis = { ms: median(diagnosisTimes), slowestMs: Math.max(...diagnosisTimes) };
  report(
    'diagnosis, median / slowest',
    `${diagnosis.ms.toFixed(0)} / ${diagnosis.slowestMs.toFixed(0)} ms`,
    'under 1000 ms',
  );
}

const MEASUREMENTS = new Map(
  Object.entries({ idle: measureIdle, page: measurePage, messages: measureMessages, lists: measureLists }),
);

try {
  for (const name of options.only.split(',')) {
    const measurement = MEASUREMENTS.get(name);
    if (measurement === undefined) throw new Error(`unknown measurement '${name}'`);
    await measurement();
  }
} finally {
  for (const child of children) child.kill('SIGKILL');
  fs.rmSync(home, { recursive: true, force: true });
}
