/** The load is an open loop: a record's latency is measured from its due time. */
import process from 'node:process';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { describe, expect, it } from 'vitest';
import { StopRequest } from '../../../src/cli/perf/stop-request.ts';
import type { BulkWriter } from '../../../src/client/producer/bulk-writer.ts';
import { numbers } from '../../../src/commands/producer-perf-test/payloads.ts';
import { sendLoad } from '../../../src/commands/producer-perf-test/send-load.ts';
import type { Timers } from '../../../src/runtime/runtime.ts';

describe('sendLoad', () => {
  it("keeps each record's due time while the producer is blocked", async () => {
    let nowMs = 0;
    const later = (ms: number, run: () => void) => {
      nowMs += ms;
      queueMicrotask(run);
      return { cancel: () => undefined };
    };
    const timers: Timers = { after: later, soon: (run) => void later(0, run) };
    const due: number[] = [];
    const bulk = {
      tick: () => undefined,
      // The buffer is full for one second when the third record is sent.
      record: () => due.length !== 3 || nowMs >= 1000,
      room: async () => {
        nowMs += 1000;
      },
    } as unknown as BulkWriter;
    const context = { runtime: { timers }, onStop: () => () => undefined };
    using stop = new StopRequest(context as unknown as ConstructorParameters<typeof StopRequest>[0]);
    const load = { records: 6, rate: 100, key: () => null, value: numbers() };
    const waiterOf = ({ dueMs }: { readonly dueMs: number }) => {
      due.push(dueMs);
      return { ended: () => undefined };
    };
    await sendLoad({ clock: { nowMs: () => nowMs, monotonicMs: () => nowMs }, timers }, bulk, load, { waiterOf, stop });
    expect(due).toEqual([0, 10, 20, 30, 40, 50]);
    expect(nowMs).toBeGreaterThan(1000);
  });

  it("stops when it is interrupted while the producer's buffer is full", async () => {
    let ask: (why: 'SIGINT') => void = () => undefined;
    const context = {
      runtime: {},
      onStop: (stop: typeof ask) => {
        ask = stop;
        return () => undefined;
      },
    };
    using stop = new StopRequest(context as unknown as ConstructorParameters<typeof StopRequest>[0]);
    const room = () => {
      queueMicrotask(() => ask('SIGINT'));
      return new Promise<void>(() => undefined);
    };
    const bulk = { tick: () => undefined, record: () => false, room } as unknown as BulkWriter;
    const load = { records: 6, rate: undefined, key: () => null, value: numbers() };
    const clock = { nowMs: () => 0, monotonicMs: () => 0 };
    const parts = { waiterOf: () => ({ ended: () => undefined }), stop };
    await sendLoad({ clock, timers: {} as Timers }, bulk, load, parts);
    expect(stop.exitCode).toBe(130);
  });
});

it('StopRequest retains no memory for completed waits', async () => {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  const context = { runtime: {}, onStop: () => () => undefined };
  using stop = new StopRequest(context as unknown as ConstructorParameters<typeof StopRequest>[0]);
  const usedBytes = async (waits: number) => {
    for (let i = 0; i < waits; i++) await stop.until(Promise.resolve());
    collect();
    return process.memoryUsage().heapUsed;
  };
  const before = await usedBytes(100);
  // At 1,000 records per second there are 1,000 waits per second.
  expect((await usedBytes(50_000)) - before).toBeLessThan(5_000_000);
});
