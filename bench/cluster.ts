/**
 * Benchmarks three kts nodes against three Apache Kafka nodes. The clusters take turns, because six nodes at once would
 * overload the machine.
 * Run: npm run bench:cluster -- --help
 */
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { parseArgs } from 'node:util';
import { fetchKafka, KAFKA_VERSION } from '../scripts/foreign-programs.ts';
import { type Engine, TestCluster } from '../test/e2e/cluster/support/nodes.ts';
import { CLUSTER_LOADS, type ClusterLoad } from './cluster/loads.ts';
import { settleDisk, touchMemory, within } from './harness/programs.ts';
import { checkRecordable, figuresOf, recordFigures } from './harness/results.ts';
import { headLine, judge, type Outcome, outcomeLine, type Runs } from './harness/rows.ts';

const USAGE = `npm run bench:cluster -- [--only NAME,...] [--quick] [--engine kts|kafka] [--kts DIR] [--json FILE] [--record FILE]

  --only NAME,...   only these: ${Object.keys(CLUSTER_LOADS).join(', ')}
  --quick           a fifth of each load, one run of each
  --engine NAME     only this cluster
  --kts DIR         run the kts nodes from another built checkout
  --json FILE       every run of every row
  --record FILE     add the medians to a result file, such as bench/results.json
`;

const RUN_TIMEOUT_MS = 900_000;

type Readings = Map<string, Partial<Record<Engine, number[]>>>;

function options() {
  const { values } = parseArgs({
    options: {
      only: { type: 'string' },
      quick: { type: 'boolean', default: false },
      engine: { type: 'string' },
      kts: { type: 'string' },
      json: { type: 'string' },
      record: { type: 'string' },
      help: { type: 'boolean', default: false },
    },
  });
  checkRecordable(values, ['quick', 'kts']);
  const names = values.only?.split(',') ?? Object.keys(CLUSTER_LOADS);
  const unknown = names.find((name) => CLUSTER_LOADS[name] === undefined);
  if (unknown !== undefined) throw new Error(`there is no load '${unknown}'\n\n${USAGE}`);
  return { ...values, names };
}

const say = (text: string) => process.stderr.write(`  ${text}\n`);

type Options = ReturnType<typeof options>;

async function measure(engine: Engine, names: readonly string[], given: Options, jars: string, readings: Readings) {
  const isQuick = given.quick;
  const build = given.kts === undefined ? {} : { ktsBin: path.resolve(given.kts, 'bin/kts.js') };
  const cluster = await TestCluster.make({
    nodes: [1, 2, 3].map((id) => ({ id, engine, ...build })),
    java: 'own',
    properties: { 'offsets.topic.num.partitions': '5', 'log.segment.delete.delay.ms': '1000' },
  });
  let topics = 0;
  try {
    for (const name of names) await CLUSTER_LOADS[name]?.configure?.(cluster);
    await cluster.startAll();
    for (const name of names) {
      const load = CLUSTER_LOADS[name] as ClusterLoad;
      const warmUps = isQuick || load.runs === 1 ? 0 : (load.warmUps ?? 1);
      const rounds = warmUps + (isQuick ? 1 : load.runs);
      for (let round = 1; round <= rounds; round++) {
        say(`${engine}: ${name}, run ${round} of ${rounds}`);
        settleDisk();
        touchMemory(os.tmpdir());
        const record = (key: string, value: number) => {
          say(`${engine}: ${key} ${value.toFixed(2)}`);
          if (round <= warmUps) return;
          const runs = readings.get(key) ?? {};
          readings.set(key, { ...runs, [engine]: [...(runs[engine] ?? []), value] });
        };
        const topicName = () => `bench-${++topics}`;
        try {
          const bench = { cluster, jars, isQuick, record, say, topicName };
          await within(load.timeoutMs ?? RUN_TIMEOUT_MS, 'the run', load.run(bench));
        } catch (error) {
          say(`${engine}: ${name}: ${(error as Error).stack}`);
          process.exitCode = 1;
          break;
        }
      }
    }
  } finally {
    // The files are removed later. After tens of thousands of deletions ext4 creates files several times more slowly
    // for minutes, which would penalize the second engine.
    await cluster.halt();
  }
}

/** Groups the loads by cluster: those with the default properties share one. */
function byCluster(names: readonly string[]): string[][] {
  const configured = names.filter((name) => CLUSTER_LOADS[name]?.configure !== undefined);
  const shared = names.filter((name) => !configured.includes(name));
  return [shared, ...configured.map((name) => [name])].filter((group) => group.length > 0);
}

function report(names: readonly string[], readings: Readings): Outcome[] {
  process.stdout.write(`${headLine()}\n`);
  const outcomes = names.flatMap((name) =>
    (CLUSTER_LOADS[name] as ClusterLoad).rows.map((row) => judge(row, (readings.get(row.key) ?? {}) as Runs)),
  );
  for (const outcome of outcomes) process.stdout.write(`${outcomeLine(outcome)}\n`);
  return outcomes;
}

async function main(): Promise<void> {
  const given = options();
  if (given.help) {
    process.stdout.write(USAGE);
    return;
  }
  const jars = fetchKafka();
  if (jars === null) throw new Error("Kafka's tools make the load: they need java, and mvn once for the jars");
  const cpu = os.cpus();
  process.stdout.write(
    `three nodes of kts, three of Apache Kafka ${KAFKA_VERSION}; ${cpu.length} x ${cpu[0]?.model.trim()}, ` +
      `${Math.round(os.totalmem() / 2 ** 30)} GiB, Node ${process.version}; medians${given.quick ? ', quick' : ''}\n\n`,
  );
  const readings: Readings = new Map();
  for (const engine of ['kafka', 'kts'] as const) {
    if (given.engine !== undefined && given.engine !== engine) continue;
    for (const names of byCluster(given.names)) {
      await measure(engine, names, given, jars, readings).catch((error: Error) => {
        say(`${engine}: ${names.join()}: ${error.message}`);
        process.exitCode = 1;
      });
    }
  }
  const outcomes = report(given.names, readings);
  if (given.json !== undefined) fs.writeFileSync(given.json, `${JSON.stringify(outcomes, null, 2)}\n`);
  if (given.record !== undefined) recordFigures(given.record, figuresOf(outcomes, 'cluster-'));
}

for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(130));
try {
  await main();
  process.exit();
} catch (error) {
  process.stderr.write(`${(error as Error).message}\n`);
  process.exit(1);
}
