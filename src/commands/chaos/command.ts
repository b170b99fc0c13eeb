/** `kts chaos`: runs a program against a test cluster while faults strike, and checks its output. */
import { dirname } from 'node:path';
import type { ChaosEvent, ChaosOptions, ChaosReport } from '../../addons/testing/api/chaos-types.ts';
import { chaosOptions } from '../../addons/testing/api/input-schemas.ts';
import { parse } from '../../addons/testing/api/parse.ts';
import { eventText } from '../../addons/testing/chaos/report.ts';
import { newSeed, runChaos } from '../../addons/testing/chaos/run.ts';
import { CHAOS_TIMEOUT_MS } from '../../addons/testing/chaos/stage.ts';
import { Cluster, DEFAULT_TIMEOUT_MS } from '../../addons/testing/cluster.ts';
import { EXIT, KtsError } from '../../base/kts-error.ts';
import { printable } from '../../base/printable.ts';
import { shellQuoted } from '../../base/shell-words.ts';
import { Command, type CommandContext, type StopReason } from '../../cli/command.ts';
import { usageError } from '../../cli/command-error.ts';
import { lossyOutput } from '../../cli/lossy-output.ts';
import { durationOption } from '../../cli/parser/duration-option.ts';
import type { ParsedOptions } from '../../cli/parser/parsed-options.ts';
import { STOP_EXIT } from '../../cli/stop-exit-code.ts';
import { readClusterOptions } from '../shared/cluster-options-file.ts';
import { chaosTable } from './options.ts';

const DEFAULT_BROKERS = 3;
const EXIT_CODES = { passed: EXIT.ok, failed: EXIT.failed, 'not-shown': EXIT.partial };
const FLAGS = ['unordered', 'filters', 'aborted'];
/** The options with a value that affect a run's result, other than the seed. */
const REPEATED = [
  ...['input', 'output', 'guarantee', 'value', 'rate', 'rounds', 'faults', 'instances', 'timeout'],
  ...['brokers', 'port', 'cluster-options'],
];
const EXAMPLE = 'for example: kts chaos --input orders --output invoices -- python app.py';

/** A word may be a whole script. Only within `$'…'` does a shell turn its escaped line breaks back. */
function printableWord(word: string): string {
  return printable(word) === word ? shellQuoted(word) : `$'${printable(word.replace(/['\\]/g, '\\$&'))}'`;
}

export default class Chaos extends Command<ChaosReport | null> {
  static readonly table = chaosTable;
  /** Here `--output` names a topic. */
  static readonly handlesOutput = true;

  /** A failed write must not end a run, because the program would keep running. */
  constructor(context: CommandContext, options: ParsedOptions) {
    super({ ...context, output: lossyOutput(context.output) }, options);
  }

  async run(): Promise<ChaosReport | null> {
    const { context, options } = this;
    const chaos = this.#chaosOptions();
    const path = this.#reportPath();
    const flags = { brokers: options.integer('brokers'), port: options.integer('port') };
    const given = await readClusterOptions(context, options.value('cluster-options'), flags);
    // A run without a result must not leave the report of an earlier one.
    if (path !== undefined) context.runtime.files.writeFileSync(path, '');
    const controller = new AbortController();
    let stopReason: StopReason | undefined;
    let cluster: Cluster | undefined;
    const release = context.onStop((reason) => {
      stopReason = reason;
      controller.abort();
      // A wait for the cluster does not watch the signal.
      cluster?.nodes.close();
    });
    try {
      const brokers = given.brokers ?? Math.max(DEFAULT_BROKERS, given.racks?.length ?? 0);
      // On a slow machine, a node's restart needs as much time as the program's recovery.
      const timeoutMs = given.timeoutMs ?? Math.max(DEFAULT_TIMEOUT_MS, chaos.timeoutMs ?? CHAOS_TIMEOUT_MS);
      cluster = await Cluster.start(
        { ...given, brokers, timeoutMs },
        { runtime: context.runtime, onFatal: (cause) => controller.abort(cause) },
      );
      this.report(`the cluster is at ${cluster.bootstrapServers}, and the seed is ${chaos.seed}`);
      const report = await runChaos(
        cluster,
        { ...chaos, ...this.#progress(), signal: controller.signal },
        this.#commandLine(chaos),
      );
      if (path !== undefined) context.runtime.files.writeFileSync(path, `${JSON.stringify(report, null, 2)}\n`);
      this.exitCode = EXIT_CODES[report.verdict];
      return report;
    } catch (error) {
      if (stopReason === undefined) throw error;
      this.report('the run was stopped, so it has no result');
      this.exitCode = STOP_EXIT[stopReason];
      return null;
    } finally {
      await cluster?.stop();
      release();
    }
  }

  #chaosOptions(): ChaosOptions {
    const { options, context } = this;
    const missing = ['input', 'output'].find((name) => !options.has(name));
    if (missing !== undefined) throw usageError(`missing --${missing}`, EXAMPLE);
    if (options.words.length === 0) throw usageError('missing program', EXAMPLE);
    const timeoutMs = options.has('timeout')
      ? Math.round(durationOption(options, 'timeout', { minMs: 1, needsUnit: false }))
      : undefined;
    const given = {
      command: options.words,
      faults: options
        .value('faults')
        ?.split(',')
        .map((name) => name.trim()),
      seed: options.integer('seed') ?? newSeed(context.runtime.random),
      timeoutMs,
      ...Object.fromEntries(['input', 'output', 'guarantee', 'value'].map((name) => [name, options.value(name)])),
      ...Object.fromEntries(['rate', 'rounds', 'instances'].map((name) => [name, options.integer(name)])),
      ...Object.fromEntries(FLAGS.map((name) => [name, options.has(name)])),
    };
    try {
      return parse('chaos', chaosOptions, given);
    } catch (error) {
      if (!(error instanceof KtsError)) throw error;
      throw usageError(error.message.replace(/^chaos: (\w+)(?:\[\d+\])?/, '--$1'));
    }
  }

  #commandLine({ seed }: ChaosOptions): string {
    const { options } = this;
    const values = REPEATED.flatMap((name) => (options.has(name) ? [`--${name}`, String(options.value(name))] : []));
    const flags = FLAGS.flatMap((name) => (options.has(name) ? [`--${name}`] : []));
    return ['kts', 'chaos', ...values, ...flags, '--seed', String(seed), '--', ...options.words]
      .map(printableWord)
      .join(' ');
  }

  /** A run takes long, so a path that cannot work is reported first. */
  #reportPath(): string | undefined {
    const path = this.options.value('report');
    const isDirectory = (candidate: string) => this.context.runtime.files.statSync(candidate)?.isDirectory === true;
    if (path === undefined || (isDirectory(dirname(path)) && !isDirectory(path))) return path;
    throw usageError(`cannot write the report to ${path}`, 'name a file in an existing directory');
  }

  /** Standard output is reserved for the report. */
  #progress(): Pick<ChaosOptions, 'onEvent' | 'onProgress' | 'onOutput'> {
    const { output } = this.context;
    const decoder = new TextDecoder();
    const show = (event: ChaosEvent) => output.err(`kts: ${eventText(event).trimStart()}\n`);
    return {
      onEvent: show,
      onProgress: show,
      onOutput: this.options.has('quiet') ? undefined : (chunk) => output.err(decoder.decode(chunk, { stream: true })),
    };
  }

  render(report: ChaosReport | null): void {
    if (report !== null) this.print(report.text);
  }
}
