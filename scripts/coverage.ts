/**
 * `npm run coverage [-- REPORT.json]`: prints the branch coverage of the folders that move users' data, and the error
 * paths that no test has taken. With a report of an earlier run, it runs no tests. See internals/testing.md.
 */
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { parseAst } from 'rolldown/parseAst';
import type { ESTree } from 'rolldown/utils';

const FOLDERS = ['admin', 'addons/connect', 'addons/mirror', 'addons/backup', 'addons/collector'];
const TESTS = [
  `test/{${FOLDERS}}/**/*.test.ts`,
  'test/commands/{acls,apply,backup,balance,configs,connectors,copy,flume-ng,lag}/*.test.ts',
  'test/commands/{mirror,mirror-maker,reassign-partitions,schemas,tail-source,topics}/*.test.ts',
  'test/commands/{cluster-inspection,incomplete-reads,previews,queries,reading-records,record-files,small-admin-tools}.*ts',
];
/** Child processes are not measured. */
const EXCLUDED = ['test/addons/connect/worker/processes.long.test.ts'];
const REPORT = 'coverage/coverage-final.json';

interface Location {
  readonly start: { readonly line: number; readonly column: number };
}

/** Istanbul's format, in which `s`, `f` and `b` count the runs of statements, functions and branches. */
interface FileCoverage {
  readonly path: string;
  readonly statementMap: Record<string, Location>;
  readonly fnMap: Record<string, { readonly loc: Location }>;
  readonly s: Record<string, number>;
  readonly f: Record<string, number>;
  readonly b: Record<string, number[]>;
}

function runTests(): number {
  const options = ['enabled', 'reportOnFailure', 'reporter=json', `include=src/{${FOLDERS}}/**/*.ts`];
  const args = [...options.map((option) => `--coverage.${option}`), ...fs.globSync(TESTS, { exclude: EXCLUDED })];
  return (
    spawnSync(process.execPath, ['node_modules/vitest/vitest.mjs', 'run', ...args], { stdio: 'inherit' }).status ?? 1
  );
}

/** Finds the throw statements, catch blocks, rejection handlers and calls of `reject`. */
function* findErrorPaths(node: ESTree.Node): Generator<ESTree.Span> {
  if (node.type === 'ThrowStatement' || node.type === 'CatchClause') yield node;
  if (node.type === 'CallExpression') {
    const callee = node.callee.type === 'MemberExpression' ? node.callee.property : node.callee;
    const name = callee.type === 'Identifier' ? callee.name : undefined;
    if (name === 'reject') yield node;
    if (name === 'catch') yield* node.arguments;
    if (name === 'then') yield* node.arguments.slice(1);
  }
  for (const child of Object.values(node).flat()) if (child?.type !== undefined) yield* findErrorPaths(child);
}

/** The first counter within a path decides. A path without a counter, such as an empty catch block, is left out. */
function measureErrorPaths(file: FileCoverage): { place: string; runs: number }[] {
  const text = fs.readFileSync(file.path, 'utf8');
  const lineStarts = [0, ...text.matchAll(/\n/g).map(({ index }) => index + 1)];
  const counter = ({ start }: Location, runs = 0) => ({ at: (lineStarts[start.line - 1] ?? 0) + start.column, runs });
  const counters = [
    ...Object.entries(file.statementMap).map(([id, location]) => counter(location, file.s[id])),
    ...Object.entries(file.fnMap).map(([id, { loc }]) => counter(loc, file.f[id])),
  ].sort((a, b) => a.at - b.at);
  return [...findErrorPaths(parseAst(text, { lang: 'ts' }))].flatMap(({ start, end }) => {
    const first = counters.find(({ at }) => at >= start && at < end);
    if (first === undefined) return [];
    const line = lineStarts.findLastIndex((at) => at <= start) + 1;
    const code = text.slice(start, end).replace(/\s+/g, ' ').slice(0, 80);
    return [{ place: `${path.relative('.', file.path)}:${line}  ${code}`, runs: first.runs }];
  });
}

function share(counts: readonly number[]): string {
  const covered = counts.filter((runs) => runs > 0).length;
  return `${((100 * covered) / counts.length).toFixed(1)}% (${covered}/${counts.length})`;
}

const [given] = process.argv.slice(2);
if (given === undefined) process.exitCode = runTests();
const report: FileCoverage[] = Object.values(JSON.parse(fs.readFileSync(given ?? REPORT, 'utf8')));
const rows = [['Folder', 'Branches', 'Error paths']];
console.log('Error paths that no test has taken:');
for (const folder of FOLDERS) {
  const files = report.filter((file) => file.path.startsWith(path.resolve('src', folder) + path.sep));
  const errorPaths = files.flatMap(measureErrorPaths);
  for (const { place, runs } of errorPaths) if (runs <= 0) console.log(place);
  rows.push([
    folder,
    share(files.flatMap(({ b }) => Object.values(b).flat())),
    share(errorPaths.map(({ runs }) => runs)),
  ]);
}
console.log(
  `\n${rows
    .map((row) =>
      row
        .map((cell) => cell.padEnd(22))
        .join('')
        .trimEnd(),
    )
    .join('\n')}`,
);
