/** Benchmarks kts and Apache Kafka side by side on this machine. Run: npm run bench -- --help */

import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { parseArgs } from 'node:util';
import { fetchKafka, installKcat, KAFKA_VERSION, OLD_VERSIONS_KAFKA } from '../scripts/foreign-programs.ts';
import { KTS_VERSION } from '../src/base/versions.ts';
import { type Engine, KTS_BIN } from './harness/broker.ts';
import { combinePasses, comparison, passOrders } from './harness/passes.ts';
import { checkRecordable, figuresOf, recordFigures } from './harness/results.ts';
import { headLine, type Outcome, outcomeLine } from './harness/rows.ts';
import { Session, type SharedLoad } from './harness/session.ts';
import { acls } from './loads/acls.ts';
import { addedBrokers } from './loads/added-brokers.ts';
import { backlogElsewhere, backlogNeighbour, wideBacklogNeighbour, wideBacklogWithThreads } from './loads/backlog.ts';
import { clean1k, clean100 } from './loads/cleaner.ts';
import { clientState } from './loads/client-state.ts';
import { codec } from './loads/codec.ts';
import { commands, short } from './loads/commands.ts';
import { threadsCost, tlsCost } from './loads/cpu-by-route.ts';
import {
  compressedProduceCost,
  fetchBesideCopyLoop,
  perfTestCost,
  produceBesideBareServer,
} from './loads/cpu-per-gb.ts';
import { pacedRequestCost, requestBesideBareServer } from './loads/cpu-per-request.ts';
import { decodeLoad } from './loads/decode.ts';
import { describe } from './loads/describe.ts';
import { drain } from './loads/drain.ts';
import { consume1k, consume100, consumeCold, kcatDefaults, kcatRaised } from './loads/fetch.ts';
import { groupCommits } from './loads/group-commits.ts';
import { kerberosLogins } from './loads/kerberos.ts';
import { keyedKcatNeighbour, keyedNeighbour, keyedProducers } from './loads/keyed.ts';
import { latency } from './loads/latency.ts';
import { library } from './loads/library.ts';
import { growth, restart, start } from './loads/lifecycle.ts';
import { members } from './loads/members.ts';
import { memory } from './loads/memory.ts';
import { noNeighbour, partitionsNeighbour, slowDiskNeighbour, zstdNeighbour } from './loads/neighbours.ts';
import { oldConsumer } from './loads/old-consumer.ts';
import { DEFAULT_PARTITIONS, manyPartitions } from './loads/partitions.ts';
import { peakMemory, peakMemoryOverTls } from './loads/peak-memory.ts';
import { growingConnections, kcatProduce, perf1k, perf100, perfLatency, small } from './loads/produce.ts';
import { files } from './loads/queries/files.ts';
import { queries } from './loads/queries/load.ts';
import { DEFAULT_MINUTES, retention } from './loads/retention.ts';
import { schemaCodecs } from './loads/schema-codecs/load.ts';
import { schemaRegistry } from './loads/schema-registry.ts';
import { shareConsume } from './loads/share.ts';
import { tailSourceLoad } from './loads/tail-source.ts';
import { authenticationRate, kcatOverTls, tls } from './loads/tls.ts';
import { tools } from './loads/tools.ts';
import { transactions } from './loads/transactions.ts';
import { adminNeighbour } from './loads/wide-admin.ts';

interface Load {
  readonly needs?: 'java' | 'kcat';
  /** The load runs only if --only names it. */
  readonly isLong?: boolean;
  /** The version of Kafka that the load compares with, if it is not KAFKA_VERSION. */
  readonly kafkaVersion?: string;
  readonly run: (session: Session) => Promise<void>;
}

function shared(name: string, load: SharedLoad, needs?: 'java' | 'kcat'): Load {
  return { ...(needs === undefined ? {} : { needs }), run: (session) => session.measure(name, load) };
}

async function connections(session: Session): Promise<void> {
  for (const count of [1, 10, 100]) await session.measure(`${count} connections`, growingConnections(count));
}

