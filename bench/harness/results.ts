/**
 * The result file, from which bench/publish.ts writes the figures of the docs. Each figure belongs to one measurement,
 * the latest that recorded it, so the values of a row always come from one run on one machine.
 */
import fs from 'node:fs';
import os from 'node:os';
import process from 'node:process';
import { KTS_VERSION } from '../../src/base/versions.ts';
import { median, type Outcome } from './rows.ts';

/** Values by row and column, such as `start` and `kts`. */
export type Figures = Readonly<Record<string, Readonly<Record<string, number>>>>;

export interface Measurement {
  readonly machine: string;
  /** The version of kts. Absent if it was not recorded. */
  readonly version?: string;
  /** Absent if the figures were not measured with a benchmark. */
  readonly command?: string;
  /** A remark on this run, added by hand and printed with its tables. */
  readonly note?: string;
  readonly figures: Figures;
}

export function readResults(file: string): Measurement[] {
  return JSON.parse(fs.readFileSync(file, 'utf8')) as Measurement[];
}

export function thisMachine(): string {
  const cpus = os.cpus();
  const model = cpus[0]?.model.replace(/\((R|TM)\)/g, '').trim();
  return `${model}, ${cpus.length} cores, ${Math.round(os.totalmem() / 2 ** 30)} GiB, Node.js ${process.versions.node}`;
}

/** Returns the medians of the rows in which kts has a value. */
export function figuresOf(outcomes: readonly Outcome[], keyPrefix = ''): Figures {
  const figures: Record<string, Figures[string]> = {};
  for (const { row, kts, rival, ratio } of outcomes) {
    if (kts !== null) figures[keyPrefix + row.key] = rival === null || ratio === null ? { kts } : { kts, rival, ratio };
  }
  return figures;
}

/** Returns the median of each column over several runs of one row. */
export function medianFigures(runs: readonly Figures[string][]): Figures[string] {
  const columns = Object.keys(runs[0] ?? {});
  return Object.fromEntries(columns.map((column) => [column, median(runs.map((run) => run[column] as number))]));
}

/** Adds figures to the result file in place of earlier ones. `program` is this process's command without arguments. */
export function recordFigures(file: string, program: string, figures: Figures, argv = process.argv.slice(2)): void {
  // The command is published, so it leaves out the output files.
  const args = argv.filter(
    (arg, i) => !/^--(record|json)(=|$)/.test(arg) && !/^--(record|json)$/.test(argv[i - 1] ?? ''),
  );
  const command = [program, ...args].join(' ').replace(/ --$/, '');
  const earlier = (fs.existsSync(file) ? readResults(file) : []).map((measurement) => ({
    ...measurement,
    figures: Object.fromEntries(Object.entries(measurement.figures).filter(([key]) => !(key in figures))),
  }));
  const rounded = JSON.parse(JSON.stringify(figures), (_, value) =>
    typeof value === 'number' ? Number(value.toPrecision(3)) : (value ?? undefined),
  ) as Figures;
  const machine = thisMachine();
  // A benchmark may record after each load. Its figures share one entry.
  const previous = earlier.find(
    (one) =>
      one.machine === machine && one.version === KTS_VERSION && one.command === command && one.note === undefined,
  );
  const latest = { machine, version: KTS_VERSION, command, figures: { ...previous?.figures, ...rounded } };
  const all = [...earlier.filter((one) => one !== previous), latest];
  const kept = all.filter((measurement) => Object.keys(measurement.figures).length > 0);
  fs.writeFileSync(file, `${JSON.stringify(kept, null, 2)}\n`);
}

/** Rejects `--record` together with options that would make the figures differ from what the tables describe. */
export function checkRecordable(options: Readonly<Record<string, unknown>>, excluded: readonly string[]): void {
  const given = excluded.find((name) => options[name] !== undefined && options[name] !== false);
  if (options['record'] !== undefined && given !== undefined) {
    throw new Error(`--record cannot be combined with --${given}`);
  }
}
