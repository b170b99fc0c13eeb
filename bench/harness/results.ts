/** The result file, from which bench/publish.ts writes the figures of the docs. It holds one version and one machine. */
import fs from 'node:fs';
import os from 'node:os';
import process from 'node:process';
import { KTS_VERSION } from '../../src/base/versions.ts';
import { median, type Outcome } from './rows.ts';

/** Values by row and column, such as `start` and `kts`. */
export type Figures = Readonly<Record<string, Readonly<Record<string, number>>>>;

export interface Results {
  readonly machine: string;
  /** The version of kts. */
  readonly version: string;
  readonly figures: Figures;
}

export function readResults(file: string): Results {
  return JSON.parse(fs.readFileSync(file, 'utf8')) as Results;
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

/** Adds figures to the result file, in place of earlier figures of the same rows. */
export function recordFigures(file: string, figures: Figures): void {
  const origin = { machine: thisMachine(), version: KTS_VERSION };
  const earlier = fs.existsSync(file) ? readResults(file) : { ...origin, figures: {} };
  if (earlier.machine !== origin.machine || earlier.version !== origin.version) {
    throw new Error(
      `${file} has the figures of kts ${earlier.version} on ${earlier.machine}; record into another file`,
    );
  }
  const rounded = (_: string, value: unknown): unknown =>
    typeof value === 'number' ? Number(value.toPrecision(3)) : value;
  const results: Results = { ...origin, figures: { ...earlier.figures, ...figures } };
  fs.writeFileSync(file, `${JSON.stringify(results, rounded, 2)}\n`);
}

/** Rejects `--record` together with options that would make the figures differ from what the tables describe. */
export function checkRecordable(options: Readonly<Record<string, unknown>>, excluded: readonly string[]): void {
  const given = excluded.find((name) => options[name] !== undefined && options[name] !== false);
  if (options['record'] !== undefined && given !== undefined) {
    throw new Error(`--record cannot be combined with --${given}`);
  }
}
