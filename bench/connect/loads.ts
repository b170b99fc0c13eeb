/** The loads of bench/connect.ts. Each one returns the readings of one engine. */
import { range } from '../harness/offsets.ts';
import { peakMegabytes } from '../harness/programs.ts';
import type { Figures } from '../harness/results.ts';
import { median, percentile } from '../harness/rows.ts';
import { CapturedTable } from './captured-table.ts';
import { type Setup, type WorkerEngine, WorkerProcess } from './worker-process.ts';

const STARTS = 3;
const WARM_UP_SHARE = 0.2;
const TRANSACTION_ROWS = 100;
const IDLE_COMMITS = 200;
/** A prime number, so that the commits are not in phase with a worker's timers. */
const IDLE_INTERVAL_MS = 127;

type Readings = Figures[string];

/** The first start creates the internal topics and fills the caches, and is not measured. */
export async function measureStart(setup: Setup, engine: WorkerEngine): Promise<Readings> {
  await using worker = await WorkerProcess.make(setup, engine);
  const times: number[] = [];
  for (const _ of range(1 + STARTS)) {
    times.push(await worker.start());
    await worker.stop();
  }
  return { start: median(times.slice(1)) };
}

/** Measures from the first new record to the last, which leaves out the connector's start. CPU time is per million rows. */
async function measurePhase(table: CapturedTable, name: string, earlierRows: number): Promise<Readings> {
  const [from, to] = [await table.reach(earlierRows + 1), await table.reach()];
  const rows = to.records - from.records;
  return {
    [name]: (rows * 1_000) / (to.ms - from.ms),
    [`${name}-cpu`]: ((to.cpuSeconds - from.cpuSeconds) * 1e6) / rows,
  };
}

async function snapshotAndStream(table: CapturedTable, rows: number): Promise<Readings> {
  await table.insert(rows);
  await table.startConnector();
  const snapshot = await measurePhase(table, 'snapshot', 0);
  await table.insertBacklog(rows, TRANSACTION_ROWS);
  return { ...snapshot, ...(await measurePhase(table, 'stream', rows)) };
}

export async function measureCapture(setup: Setup, engine: WorkerEngine, rows: number): Promise<Readings> {
  await using worker = await WorkerProcess.make(setup, engine);
  await worker.start();
  const warmUp = await CapturedTable.create(setup, worker);
  await snapshotAndStream(warmUp, Math.ceil(rows * WARM_UP_SHARE));
  await warmUp.delete();

  const table = await CapturedTable.create(setup, worker);
  const rates = await snapshotAndStream(table, rows);
  const latencies = await table.latencies(IDLE_COMMITS, IDLE_INTERVAL_MS);
  const memory = peakMegabytes(worker.pid);
  await table.verifyRecords();
  await table.delete();
  return { ...rates, memory, 'idle-median': median(latencies), 'idle-p99': percentile(latencies, 0.99) };
}

export async function measureIncremental(setup: Setup, engine: WorkerEngine, rows: number): Promise<Readings> {
  await using worker = await WorkerProcess.make(setup, engine);
  await worker.start();
  const measure = async (count: number): Promise<Readings> => {
    const table = await CapturedTable.create(setup, worker);
    await table.insert(count);
    await table.startIncrementalSnapshot();
    const rates = await measurePhase(table, 'incremental', 0);
    await table.verifyRecords();
    await table.delete();
    return rates;
  };
  await measure(Math.ceil(rows * WARM_UP_SHARE));
  return { ...(await measure(rows)), 'incremental-memory': peakMegabytes(worker.pid) };
}

/** One kts worker streams the transaction that fills the table, while another one takes the table's snapshot. */
export async function measureLarge(setup: Setup, rows: number): Promise<Readings> {
  await using streamWorker = await WorkerProcess.make(setup, 'kts');
  await using snapshotWorker = await WorkerProcess.make(setup, 'kts');
  await Promise.all([streamWorker.start(), snapshotWorker.start()]);
  const streamed = await CapturedTable.create(setup, streamWorker);
  await streamed.startConnector();
  await streamed.insertBacklog(rows);
  const copied = await streamed.forWorker(snapshotWorker);
  await copied.startConnector();
  await Promise.all([streamed.reach(), copied.reach()]);
  const [transaction, table] = [peakMegabytes(streamWorker.pid), peakMegabytes(snapshotWorker.pid)];
  await Promise.all([streamed.delete(), copied.delete()]);
  return { 'large-table': table, 'large-transaction': transaction };
}
