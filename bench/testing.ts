/**
 * Measures the built `kts/testing`: how long a cluster and its events take, and whether many clusters leave anything behind.
 * Run: node bench/testing.ts [--runs N]
 */
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import process from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import type * as ClientApi from '../src/entry/client.ts';
import type * as TestingApi from '../src/entry/testing.ts';
import type { Figures } from './harness/results.ts';
import { median } from './harness/rows.ts';

const OPTIONS = { brokers: 3, topics: { orders: { partitions: 3 } } };
const EVENTS = 10;
const CLUSTERS = { early: 50, middle: 250, late: 450 };

type Samples = Record<string, number[]>;

const built = <Api>(name: string): Promise<Api> => import(new URL(`../dist/${name}.js`, import.meta.url).href);
const megabytes = (bytes: number): number => bytes / 2 ** 20;

/** Runs a group until it has committed a record, and then calls `use` while its member is still polling. */
async function withGroup(cluster: TestingApi.TestCluster, use: () => Promise<unknown>): Promise<void> {
  const { connect } = await built<typeof ClientApi>('client');
  await using client = connect({ ...cluster.clientSettings().kts, logger: null });
  await client.producer().send({ topic: 'orders', value: 'tea' });
  const options = {
    groupId: 'readers',
    groupProtocol: 'classic',
    heartbeatIntervalMs: 10,
    autoCommitIntervalMs: 10,
  } as const;
  const consumer = client.consumer({ ...options, offsetReset: 'earliest', fetchMaxWaitMs: 10 });
  consumer.subscribe(['orders']);
  let isPolling = true;
  const polling = (async () => {
    while (isPolling) await consumer.poll(10);
  })();
  await cluster.waitForNoLag('readers');
  await use();
  isPolling = false;
  await polling;
}

async function times(): Promise<Samples> {
  const samples: Samples = {};
  async function timed<T>(name: string, work: () => Promise<T>): Promise<T> {
    const startedMs = performance.now();
    const result = await work();
    samples[name] = [...(samples[name] ?? []), performance.now() - startedMs];
    return result;
  }
  const { startCluster } = await timed('import', () => built<typeof TestingApi>('testing'));
  const start = () => startCluster(OPTIONS);
  await using cluster = await timed('first', start);
  samples['memory'] = [megabytes(process.memoryUsage.rss())];
  for (let event = 0; event < EVENTS; event++) {
    await withGroup(cluster, async () => {
      await timed('move', () => cluster.moveLeader('orders'));
      await timed('rebalance', () => cluster.rebalance('readers'));
    });
    await timed('reset', () => cluster.reset());
  }
  for (let event = 0; event < EVENTS; event++) {
    const leader = await cluster.leaderOf('orders');
    await timed('kill', () => cluster.killBroker(leader));
    await timed('restart', () => cluster.restartBroker(leader));
  }
  for (let event = 0; event < EVENTS; event++) await (await timed('start', start)).stop();
  return samples;
}

async function growth(): Promise<Figures> {
  const { startCluster } = await built<typeof TestingApi>('testing');
  const figures: Record<string, Figures[string]> = {};
  let started = 0;
  for (const [name, count] of Object.entries(CLUSTERS)) {
    for (; started < count; started++) {
      await using cluster = await startCluster(OPTIONS);
      await withGroup(cluster, async () => {});
    }
    // Sockets close asynchronously.
    await sleep(1_000);
    globalThis.gc?.();
    const { heapUsed, rss } = process.memoryUsage();
    const open = { files: fs.readdirSync('/proc/self/fd').length, handles: process.getActiveResourcesInfo().length };
    figures[`testing-${name}`] = { heap: megabytes(heapUsed), rss: megabytes(rss), ...open };
  }
  return figures;
}

function inChild<Result>(name: string): Result {
  const args = ['--expose-gc', import.meta.filename, '--child', name];
  return JSON.parse(execFileSync(process.execPath, args, { encoding: 'utf8' })) as Result;
}

function main(): void {
  const { values } = parseArgs({ options: { runs: { type: 'string', default: '9' } } });
  const runs = Array.from({ length: Number(values.runs) }, () => inChild<Samples>('times'));
  const rows = Object.keys(runs[0] ?? {}).map((name) => {
    const all = runs.flatMap((samples) => samples[name] ?? []);
    return [`testing-${name}`, { median: median(all), slowest: Math.max(...all) }];
  });
  const figures = { ...Object.fromEntries(rows), ...inChild<Figures>('growth') };
  console.table(figures);
}

if (process.argv[2] === '--child')
  console.log(JSON.stringify(await (process.argv[3] === 'times' ? times() : growth())));
else main();
