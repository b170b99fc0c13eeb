/** The result file of the benchmarks, and the tables that are written from it. */
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { ceilingsOf } from '../../bench/harness/ceilings.ts';
import { PAGES, RESULT_FILE, renderPage } from '../../bench/harness/pages.ts';
import {
  checkRecordable,
  figuresOf,
  type Measurement,
  readResults,
  recordFigures,
  thisMachine,
} from '../../bench/harness/results.ts';
import { judge, type Runs } from '../../bench/harness/rows.ts';
import { TABLES } from '../../bench/harness/tables.ts';
import { KTS_VERSION } from '../../src/base/versions.ts';

const ROOT = path.resolve(import.meta.dirname, '../..');
const read = (page: string) => fs.readFileSync(path.join(ROOT, page), 'utf8');

const TABLE = { t: '| Load | kts | Kafka |\n| A | {a.kts} ms | {a.rival} ms |\n| B | {b.kts} s | {b.rival} s |' };
const block = (text: string) => `before\n<!-- figures: t -->\n${text}\n<!-- /figures -->\nafter`;

it.each(PAGES)('%s has the figures of the result file (run npx node bench/publish.ts)', (page) => {
  expect(read(page)).toBe(renderPage(read(page), readResults(path.join(ROOT, RESULT_FILE))));
});

it('publishes each table once', () => {
  const names = PAGES.flatMap((page) =>
    Array.from(read(page).matchAll(/<!-- figures: (\S+) -->/g), ([, name]) => name),
  );
  expect(names.sort()).toEqual(Object.keys(TABLES).sort());
});

it('states the machine and the command, and marks what was not measured', () => {
  const results = [{ machine: 'M', command: 'run', figures: { a: { kts: 0.25, rival: 6360 }, b: { kts: 2 } } }];
  expect(renderPage(block('old'), results, TABLE)).toBe(
    block(
      'Measured on M.\n`run`.\n\n| Load | kts | Kafka |\n|---|---|---|\n| A | 0.25 ms | 6,360 ms |\n| B | 2 s | not measured |',
    ),
  );
  expect(renderPage(block('old'), [], TABLE)).toBe(block('Not measured yet.'));
});

it.each([
  ['0.7.0', 'kts 0.7.0'],
  ['0.6.0', 'kts 0.6.0 and 0.7.0'],
  [undefined, 'kts 0.7.0 and an earlier version'],
])('states the versions of a table whose second row is from %s', (version, text) => {
  const results: Measurement[] = [
    { machine: 'M', version: '0.7.0', figures: { a: { kts: 1 } } },
    { machine: 'M', version, figures: { b: { kts: 1 } } },
  ];
  expect(renderPage(block(''), results, TABLE)).toContain(`Measured on M, with ${text}.\n`);
});

it('rejects a table whose rows come from two machines', () => {
  const results: Measurement[] = [
    { machine: 'M', figures: { a: { kts: 1 } } },
    { machine: 'N', figures: { b: { kts: 1 } } },
  ];
  expect(() => renderPage(block(''), results, TABLE)).toThrow("table 't' mixes machines (M; N)");
});

it('replaces whole rows when recording, and keeps the rows that failed or did not run', () => {
  const directory = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-results-'));
  onTestFinished(() => fs.rmSync(directory, { recursive: true }));
  const file = path.join(directory, 'results.json');
  const record = (argv: string[], rows: Record<string, Runs>) => {
    const outcomes = Object.entries(rows).map(([key, runs]) =>
      judge({ key, title: key, better: 'less', ratio: 'share' }, runs),
    );
    recordFigures(file, 'npm run bench --', figuresOf(outcomes), argv);
  };
  record(['--record', file], { a: { kts: [1], kafka: [2] }, b: { kts: [1], kafka: [3] } });
  record(['--only', 'a'], { a: { kts: [5], kafka: [6] } });
  record([`--record=${file}`, '--engine', 'kts'], { a: { kts: [1234.5] }, b: { kafka: [4] } });
  record(['--engine', 'kts', '--json', file], { c: { kts: [7] } });
  const origin = { machine: thisMachine(), version: KTS_VERSION };
  expect(readResults(file)).toEqual([
    { ...origin, command: 'npm run bench', figures: { b: { kts: 1, rival: 3, ratio: 0.333 } } },
    { ...origin, command: 'npm run bench -- --engine kts', figures: { a: { kts: 1230 }, c: { kts: 7 } } },
  ]);
});

it('does not record a run of another size', () => {
  expect(() => checkRecordable({ record: 'f', quick: true }, ['quick'])).toThrow('cannot be combined with --quick');
  expect(() => checkRecordable({ record: 'f', quick: false }, ['quick'])).not.toThrow();
  expect(() => checkRecordable({ quick: true }, ['quick'])).not.toThrow();
});

it('limits the ceiling of kts by its event loops or by all cores, and leaves out loads with missing figures', () => {
  const figures = {
    'gb-zstd-loop': { kts: 0.5 },
    'gb-zstd-cpu': { kts: 4, rival: 5 },
    'gb-fetch-loop': { kts: 1 },
    'gb-produce-loop': { kts: 2 },
    'gb-produce-cpu': { kts: 2, rival: 4 },
  };
  expect(ceilingsOf([{ machine: 'm', figures }]).map((one) => one.figures)).toEqual([
    {
      'ceiling-produce-4': { kts: 1, rival: 1 },
      'ceiling-produce-8': { kts: 2, rival: 2 },
      'ceiling-produce-16': { kts: 4, rival: 4 },
    },
    {
      'ceiling-zstd-4': { kts: 1, rival: 0.8 },
      'ceiling-zstd-8': { kts: 2, rival: 1.6 },
      'ceiling-zstd-16': { kts: 4, rival: 3.2 },
    },
  ]);
});
