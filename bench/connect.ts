/**
 * Measures a Connect worker that captures changes from PostgreSQL or MySQL, beside Java's Connect with Debezium. It needs
 * Java, Maven, PostgreSQL or micromamba, and a build of kts. The full size needs 12 GB of disk.
 * Run: node bench/connect.ts [--only start,capture,incremental,large] [--rows 1000000] [--engine kts|java] [--schemas]
 *   [--mysql] [--cpu-prof DIRECTORY]
 */
import { once } from 'node:events';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { parseArgs } from 'node:util';
import { measureCapture, measureIncremental, measureLarge, measureStart } from './connect/loads.ts';
import { startMySql, startPostgres } from './connect/source-database.ts';
import { type Setup, WORKER_ENGINES, type WorkerEngine } from './connect/worker-process.ts';
import { Broker, KTS_BIN } from './harness/broker.ts';
import type { Figures } from './harness/results.ts';

const MIN_ROWS = 10_000;
const LARGE_FACTOR = 5;

const { values } = parseArgs({
  options: {
    only: { type: 'string' },
    rows: { type: 'string' },
    engine: { type: 'string' },
    mysql: { type: 'boolean' },
    schemas: { type: 'boolean' },
    'cpu-prof': { type: 'string' },
  },
});
const rows = Number(values.rows ?? 1_000_000);
if (!Number.isInteger(rows) || rows < MIN_ROWS) throw new Error(`--rows must be an integer of ${MIN_ROWS} or more`);
const engines = WORKER_ENGINES.filter((engine) => engine === (values.engine ?? engine));
if (engines.length === 0) throw new Error(`unknown engine '${values.engine}'; use ${WORKER_ENGINES.join(' or ')}`);

/** Turns each engine's readings into one column of the figures. */
async function compare(measure: (engine: WorkerEngine) => Promise<Figures[string]>): Promise<Figures> {
  const figures: Record<string, Figures[string]> = {};
  for (const engine of engines) {
    for (const [name, value] of Object.entries(await measure(engine))) {
      const key = `${values.mysql ? 'mysql' : 'connect'}-${name}`;
      figures[key] = { ...figures[key], [engine === 'kts' ? 'kts' : 'rival']: value };
    }
  }
  return figures;
}

const LOADS: Readonly<Record<string, (setup: Setup) => Promise<Figures>>> = {
  start: (setup) => compare((engine) => measureStart(setup, engine)),
  capture: (setup) => compare((engine) => measureCapture(setup, engine, rows)),
  incremental: (setup) => compare((engine) => measureIncremental(setup, engine, rows)),
  large: (setup) => compare(async (engine) => (engine === 'kts' ? measureLarge(setup, rows * LARGE_FACTOR) : {})),
};
const loads = (values.only?.split(',') ?? Object.keys(LOADS)).map((name) => {
  const load = LOADS[name];
  if (load === undefined) throw new Error(`unknown load '${name}'; the loads are ${Object.keys(LOADS).join(', ')}`);
  return load;
});

async function runLoads(setup: Setup): Promise<void> {
  await setup.broker.start();
  for (const load of loads) {
    const figures = await load(setup);
    console.table(figures);
  }
}

const directory = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-bench-'));
const broker = await Broker.make({ name: 'kts', jars: '', bin: KTS_BIN, nodeOptions: [] }, directory);
const source = await (values.mysql ? startMySql() : startPostgres());
const profiles = values['cpu-prof'];
const nodeOptions = profiles === undefined ? [] : ['--cpu-prof', `--cpu-prof-dir=${path.resolve(profiles)}`];
const interrupted = ['SIGINT', 'SIGTERM'].map(async (signal) => {
  await once(process, signal);
  throw new Error(`stopped by ${signal}`);
});
try {
  const setup = { broker, source, directory, nodeOptions, hasSchemas: values.schemas === true };
  await Promise.race([runLoads(setup), ...interrupted]);
} finally {
  await Promise.all([broker.kill(), source.server.close()]);
  fs.rmSync(directory, { recursive: true, force: true });
}
