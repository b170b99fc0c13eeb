/** Replays a recorded run of a Kafka tool in strict mode, and reports where the results differ. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { StopReason } from '../../../src/cli/command.ts';
import { runTool, type ToolOptions, type ToolRun } from '../../support/run-tool.ts';
import {
  compareLines,
  type Difference,
  expectedErrors,
  linesOf,
  type Substitutions,
  substitute,
  type TranscriptCase,
} from '../../support/transcripts.ts';

/** Replaces the consumer timeouts of several seconds in the recorded runs. A shorter wait gives the same result. */
export const SHORT_TIMEOUT_MS = 700;
const RETRY_TIMEOUT_MS = 10_000;

export interface ReplayDifference {
  readonly exitCode?: { readonly expected: number; readonly actual: number };
  readonly stdout?: Difference;
  readonly stderr?: Difference;
}

/**
 * Matches lines that Kafka's tool writes through its logger. They go to stderr in an installation and are compared
 * separately.
 */
const LOG_LINE = /^(?:ERROR|WARN) /;

function stderrDifference(test: TranscriptCase, actual: string, values: Substitutions): Difference | undefined {
  const expected = expectedErrors(test.stderr);
  const usageOnly = expected.length === 0 && test.stderr.some((line) => /^<(?:USAGE|DESCRIPTION)/.test(line));
  // The error is already on stdout, and stderr adds only its stack trace.
  const saidOnStdout = test.stdout.some((line) => /^(?:Error: |Error while )/.test(line));
  if (usageOnly || saidOnStdout) return undefined;
  const lines = linesOf(actual).filter((line) => test.log.length === 0 || !LOG_LINE.test(line));
  return compareLines(expected.map(normalizeOrder), lines.map(normalizeOrder), values, true);
}

/**
 * Runs the recorded command with kts. A run that was stopped by a signal is stopped once all its output has arrived.
 */
export function play(test: TranscriptCase, values: Substitutions, options: ToolOptions = {}): Promise<ToolRun> {
  for (const [name, content] of test.files) {
    const path = substitute(name, values);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, substitute(content, values));
  }
  const stdin = Buffer.from(substitute(test.stdin.toString('latin1'), values), 'latin1');
  const argv = test.argv.map((word) => substitute(word, values));
  const signal = /^SIG[A-Z]+/.exec(test.end ?? '')?.[0] as StopReason | undefined;
  if (signal === undefined) return runTool(argv, { mode: 'strict', stdin, ...options });
  let stop: (why: StopReason) => void = () => undefined;
  let seen = '';
  const lines = test.stdout.length;
  return runTool(argv, {
    mode: 'strict',
    stdin,
    onStart: (given) => {
      stop = given;
    },
    onOutput: (text) => {
      seen += text;
      if (lines > 0 ? seen.split('\n').length > lines : seen.includes('Kafka Server started'))
        setImmediate(() => stop(signal));
    },
    ...options,
  });
}

/** Sorts the parts of a line whose order is undefined, such as quoted names and the operations of a resource. */
function normalizeOrder(line: string): string {
  const sorted = line.replace(/(?<=supports operations )\[(.*)\]/, (_, names: string) =>
    names.split(', ').sort().join(),
  );
  // The order of ACL entries is undefined too, and the first entry of each resource has a leading space.
  if (/^ ?\t\(principal=/.test(line)) return line.trim();
  // The order of the partitions in a log directory is also undefined.
  const partitions = /(?<="partitions":\[\{)[^\]]*(?=\}\])/g;
  const listed = sorted.replace(partitions, (list) => list.split('},{').sort().join('},{'));
  return listed.replace(
    /\(('[^']+'(?:, '[^']+')+)\)/g,
    (_, names: string) => `(${names.split(', ').sort().join(', ')})`,
  );
}

/** Drops a stack trace from stdout, because kts prints only the text before it. */
function withoutTrace(lines: readonly string[]): readonly string[] {
  const trace = lines.findIndex((line) => line.startsWith('\t<STACK>'));
  return trace < 0 ? lines : lines.slice(0, trace - 1);
}

/** Matches the log lines of a running node. */
const NODE_LOG = /^\[\d{4}-\d\d-\d\d [\d:,]+\] (?:INFO|WARN) /;
/** Matches the hint that a failed start prints in place of Kafka's stack trace. */
const START_HINT = /(ERROR Exiting Kafka due to fatal exception\n(?:.*\n)+?)\t.*\n$/;

export async function replay(test: TranscriptCase, values: Substitutions): Promise<ReplayDifference | undefined> {
  const found = difference(test, await play(test, values), values);
  const at = test.argv.indexOf(String(SHORT_TIMEOUT_MS));
  const lacks = found?.stdout !== undefined && found.stdout.actual.length < found.stdout.expected.length;
  if (test.argv[at - 1] !== '--timeout-ms' || !(lacks || found?.exitCode !== undefined)) return found;
  // On a busy machine the timeout may expire before the first record arrives, so retry with a long timeout.
  const retried = { ...test, argv: test.argv.with(at, String(RETRY_TIMEOUT_MS)) };
  return difference(test, await play(retried, values), values);
}

export function difference(test: TranscriptCase, run: ToolRun, values: Substitutions): ReplayDifference | undefined {
  const printed = linesOf(run.stdout.replace(START_HINT, '$1')).filter((line) => !NODE_LOG.test(line));
  const isHelp = test.stdout.length > 0 && test.stdout.every((line) => /^<(?:USAGE|HELP|DESCRIPTION)/.test(line));
  // Help text differs from Kafka's, so only its stream is compared.
  const stdout =
    isHelp && printed.length > 0
      ? undefined
      : compareLines(withoutTrace(test.stdout).map(normalizeOrder), printed.map(normalizeOrder), values, true);
  const stderr = stderrDifference(test, run.stderr, values);
  const exitCode = run.exitCode === test.exitCode ? undefined : { expected: test.exitCode, actual: run.exitCode };
  if (stdout === undefined && stderr === undefined && exitCode === undefined) return undefined;
  return {
    ...(exitCode === undefined ? {} : { exitCode }),
    ...(stdout === undefined ? {} : { stdout }),
    ...(stderr === undefined ? {} : { stderr }),
  };
}
