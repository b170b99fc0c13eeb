/** `top` against the embedded broker: rates, single samples as tables or data, and the keys of the live view. */

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ActivityWatch } from '../../../src/admin/cluster/cluster-activity.ts';
import { exact, exactValue, unknown } from '../../../src/admin/completeness/measured.ts';
import type { StopReason } from '../../../src/cli/command.ts';
import { LiveTop } from '../../../src/commands/top/live.ts';
import { type Broker, startBroker } from '../../../src/entry/broker.ts';
import { type Client, connect } from '../../../src/entry/client.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import { commandContext, MemoryOutput, runTool } from '../../support/run-tool.ts';

let broker: Broker;
let client: Client;
let env: Record<string, string>;

const kts = (line: string) => runTool(line.split(' '), { env });

beforeAll(async () => {
  broker = await startBroker();
  env = { KTS_BOOTSTRAP_SERVER: broker.bootstrapServers };
  client = connect({ bootstrapServers: broker.bootstrapServers });
  await client.createTopics(['orders', 'quiet'].map((name) => ({ name, partitions: 2 })));
  await client.admin.alterGroupOffsets('billing', [{ topic: 'orders', partition: 0, offset: 0 }]);
});

afterAll(async () => {
  await client?.close();
  await broker?.stop();
});

it('computes rates from two samples', async () => {
  const watch = new ActivityWatch(client.admin.cluster);
  const first = await watch.sample();
  expect(first.topics[0]).toMatchObject({
    topic: 'orders',
    partitions: 2,
    unhealthy: 0,
    messagesPerSecond: unknown([]),
  });
  await using producer = client.producer();
  await producer.sendAll(
    'orders',
    Array.from({ length: 500 }, () => ({ partition: 0, value: 'x'.repeat(100) })),
  );
  const { topics, brokers, groups } = await watch.sample();
  const [orders, quiet] = topics;
  const messagesPerSecond = (orders && exactValue(orders.messagesPerSecond)) ?? 0;
  expect(messagesPerSecond).toBeGreaterThan(1);
  expect(orders && exactValue(orders.bytesPerSecond)).toBeGreaterThan(100 * messagesPerSecond);
  expect(quiet).toMatchObject({ messagesPerSecond: exact(0), bytesPerSecond: exact(0), sizeBytes: exact(0) });
  expect(brokers).toMatchObject([{ leads: 4, isController: true, messagesPerSecond: orders?.messagesPerSecond }]);
  expect(groups).toMatchObject([{ id: 'billing', lag: exact(500) }]);
});

describe('a single sample', () => {
  it('prints three tables without a terminal', async () => {
    const run = await kts('top --interval 0.1');
    expect(run).toMatchObject({ exitCode: 0, stderr: '' });
    expect(run.stdout).toMatch(/^TOPIC +MSG\/S .*\norders +0 .*\nGROUP +LAG .*\nBROKER +MSG\/S/s);
  });

  it('prints data with --output', async () => {
    const data = JSON.parse((await kts('top -d 0.1 --output json')).stdout);
    expect(data.topics[0]).toMatchObject({ topic: 'orders', partitions: 2, messagesPerSecond: 0 });
    expect(data.groups[0]).toMatchObject({ group: 'billing' });
    expect((await kts('top -d 0')).exitCode).toBe(2);
    expect((await kts('top orders')).exitCode).toBe(2);
  });
});

describe('the live view', () => {
  async function watched(events: readonly (string | StopReason)[]) {
    const log: string[] = [];
    let press: (key: string) => void = () => undefined;
    let stop: (why: StopReason) => void = () => undefined;
    const output = new MemoryOutput({ terminal: { columns: 80, rows: 24 } });
    const terminal = {
      columns: 80,
      rows: 24,
      onResize: () => () => log.push('resize'),
      takeScreen: () => {
        log.push('taken');
        return () => log.push('given back');
      },
      onKey: (pressed: (key: string) => void) => {
        press = pressed;
        return () => log.push('keys');
      },
    };
    const context = commandContext({
      output,
      onStart: (stopIt) => {
        stop = stopIt;
      },
    });
    const running = new LiveTop({
      context,
      terminal,
      watch: new ActivityWatch(client.admin.cluster),
      everyMs: 50,
    }).run();
    while (output.chunks.length === 0) await new Promise((resolve) => nodeRuntime.timers.after(5, () => resolve(null)));
    for (const event of events) event.startsWith('SIG') ? stop(event as StopReason) : press(event);
    return { why: await running, log, frames: Buffer.concat(output.chunks).toString().split('\u001b[H').slice(1) };
  }

  it('reacts to keys immediately, and restores the screen', async () => {
    const { why, log, frames } = await watched(['g', 's', 'aq']);
    expect(why).toBeUndefined();
    expect(log).toEqual(['taken', 'resize', 'keys', 'given back']);
    expect(frames).toHaveLength(4);
    expect(frames[0]).toContain('BROKER');
    expect(frames[1]).not.toContain('BROKER');
    expect(frames[3]).toContain('by bytes');
  });

  it('exits on a signal', async () => {
    expect((await watched(['SIGTERM'])).why).toBe('SIGTERM');
    expect((await watched(['\u0003'])).why).toBeUndefined();
  });
});