/** The loads in running order. `memory` comes after all loads that use the shared brokers. */
const LOADS: Readonly<Record<string, Load>> = {
  start: { run: start },
  restart: { run: restart },
  describe: shared('describe', describe),
  'perf-1k': shared('perf-1k', perf1k, 'java'),
  'perf-100': shared('perf-100', perf100, 'java'),
  'perf-latency': shared('perf-latency', perfLatency, 'java'),
  'kcat-p': shared('kcat-p', kcatProduce, 'kcat'),
  small: shared('small', small),
  'consume-1k': shared('consume-1k', consume1k, 'java'),
  'consume-100': shared('consume-100', consume100, 'java'),
  'consume-cold': shared('consume-cold', consumeCold, 'java'),
  'old-consumer': { needs: 'java', kafkaVersion: OLD_VERSIONS_KAFKA, run: oldConsumer },
  'share-consume': shared('share-consume', shareConsume, 'java'),
  'kcat-c': {
    needs: 'kcat',
    run: async (session) => {
      await session.measure('kcat-c, raised', kcatRaised);
      await session.measure('kcat-c, defaults', kcatDefaults);
    },
  },
  latency: shared('latency', latency),
  transactions: shared('transactions', transactions),
  members: shared('members', members),
  'clean-100': shared('clean-100', clean100),
  'clean-1k': shared('clean-1k', clean1k),
  'beside-none': shared('beside nobody', noNeighbour),
  'beside-slow-disk': { run: slowDiskNeighbour },
  'beside-partitions': shared('beside 2,000 partitions', partitionsNeighbour),
  'beside-admin': shared('beside requests for 2,000 topics', adminNeighbour),
  'beside-zstd': shared('beside zstd', zstdNeighbour, 'kcat'),
  'beside-backlog': shared('beside a cold backlog', backlogNeighbour, 'kcat'),
  'beside-elsewhere': { needs: 'kcat', run: backlogElsewhere },
  'beside-backlog-8': shared('beside a cold backlog in 8 partitions', wideBacklogNeighbour),
  'beside-threads': { run: wideBacklogWithThreads },
  'beside-keyed': shared('beside keyed writes', keyedNeighbour('none')),
  'beside-keyed-lz4': shared('beside keyed lz4 writes', keyedNeighbour('lz4')),
  'beside-keyed-kcat': shared('beside keyed writes from kcat', keyedKcatNeighbour),
  keyed: shared('50 producers with keys', keyedProducers),
  drain: shared('drain', drain),
  'cpu-produce': shared('CPU per GB, produce', produceBesideBareServer),
  'cpu-perf': shared('CPU per GB, producer-perf-test', perfTestCost),
  'cpu-zstd': shared('CPU per GB, zstd', compressedProduceCost('zstd')),
  'cpu-gzip': shared('CPU per GB, gzip', compressedProduceCost('gzip')),
  'cpu-snappy': shared('CPU per GB, snappy', compressedProduceCost('snappy')),
  'cpu-lz4': shared('CPU per GB, lz4', compressedProduceCost('lz4')),
  'cpu-fetch': shared('CPU per GB, fetch', fetchBesideCopyLoop),
  'cpu-request': shared('CPU per request', requestBesideBareServer),
  'cpu-paced': shared('CPU per request, 1,000 per second', pacedRequestCost),
  'schema-registry': shared('schema-registry', schemaRegistry),
  connections: { run: connections },
  memory: { run: memory },
  codec: { run: codec },
  'schema-codecs': { run: schemaCodecs },
  commands: { needs: 'kcat', run: commands },
  queries: { needs: 'kcat', run: queries },
  files: { run: files },
  short: { needs: 'java', run: short },
  tools: { needs: 'java', run: tools },
  'tail-source': { needs: 'java', run: tailSourceLoad },
  decode: { run: decodeLoad },
  library: { run: library },
  tls: { needs: 'java', run: tls },
  'tls-kcat': { needs: 'kcat', run: kcatOverTls },
  'peak-memory': { run: peakMemory },
  'peak-memory-tls': { run: peakMemoryOverTls },
  'client-state': { isLong: true, run: clientState },
  'cpu-tls': { run: tlsCost },
  'cpu-threads': { run: threadsCost },
  'added-brokers': { run: addedBrokers },
  'log-ins': { run: authenticationRate },
  kerberos: { run: kerberosLogins },
  acls: { run: acls },
  growth: { run: growth },
  commits: { run: groupCommits },
  partitions: { run: manyPartitions },
  retention: { isLong: true, run: retention },
};

const DEFAULT_PASSES = 4;
const DEFAULT_TIMEOUT_SECONDS = 180;

