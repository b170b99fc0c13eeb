/** The result file of the benchmarks, and the tables that are written from it. */
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { expect, it } from 'vitest';
import { PAGES, RESULT_FILE, renderPage } from '../../bench/harness/pages.ts';
import { checkRecordable, figuresOf, readResults, recordFigures, thisMachine } from '../../bench/harness/results.ts';
import { judge, type Runs } from '../../bench/harness/rows.ts';
import { TABLES } from '../../bench/harness/tables.ts';
import { KTS_VERSION } from '../../src/base/versions.ts';

const ROOT = path.resolve(import.meta.dirname, '../..');
const read = (page: string) => fs.readFileSync(path.join(ROOT, page), 'utf8');

const TABLE = {
  t: 'kts {version} on {machine}\n\n| Load | kts | Kafka |\n| A | {a.kts} ms | {a.rival} ms |\n| B | {b.kts} s | {b.rival} s |',
};
const block = (text: string) => `before\n<!-- figures: t -->\n${text}\n<!-- /figures -->\nafter`;

it.each(PAGES)('%s has the figures of the result file (run node bench/publish.ts)', (page) => {
  expect(read(page)).toBe(renderPage(read(page), readResults(path.join(ROOT, RESULT_FILE))));
});

it('publishes each table once', () => {
  const names = PAGES.flatMap((page) =>
    Array.from(read(page).matchAll(/<!-- figures: (\S+) -->/g), ([, name]) => name),
  );
  expect(names.sort()).toEqual(Object.keys(TABLES).sort());
});

it('fills in the version, the machine and the figures', () => {
  const figures = { a: { kts: 0.25, rival: 6360 }, b: { kts: 2, rival: 3 } };
  expect(renderPage(block('old'), { machine: 'M', version: '1.2.3', figures }, TABLE)).toBe(
    block('kts 1.2.3 on M\n\n| Load | kts | Kafka |\n|---|---|---|\n| A | 0.25 ms | 6,360 ms |\n| B | 2 s | 3 s |'),
  );
});

it('publishes no figure without its rival', () => {
  const figures = { a: { kts: 1, rival: 2 }, b: { kts: 2 } };
  expect(() => renderPage(block(''), { machine: 'M', version: '1', figures }, TABLE)).toThrow('b.rival is missing');
});

it('replaces whole rows when recording, and keeps the rows that failed or did not run', () => {
  using directory = fs.mkdtempDisposableSync(path.join(os.tmpdir(), 'kts-results-'));
  const file = path.join(directory.path, 'results.json');
  const record = (rows: Record<string, Runs>) => {
    const outcomes = Object.entries(rows).map(([key, runs]) =>
      judge({ key, title: key, better: 'less', ratio: 'share' }, runs),
    );
    recordFigures(file, figuresOf(outcomes));
  };
  record({ a: { kts: [1], kafka: [2] }, b: { kts: [1], kafka: [3] } });
  record({ a: { kts: [1234.5] }, b: { kafka: [4] } });
  expect(readResults(file)).toEqual({
    machine: thisMachine(),
    version: KTS_VERSION,
    figures: { a: { kts: 1230 }, b: { kts: 1, rival: 3, ratio: 0.333 } },
  });
});

it.each([{ machine: 'another' }, { version: '0.1.0' }])('does not add figures to those of %o', (other) => {
  using directory = fs.mkdtempDisposableSync(path.join(os.tmpdir(), 'kts-results-'));
  const file = path.join(directory.path, 'results.json');
  fs.writeFileSync(file, JSON.stringify({ machine: thisMachine(), version: KTS_VERSION, figures: {}, ...other }));
  expect(() => recordFigures(file, { a: { kts: 1 } })).toThrow('record into another file');
});

it('does not record a run of another size', () => {
  expect(() => checkRecordable({ record: 'f', quick: true }, ['quick'])).toThrow('cannot be combined with --quick');
  expect(() => checkRecordable({ record: 'f', quick: false }, ['quick'])).not.toThrow();
  expect(() => checkRecordable({ quick: true }, ['quick'])).not.toThrow();
});
