// Tests run in worker threads and mostly share modules, because a process per file would cost more than most files take.
import fs from 'node:fs';
import { availableParallelism } from 'node:os';
import process from 'node:process';
import { defineConfig } from 'vitest/config';
import { parseCLI } from 'vitest/node';
import { longestFirst } from './test/support/longest-first.ts';
import { type Suite, selectFiles, suiteOf } from './test/support/suites.ts';

const LONGEST = [
  ...['test/e2e/degraded/readers.long.test.ts', 'test/e2e/times/round-trip.long.test.ts'],
  ...['test/commands/transcripts/single-node.long.test.ts', 'test/simulation/simulation.long.test.ts'],
  ...[
    'test/simulation/more-canaries.long.test.ts',
    'test/simulation/determinism.long.test.ts',
    'test/e2e/packaging/guides.long.test.ts',
  ],
  ...['test/simulation/canaries.long.test.ts', 'test/e2e/tutorials/ensemble-failover.long.test.ts'],
];

/**
 * These files share the modules of their worker, so they must not leave state behind in a module. Tests in other folders
 * start whole nodes and processes, or check which modules are loaded.
 */
const SHARING = [
  ...['admin', 'base', 'broker', 'client', 'config', 'console', 'controller', 'coordinator', 'metadata', 'network'],
  ...['protocol', 'raft', 'runtime', 'security', 'storage'],
  'commands/*',
  'handlers',
  'schemas',
  'sources/tail',
  'registry',
].map((folder) => `test/${folder}/**/*.test.ts`);

/** Long enough for a heavily loaded machine. */
const timeoutMs = 120_000;

const sharing = new Set(fs.globSync(SHARING));
const all = fs.globSync('test/**/*.test.ts').filter((file) => !/node_modules|fixtures\//.test(file));
const suite: Suite =
  ({ 'test:long': 'long', 'test:browser': 'browser' } as const)[process.env['npm_lifecycle_event'] as 'test:long'] ??
  'main';
const files = selectFiles(
  all,
  [suite],
  process.env['VITEST'] ? parseCLI(['vitest', ...process.argv.slice(2)]).filter : [],
);
const projectOf = (file: string) =>
  suiteOf(file) === 'main' && sharing.has(file) && !fs.readFileSync(file, 'utf8').includes('vi.mock(')
    ? 'sharing'
    : suiteOf(file);
const projects = [...Map.groupBy(files, projectOf)].map(([name, include]) => ({
  name,
  include,
  isolate: name !== 'sharing',
  fileParallelism: name !== 'browser',
}));

export default defineConfig({
  test: {
    projects: projects.map((test) => ({ extends: true, test })),
    pool: 'threads',
    // Two more than there are cores, since many tests wait for processes and timers.
    maxWorkers: availableParallelism() + 2,
    sequence: { sequencer: longestFirst(LONGEST) },
    // Concurrent tests are those that wait for seconds, such as tools that look for a broker.
    maxConcurrency: 20,
    testTimeout: timeoutMs,
    hookTimeout: timeoutMs,
    expect: { poll: { timeout: timeoutMs / 2 } },
    reporters: ['default'],
  },
});