const USAGE = `npm run bench -- [--only NAME,...] [--quick] [--runs N] [--engine kts|kafka] [--against DIR]
              [--scale N] [--partitions N] [--minutes N] [--timeout SECONDS] [--json FILE] [--record FILE]
              [--cpu-prof DIR] [--passes N]

  --only NAME,...   run only these loads: ${Object.keys(LOADS).join(', ')}
  --quick           a fifth of each load, one run each, at most 1,000 partitions
  --runs N          runs per load and broker (default: 3); the median is reported
  --engine NAME     only this broker
  --against DIR     compare with another built kts checkout, or the single executable, instead of Kafka
  --passes N        with --against, repeat everything N times with new brokers, in changing order (default: ${DEFAULT_PASSES})
  --scale N         multiply the size of each load by N (default: 1); the row titles name the full size
  --partitions N    the size of the load 'partitions' (default: ${DEFAULT_PARTITIONS})
  --minutes N       the duration of the load 'retention', which runs only with --only (default: ${DEFAULT_MINUTES})
  --timeout SECONDS give up on a run after this time and continue (default: ${DEFAULT_TIMEOUT_SECONDS}); each step
                    of 'partitions' gets this time per 10,000 partitions
  --json FILE       write all measurements and the machine's details to this file
  --record FILE     add the medians to a result file; bench/publish.ts writes the docs from bench/results.json
  --cpu-prof DIR    write CPU profiles of the kts brokers to this directory (slows kts down)
`;

function numberOption(name: string, text: string | undefined, fallback: number, minimum: number): number {
  const value = Number(text ?? fallback);
  if (Number.isFinite(value) && value >= minimum) return value;
  throw new Error(`--${name} must be a number of at least ${minimum}, not '${text}'`);
}

function options() {
  const { values } = parseArgs({
    options: {
      only: { type: 'string' },
      quick: { type: 'boolean', default: false },
      runs: { type: 'string' },
      engine: { type: 'string' },
      against: { type: 'string' },
      passes: { type: 'string' },
      scale: { type: 'string' },
      partitions: { type: 'string' },
      minutes: { type: 'string' },
      timeout: { type: 'string' },
      json: { type: 'string' },
      record: { type: 'string' },
      'cpu-prof': { type: 'string' },
      help: { type: 'boolean', default: false },
    },
  });
  checkRecordable(values, ['quick', 'against', 'scale', 'minutes', 'cpu-prof']);
  const names = values.only?.split(',') ?? Object.keys(LOADS).filter((name) => !LOADS[name]?.isLong);
  const unknown = names.find((name) => LOADS[name] === undefined);
  if (unknown !== undefined) throw new Error(`there is no load '${unknown}'\n\n${USAGE}`);
  if (values.engine !== undefined && values.engine !== 'kts' && values.engine !== 'kafka') throw new Error(USAGE);
  const runs = Number(values.runs ?? (values.quick ? 1 : 3));
  if (!Number.isInteger(runs) || runs < 1) throw new Error(USAGE);
  const sizes = {
    scale: numberOption('scale', values.scale, values.quick ? 0.2 : 1, 0.01),
    partitions: Math.round(numberOption('partitions', values.partitions, values.quick ? 1000 : DEFAULT_PARTITIONS, 1)),
    minutes: numberOption('minutes', values.minutes, DEFAULT_MINUTES / (values.quick ? 5 : 1), 0.1),
    timeoutMs: 1000 * numberOption('timeout', values.timeout, DEFAULT_TIMEOUT_SECONDS, 1),
  };
  const passes = values.against === undefined ? 1 : numberOption('passes', values.passes, DEFAULT_PASSES, 2);
  if (values.passes !== undefined && passes % 2 !== 0) throw new Error('--passes needs --against and an even number');
  return { ...values, names, runs, passes, sizes };
}

type Options = ReturnType<typeof options>;

function engines(given: Options, jars: string | null): Engine[] {
  const profile = given['cpu-prof'];
  const nodeOptions = profile === undefined ? [] : ['--cpu-prof', `--cpu-prof-dir=${path.resolve(profile)}`];
  const all: Engine[] = [{ name: 'kts', jars: '', bin: KTS_BIN, nodeOptions }];
  if (given.against !== undefined) {
    const bin = path.resolve(given.against, fs.statSync(given.against).isFile() ? '' : 'bin/kts.js');
    all.push({ name: 'former', jars: '', bin, nodeOptions });
  } else if (jars !== null) all.push({ name: 'kafka', jars, bin: '', nodeOptions: [] });
  return all.filter((engine) => given.engine === undefined || engine.name === given.engine);
}

function kafkaVersions(names: readonly string[]): string {
  return [...new Set(names.map((name) => LOADS[name]?.kafkaVersion ?? KAFKA_VERSION))].join(' and ');
}

