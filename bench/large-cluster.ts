/**
 * Measures admin commands on one node with many topics and groups. Each topic has one partition with a few records, and
 * each group is behind in its share of the topics. `--bin` measures the commands of another build against this build's node.
 * Run: node bench/large-cluster.ts [--topics N] [--groups N] [--runs N] [--bin FILE]
 */
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { parseArgs } from 'node:util';
import { type Broker, KTS_BIN, withKtsBroker } from './harness/broker.ts';
import { fillTopics } from './harness/many-topics.ts';
import { range } from './harness/offsets.ts';
import { killPrograms, run, settleDisk } from './harness/programs.ts';
import { type Figures, medianFigures } from './harness/results.ts';

const WEEK_MS = 604_800_000;
const TIMEOUT_MS = 600_000;
const REPORT_USAGE = path.join(import.meta.dirname, 'harness/report-usage.cjs');

const { values } = parseArgs({
  options: {
    topics: { type: 'string' },
    groups: { type: 'string' },
    runs: { type: 'string', default: '3' },
    bin: { type: 'string' },
  },
});
const topics = range(Number(values.topics ?? 5_000)).map((index) => `topic-${index}`);
const groupCount = Number(values.groups ?? 1_000);
const directory = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-bench-'));

/** Each run lowers the retention of every topic, for which `apply` also checks the records that would expire. */
function clusterFile(runIndex: number): string {
  const file = path.join(directory, 'cluster.yaml');
  const configs = `{ retention.ms: ${WEEK_MS - runIndex - 1} }`;
  const lines = topics.map((name) => `  - { name: ${name}, partitions: 1, configs: ${configs} }\n`);
  fs.writeFileSync(file, `version: 1\ntopics:\n${lines.join('')}`);
  return file;
}

const COMMANDS: Readonly<Record<string, (runIndex: number) => string[]>> = {
  lag: () => ['lag'],
  top: () => ['top'],
  describe: () => ['consumer-groups', '--describe', '--all-groups'],
  apply: (runIndex) => ['apply', clusterFile(runIndex)],
  backup: (runIndex) => ['backup', 'create', path.join(directory, `backup-${runIndex}`)],
};

/** Returns the median seconds, CPU seconds and peak memory in MB. The command must exit with 0. */
async function measure(broker: Broker, argsOf: (runIndex: number) => string[]): Promise<Figures[string]> {
  const runs: Figures[string][] = [];
  for (const runIndex of range(Number(values.runs))) {
    const command = ['--require', REPORT_USAGE, values.bin ?? KTS_BIN, ...argsOf(runIndex), '-b', broker.bootstrap];
    settleDisk();
    const { stdout, wallMs } = await run(process.execPath, command, { timeoutMs: TIMEOUT_MS });
    runs.push({ seconds: Math.round(wallMs) / 1_000, ...JSON.parse(stdout.slice(stdout.lastIndexOf('{'))) });
  }
  return medianFigures(runs);
}

try {
  await withKtsBroker(directory, async (broker) => {
    await fillTopics(broker, topics, groupCount);
    const figures: Record<string, Figures[string]> = {};
    for (const [name, argsOf] of Object.entries(COMMANDS))
      figures[`large-cluster-${name}`] = await measure(broker, argsOf);
    console.table(figures);
  });
} finally {
  killPrograms();
  fs.rmSync(directory, { recursive: true, force: true });
}
