import type { Worker } from 'node:worker_threads';
import { expect, it, onTestFinished, vi } from 'vitest';
import { VALIDATION_WORKER } from '../../../src/broker/produce/pooled-validation.ts';
import type { ValidatedBatch, ValidationRules } from '../../../src/broker/produce/validate-batches.ts';
import { buildBatch } from '../../../src/protocol/batch/batch-builder.ts';
import { readRecords } from '../../../src/protocol/batch/record.ts';
import { CODEC } from '../../../src/protocol/compression/compression.ts';
import { ADVANCE_BYTES, NodeThreadPool } from '../../../src/runtime/node/thread-pool.ts';
import { ManualTime } from '../../support/manual-time.ts';

const RULES: ValidationRules = {
  partition: 'orders-0',
  maxMessageBytes: 1 << 24,
  logAppendTime: true,
  timestampBeforeMaxMs: 0,
  timestampAfterMaxMs: 0,
  nowMs: 0,
  compacted: false,
  compressionType: 'snappy',
  compressionLevel: undefined,
};

function open(worker: string) {
  const onFailure = vi.fn();
  const time = new ManualTime();
  const pool = new NodeThreadPool<ValidationRules[], ValidatedBatch[]>({ worker, maxThreads: 1, onFailure }, time);
  onTestFinished(() => pool.close());
  return { pool, onFailure, time };
}

const IDLE_TASK = { owner: {}, input: [], parts: [], done: () => {} };

it('keeps a long task until the first thread is ready', { timeout: 60_000 }, async () => {
  const { pool } = open(VALIDATION_WORKER);
  expect(await new Promise((done) => pool.start({ ...IDLE_TASK, isLong: true, done }))).toEqual([]);
});

it('runs tasks in a thread, with owners taking turns', { timeout: 60_000 }, async () => {
  const { pool, onFailure } = open(VALIDATION_WORKER);
  expect(pool.start(IDLE_TASK)).toBeNull();
  await vi.waitUntil(() => pool.start(IDLE_TASK), { timeout: 50_000 });
  const finished: string[] = [];
  const run = (owner: object, name: string, compression: number, bytes = 10) =>
    new Promise<void>((resolve) => {
      const parts = [buildBatch([{ key: Buffer.from(name), value: Buffer.alloc(bytes) }], { compression })];
      const done = (output: ValidatedBatch[] | null) => {
        const batch = output?.[0]?.recompressed;
        finished.push(batch ? Buffer.from(readRecords(batch)[0]?.key ?? []).toString() : 'no output');
        resolve();
      };
      pool.start({ owner, input: [RULES], parts, done });
    });
  const [heavy, quiet] = [{}, {}];
  const tasks = [run(heavy, 'h1', CODEC.none, 2 << 20), run(heavy, 'h2', CODEC.gzip), run(heavy, 'h3', CODEC.lz4)];
  pool.start({ ...IDLE_TASK, done: () => finished.push('cancelled') })?.();
  await Promise.all([...tasks, run(quiet, 'q1', CODEC.zstd)]);
  expect(finished).toEqual(['h1', 'h2', 'q1', 'h3']);

  const unfinished = run(heavy, 'h4', CODEC.zstd);
  pool.close();
  await unfinished;
  expect(finished.at(-1)).toBe('no output');
  expect(pool.start(IDLE_TASK)).toBeNull();
  expect(onFailure).not.toHaveBeenCalled();
});

/** Returns a pool whose only thread is ready and idle. */
async function openReady() {
  const opened = open(VALIDATION_WORKER);
  const started = new Promise<Worker>((resolve) => process.once('worker', resolve));
  await new Promise((done) => void vi.waitUntil(() => opened.pool.start({ ...IDLE_TASK, done }), { timeout: 50_000 }));
  /** Resolves to the first byte of the value that the thread has seen, or to null without an output. */
  const run = (fill: number, bytes: number) => {
    const { promise, resolve } = Promise.withResolvers<number | null | undefined>();
    const parts = [buildBatch([{ key: null, value: Buffer.alloc(bytes, fill) }])];
    const done = (output: ValidatedBatch[] | null) =>
      resolve(output && readRecords(output[0]?.recompressed as Uint8Array)[0]?.value?.[0]);
    return Object.assign(promise, { cancel: opened.pool.start({ owner: {}, input: [RULES], parts, done }) });
  };
  return { ...opened, worker: await started, run };
}

it('sends a busy thread one more message if enough is waiting', { timeout: 60_000 }, async () => {
  const { worker, run } = await openReady();
  const sent = vi.spyOn(worker, 'postMessage');
  const results = [run(1, 10)];
  run(0, ADVANCE_BYTES / 2).cancel?.();
  results.push(run(2, ADVANCE_BYTES / 2));
  expect(sent).toHaveBeenCalledTimes(1);
  results.push(run(3, ADVANCE_BYTES / 2), run(4, 2 << 20), run(5, 3 << 20), run(6, 200_000));
  expect(sent).toHaveBeenCalledTimes(2);
  expect(await Promise.all(results)).toEqual([1, 2, 3, 4, 5, 6]);
});

it('returns the tasks of both messages if their thread fails', { timeout: 60_000 }, async () => {
  const { worker, run } = await openReady();
  vi.spyOn(worker, 'postMessage').mockImplementation(() => {});
  const results = [1, 2, 3].map((fill) => run(fill, ADVANCE_BYTES));
  await worker.terminate();
  expect(await Promise.all(results)).toEqual([null, null, null]);
});

it('leaves the work to the caller if no thread can start, and retries at growing intervals', () => {
  const { pool, onFailure, time } = open('broker/produce/removed-worker');
  expect([pool.start(IDLE_TASK), pool.start(IDLE_TASK)]).toEqual([null, null]);
  expect(onFailure).toHaveBeenCalledOnce();
  const failures = [1000, 1000, 1000].map((ms) => {
    time.advance(ms);
    pool.start(IDLE_TASK);
    return onFailure.mock.calls.length;
  });
  expect(failures).toEqual([2, 2, 3]);
});

it('replaces a thread that has failed', { timeout: 60_000 }, async () => {
  const { pool, onFailure, time } = open(VALIDATION_WORKER);
  const started = new Promise<Worker>((resolve) => process.once('worker', resolve));
  pool.start(IDLE_TASK);
  await (await started).terminate();
  expect(onFailure).toHaveBeenCalledOnce();
  time.advance(1000);
  const output = await new Promise((done) => {
    void vi.waitUntil(() => pool.start({ ...IDLE_TASK, done }), { timeout: 50_000 });
  });
  expect(output).toEqual([]);
});
