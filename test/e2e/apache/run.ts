/**
 * Runs Apache Kafka's own integration tests against kts nodes. See internals/testing.md.
 *
 *   npm run test:apache -- [--ci] [--jobs N] [--output DIRECTORY] [CLASS[#METHOD_REGEX]...]
 *   npm run test:apache -- --fetch
 */
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { parseArgs } from 'node:util';
import { freePortsInARow } from '../../support/free-port.ts';
import { TARGET } from '../conformance/support/node.ts';
import { CI_PART, CLASSES, select, simpleName } from './classes.ts';
import { EXPECTED_FAILURES } from './expected-failures.ts';
import { installTests } from './install.ts';
import { PORTS_PER_JVM, runClass } from './run-class.ts';
import { judge, summarize, type Verdict } from './verdict.ts';

/** Lets CI distinguish a machine without Java from a failure. */
const EXIT_UNAVAILABLE = 3;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    ci: { type: 'boolean' },
    fetch: { type: 'boolean' },
    jobs: { type: 'string', default: '2' },
    output: { type: 'string' },
  },
});
if (!/^[1-9]\d*$/.test(values.jobs)) throw new Error(`--jobs must be 1 or greater, not '${values.jobs}'`);
const defaultNames = values.ci ? CI_PART : CLASSES.map(simpleName);
const queue = (positionals.length > 0 ? positionals : defaultNames).map(select);

const classPath = installTests();
if (classPath === null) {
  console.log("left out: Apache Kafka's integration tests: they need a JDK, and mvn once for the jars");
  process.exit(EXIT_UNAVAILABLE);
}
if (values.fetch) process.exit();

const outputDirectory = path.resolve(values.output ?? fs.mkdtempSync(path.join(os.tmpdir(), 'kts-apache-')));
fs.mkdirSync(outputDirectory, { recursive: true });
const interruption = new AbortController();
for (const name of ['SIGINT', 'SIGTERM']) process.on(name, () => interruption.abort());
const options = { classPath, outputDirectory, signal: interruption.signal };
const verdicts: Verdict[] = [];

async function runQueuedClasses(firstPort: number): Promise<void> {
  while (!interruption.signal.aborted) {
    const selection = queue.shift();
    if (selection === undefined) return;
    const startedMs = Date.now();
    const results = await runClass(selection, { ...options, firstPort });
    const judged = judge(selection, results, TARGET === 'kts' ? EXPECTED_FAILURES : []);
    const seconds = Math.round((Date.now() - startedMs) / 1000);
    console.log(`${simpleName(selection.className)}: ran ${results.length} in ${seconds} s`);
    for (const verdict of judged) if (verdict.outcome === 'failed') console.log(`FAILED ${verdict.problem}`);
    verdicts.push(...judged);
  }
}

console.log(`running ${queue.length} classes against ${TARGET}`);
const jobs: Promise<void>[] = [];
while (jobs.length < Number(values.jobs)) jobs.push(runQueuedClasses(await freePortsInARow(PORTS_PER_JVM)));
await Promise.all(jobs);

const hasFailed = interruption.signal.aborted || verdicts.some(({ outcome }) => outcome === 'failed');
if (hasFailed || values.output !== undefined) console.log(`stack traces and node logs: ${outputDirectory}`);
else fs.rmSync(outputDirectory, { recursive: true });
console.log(summarize(verdicts).join('\n'));
process.exitCode = hasFailed ? 1 : 0;
