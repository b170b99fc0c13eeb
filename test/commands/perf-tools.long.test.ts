/** The performance tools in default mode. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { StopReason } from '../../src/cli/command.ts';
import { Home } from '../server/node-harness.ts';
import { runTool, type ToolOptions } from '../support/run-tool.ts';

const home = new Home();
let bootstrap: string;

beforeAll(async () => {
  const { node } = await home.start();
  bootstrap = `127.0.0.1:${node.listeners.find(({ name }) => name === 'PLAINTEXT')?.port}`;
  await kts(['topics', '--create', 'load']);
});

afterAll(() => home.remove());

const kts = (args: readonly string[], options: ToolOptions = {}) =>
  runTool([...args, '--bootstrap-server', bootstrap], options);

const endOf = async (topic: string) => Number((await kts(['get-offsets', topic])).stdout.trim().split(':').at(-1));

describe('producer-perf-test', () => {
  it('needs only a topic, and sends the reported number of records', async () => {
    const run = await kts(['producer-perf-test', 'load', '--num-records', '2000', '--output', 'json']);
    const result = JSON.parse(run.stdout);
    expect(result).toMatchObject({ records: 2000, failed: 0 });
    expect(result.latencyMs.p50).toBeLessThanOrEqual(result.latencyMs.p99);
    expect(result.latencyMs.p99).toBeLessThanOrEqual(result.latencyMs.max + 0.1);
    expect(await endOf('load')).toBe(2000);
  });

  it('does not exceed the requested rate', async () => {
    const args = ['producer-perf-test', 'load', '--num-records', '100', '--throughput', '500', '--output', 'json'];
    const result = JSON.parse((await kts(args)).stdout);
    expect(result.recordsPerSecond).toBeLessThan(520);
  });

  it('sends nothing with a rate of 0, until it is stopped', async () => {
    const before = await endOf('load');
    let stop: (why: StopReason) => void = () => undefined;
    const args = ['producer-perf-test', 'load', '--throughput', '0', '--warmup-records', '1'];
    const onStart = (given: typeof stop) => {
      stop = given;
    };
    // Send the signal repeatedly, because the command may not have installed its handler yet.
    const pressing = setInterval(() => stop('SIGINT'), 300);
    const run = await kts(args, { onStart });
    clearInterval(pressing);
    expect(run).toMatchObject({ exitCode: 130, stdout: expect.stringContaining('0 records sent') });
    expect(await endOf('load')).toBe(before);
  });

  it('sends in transactions of the given duration', async () => {
    await kts(['topics', '--create', 'grouped']);
    const load = ['producer-perf-test', 'grouped', '--num-records', '200', '--throughput', '1000'];
    const run = await kts([...load, '--transaction-duration-ms', '50', '--output', 'json']);
    expect(JSON.parse(run.stdout)).toMatchObject({ records: 200, failed: 0 });
    const listed = await kts(['transactions', 'list']);
    expect(listed.stdout).toMatch(/performance-producer-\S+\s.*CompleteCommit/);
    // Each transaction adds a commit marker.
    expect(await endOf('grouped')).toBeGreaterThan(200);
    const all = ['console-consumer', 'grouped', '--from-beginning', '--timeout-ms', '3000', '--max-messages', '200'];
    const read = await kts([...all, '--isolation-level', 'read_committed']);
    expect(read.stdout.trim().split('\n')).toHaveLength(200);
  });
});

describe('consumer-perf-test', () => {
  it('reads all records, or the requested number', async () => {
    const end = await endOf('load');
    const run = await kts(['consumer-perf-test', 'load', '--output', 'json']);
    expect(JSON.parse(run.stdout)).toMatchObject({ records: end, bytes: end * 100 });
    const text = await kts(['consumer-perf-test', 'load', '--num-records', '1', '--hide-header']);
    expect(text.stdout).toMatch(/^\d{4}-\d\d-\d\d [\d:]+, \d{4}-\d\d-\d\d [\d:]+(?:, \d+(?:\.\d{4})?){8}\n$/);
  });

  it('prints no interval reports while no records arrive', async () => {
    const detailed = ['--show-detailed-stats', '--reporting-interval', '1', '--hide-header'];
    const args = ['consumer-perf-test', '--topic', 'load', '--num-records', '1', '--from-latest', '--timeout', '300'];
    const run = await kts([...args, ...detailed], { mode: 'strict' });
    expect(run.stdout).toMatch(/^WARNING: Exiting before consuming the expected number of records.*\n$/);
  });

  it('warns when fewer records arrive than requested, and rejects an invalid regex', async () => {
    const args = ['consumer-perf-test', 'load', '--num-records', '1000000', '--timeout', '100'];
    const run = await kts(args);
    expect(run).toMatchObject({
      exitCode: 0,
      stderr: expect.stringContaining('stopped before reading all requested records'),
    });
    expect((await kts(['consumer-perf-test', '--include', 'lo(ad'])).exitCode).not.toBe(0);
  });
});

describe('e2e-latency', () => {
  it('needs only a topic, and reports the latencies', async () => {
    const run = await kts(['e2e-latency', 'load', '--num-records', '50', '--output', 'json']);
    const { records, latencyMs } = JSON.parse(run.stdout);
    expect(records).toBe(50);
    expect(latencyMs.p50).toBeLessThanOrEqual(latencyMs.max + 0.1);
  });

  it('stops immediately on SIGINT', async () => {
    let stop: (why: StopReason) => void = () => undefined;
    const onStart = (given: typeof stop) => {
      stop = given;
    };
    const args = ['e2e-latency', 'load', '--num-records', '100000000'];
    const run = await kts(args, { onStart, onOutput: () => setImmediate(() => stop('SIGINT')) });
    expect(run.exitCode).toBe(130);
  });
});