function machine() {
  const cpu = os.cpus();
  return {
    cpu: cpu[0]?.model.trim() ?? '',
    cores: cpu.length,
    memoryGiB: Math.round(os.totalmem() / 2 ** 30),
    kernel: os.release(),
    node: process.version,
    load: os.loadavg().map((value) => Math.round(value * 100) / 100),
  };
}

async function runAll(
  session: Session,
  names: readonly string[],
  missing: ReadonlySet<string>,
  save: () => void,
): Promise<void> {
  for (const name of names) {
    const load = LOADS[name] as Load;
    if (load.needs !== undefined && missing.has(load.needs)) continue;
    const startedMs = performance.now();
    try {
      await load.run(session);
    } catch (error) {
      session.fail(`${name}: ${(error as Error).message}`);
    }
    session.say(`${name} took ${Math.round((performance.now() - startedMs) / 1000)} s`);
    save();
  }
}

function printComparison(outcomes: readonly Outcome[], passes: number): void {
  const lines = outcomes.map((outcome) => `${outcomeLine(outcome)}  ${comparison(outcome)}`.trimEnd());
  process.stdout.write(`\nThe medians of ${passes} passes:\n${headLine('former')}\n${lines.join('\n')}\n`);
}

async function main(): Promise<void> {
  const given = options();
  if (given.help) {
    process.stdout.write(USAGE);
    return;
  }
  if (given.engine !== 'kafka' && !fs.existsSync(path.join(path.dirname(KTS_BIN), '..', 'dist', 'start.js'))) {
    throw new Error('kts is not built; use npm run bench, which builds it');
  }
  const jars = fetchKafka();
  const kcat = installKcat();
  const missing = new Set([...(jars === null ? ['java'] : []), ...(kcat ? [] : ['kcat'])]);
  const sessions: Session[] = [];
  const leftOut: string[] = [];
  const notes = () => [...sessions.flatMap((session) => session.notes), ...leftOut];
  const outcomes = () => {
    const all = sessions.flatMap((session) => session.outcomes);
    return given.passes === 1 ? all : combinePasses(all);
  };
  const about = machine();
  process.stdout.write(
    `kts and ${given.against === undefined ? `Apache Kafka ${kafkaVersions(given.names)}` : `the kts of ${given.against}`}; ${about.cores} x ${about.cpu}, ${about.memoryGiB} GiB, Linux ${about.kernel}, ` +
      `Node ${about.node}; load ${about.load.join(' ')}; ${given.runs} runs each, medians${given.sizes.scale === 1 ? '' : `, scale ${given.sizes.scale}`}\n\n`,
  );
  // The files are rewritten after each load, so that an interrupted run keeps its results.
  const save = () => {
    if (given.record !== undefined) recordFigures(given.record, figuresOf(outcomes()));
    if (given.json === undefined) return;
    const result = {
      machine: about,
      version: KTS_VERSION,
      quick: given.quick,
      ...given.sizes,
      outcomes: outcomes(),
      notes: notes(),
    };
    fs.writeFileSync(given.json, `${JSON.stringify(result, null, 2)}\n`);
  };
  const interrupted = async () => {
    process.exitCode = 130;
    await sessions.at(-1)?.close();
    process.exit();
  };
  process.once('SIGINT', interrupted);
  process.once('SIGTERM', interrupted);
  for (const order of passOrders(engines(given, jars), given.passes)) {
    if (process.exitCode === 130) return;
    const directory = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-bench-'));
    const session = new Session({
      engines: order,
      jars,
      runs: given.runs,
      quick: given.quick,
      directory,
      ...given.sizes,
    });
    sessions.push(session);
    await runAll(session, given.names, missing, save).finally(() => session.close());
  }
  if (given.passes > 1) printComparison(outcomes(), given.passes);
  for (const [program, what] of [
    ['java', "Apache Kafka's column and the loads of its tools: they need java, and mvn once for the jars"],
    ['kcat', 'the loads of kcat: it is not on this machine and apt could not install it'],
  ] as const) {
    if (missing.has(program)) leftOut.push(`left out: ${what}`);
  }
  if (sessions.some(({ hasFailed }) => hasFailed)) process.exitCode = 1;
  if (notes().length > 0) process.stdout.write(`\n${notes().join('\n')}\n`);
  save();
}

try {
  await main();
} catch (error) {
  process.stderr.write(`${(error as Error).message}\n`);
  process.exitCode = 1;
}
