/**
 * Compares the output of dump-log and metadata-shell with Kafka's over all files in the log directories of stopped
 * nodes.
 *
 *  KTS_TEST_KAFKA_JARS=JARS node test/e2e/conformance/support/compare-dumps.ts DIRECTORY…
 */
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { setTimeout } from 'node:timers/promises';
import { runTool, type ToolRun } from '../../../support/run-tool.ts';
import { ToolLoop } from './tool-loop.ts';
import type { Finished } from './tools.ts';

const SHOWN_DIFFERENCES = 3;

/** The options for each kind of file. An empty string means no option. */
const DUMPS: readonly (readonly [RegExp, readonly string[]])[] = [
  [/\.log$/, ['', '--deep-iteration', '--print-data-log', '--print-data-log --skip-record-metadata']],
  [/\.(?:time)?index$/, ['', '--index-sanity-check', '--verify-index-only']],
  [/\.(?:txnindex|snapshot)$/, ['']],
  [/__consumer_offsets-.*\.log$/, ['--offsets-decoder', '--offsets-decoder --skip-record-metadata']],
  [/__transaction_state-.*\.log$/, ['--transaction-log-decoder']],
  [/__share_group_state-.*\.log$/, ['--share-group-state-decoder']],
  [
    /__cluster_metadata-0.*\.(?:log|checkpoint)$/,
    ['--cluster-metadata-decoder', '--cluster-metadata-decoder --skip-record-metadata'],
  ],
  [/\.checkpoint$/, ['', '--print-data-log']],
];

const counts = { runs: 0, files: 0, lines: 0, differences: 0 };
const kafka = new ToolLoop();

/** Kafka's metadata-shell sometimes responds before it has read the file, or hangs. */
const MAX_ATTEMPTS = 5;
const SHELL_TIMEOUT_MS = 3000;

/** Each run has a copy of the snapshot, because the shell locks the directory. */
async function askShell([option = '', snapshot = '', ...words]: readonly string[]): Promise<Finished> {
  const home = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-compare-'));
  const copy = path.join(home, '__cluster_metadata-0', path.basename(snapshot));
  fs.mkdirSync(path.dirname(copy));
  fs.copyFileSync(snapshot, copy);
  const late = { code: null, stdout: '', stderr: 'no answer' };
  const response = kafka.start('metadata-shell', [option, copy, ...words]).finished;
  const result = await Promise.race([response, setTimeout(SHELL_TIMEOUT_MS, late, { ref: false })]);
  fs.rmSync(home, { recursive: true });
  return result;
}

async function compare(words: readonly string[]): Promise<void> {
  const ours = await runTool(words, { mode: 'strict' });
  for (let left = words[0] === 'metadata-shell' ? MAX_ATTEMPTS : 1; left > 0; left--) {
    if (await isSame(words, ours, left === 1)) break;
  }
}

async function isSame([tool = '', ...args]: readonly string[], ours: ToolRun, isLast: boolean): Promise<boolean> {
  const theirs = await (tool === 'metadata-shell' ? askShell(args) : kafka.run(tool, args));
  const pairs = (['stdout', 'stderr'] as const).map((name) => [name, lines(theirs[name]), lines(ours[name])] as const);
  const same = theirs.code === ours.exitCode && pairs.every(([, a, b]) => a.join('\n') === b.join('\n'));
  if (!same && !isLast) return false;
  counts.runs++;
  counts.lines += theirs.stdout.split('\n').length - 1;
  if (same) return true;
  counts.differences++;
  console.log(`\n## ${tool} ${args.join(' ').slice(0, 300)}\nexit code: ${theirs.code}, ours ${ours.exitCode}`);
  for (const [name, a, b] of pairs) showDifferences(name, a, b);
  return false;
}

/** Removes stack traces and the log lines of Java libraries. */
function lines(text: string): string[] {
  return text.split('\n').filter((line) => !/^\t(?:at |\.\.\. )|^\[\d{4}-\S+ \S+] (?:WARN|ERROR) /.test(line));
}

function showDifferences(name: string, theirs: readonly string[], ours: readonly string[]): void {
  const differing = theirs.map((_, i) => i).filter((i) => theirs[i] !== ours[i]);
  if (theirs.length !== ours.length) console.log(`${name}: ${theirs.length} lines, ours ${ours.length}`);
  for (const i of differing.slice(0, SHOWN_DIFFERENCES)) {
    console.log(`${name} ${i + 1}\n  Kafka: ${theirs[i]?.slice(0, 1200)}\n  kts:   ${ours[i]?.slice(0, 1200)}`);
  }
}

async function compareDirectory(directory: string): Promise<void> {
  const names = fs.readdirSync(directory, { recursive: true, encoding: 'utf8' }).sort();
  const files = names.map((name) => path.join(directory, name)).filter((file) => fs.statSync(file).isFile());
  counts.files += files.filter((file) => DUMPS.some(([kind]) => kind.test(file))).length;
  for (const [kind, options] of DUMPS) {
    const ofPartition = Map.groupBy(
      files.filter((file) => kind.test(file)),
      path.dirname,
    );
    for (const [, some] of ofPartition) {
      for (const option of options) {
        await compare(['dump-log', ...option.split(' ').filter((word) => word !== ''), '--files', some.join(',')]);
      }
    }
  }
  const metadata = files.filter((file) => /__cluster_metadata-0\/\d{20}(?:-\d{10}\.checkpoint|\.log)$/.test(file));
  for (const file of metadata) await compareTree(file);
}

async function compareTree(snapshot: string): Promise<void> {
  const ask = (...words: string[]) => compare(['metadata-shell', '--snapshot', snapshot, ...words]);
  await ask('tree', '/');
  await ask('find', '/');
  const { stdout } = await runTool(['metadata-shell', '--snapshot', snapshot, 'find', '/'], { mode: 'strict' });
  const nodes = stdout.split('\n').filter((node) => node.startsWith('/'));
  await ask('ls', ...nodes);
  await ask('cat', ...nodes);
  await ask('man', 'ls');
}

for (const directory of process.argv.slice(2)) await compareDirectory(path.resolve(directory));
kafka.close();
console.log(
  `\n${counts.files} files, ${counts.runs} runs, ${counts.lines} lines, ${counts.differences} runs with differences`,
);
process.exitCode = counts.differences === 0 ? 0 : 1;
