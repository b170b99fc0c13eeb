// `--mode` selects the suite (test/support/suites.ts). This file decides how each test file runs.
import fs from 'node:fs';
import { availableParallelism } from 'node:os';
import process from 'node:process';
import { defineConfig } from 'vitest/config';
import { parseCLI } from 'vitest/node';
import { compileCacheDirectory } from './test/support/compile-cache.ts';
import { longestFirst } from './test/support/longest-first.ts';
import { type Suite, selectFiles, suiteOf, testFiles } from './test/support/suites.ts';

const CORES = availableParallelism();
/** Long enough for a heavily loaded machine. */
const TIMEOUT_MS = 120_000;

const LONGEST = [
  ...[
    'degraded/readers.long',
    'times/round-trip.long',
    'chaos/command.long',
    'transcripts/single-node.long',
    'simulation/worker/worker.long',
  ],
  ...['incidents.long', 'simulation/canaries.long', 'guides.long', 'ensemble-failover.long', 'plugins.long'],
  ...[
    'tool-parity',
    'transcripts',
    'streams',
    'transactions',
    'share-consumer',
    'kafka-tools',
    'compacted',
    'soak',
    'kerberos-mixed',
    'kerberos-renewal',
    'tiered-exchange',
    'tiered-s3',
    'flume',
    'mirror-maker',
    's3-store',
    'test-cluster',
    'tracers',
    'bad-disks',
    'directory',
    'disk-full',
    'mixed-group',
    'transactions-directory',
  ].map((name) => `conformance/${name}`),
].map((name) => `/${name}.test.ts`);

/** Tests in these folders check which modules and handles a thread has, or change prototypes and globals. */
const ISOLATED = /^test\/(?:addons\/(?:kafkajs|testing)|bin|e2e|simulation)\//;
/** A long test that changes a prototype or the environment gets a worker of its own. */
const CHANGES_GLOBALS = /\.prototype\b|stubEnv|process\.env\[.*\] = /;
/** Tests in these folders allocate large buffers, which trigger garbage collections. Those are cheap in a small heap. */
const BUFFERS = /^test\/(?:addons\/sql|admin\/records\/values|network|object-store|protocol|runtime|storage)\//;
/** These conformance tests use all cores, measure memory, or compare a terminal's screen. */
const EXCLUSIVE = /\/(?:clients|hostile|secured-clients|terminal)\.test\.ts$/;

/** One test may start several JVMs while another file does the same. */
const CONFORMANCE = { maxConcurrency: 3, testTimeout: 300_000, hookTimeout: 300_000 };

const PROJECTS = {
  // These files share the modules of their worker, so they must not leave state behind in a module.
  sharing: { isolate: false },
  buffers: { isolate: false },
  isolated: {},
  mocking: { experimental: { viteModuleRunner: true } },
  browser: { maxWorkers: 2, sequence: { groupOrder: 1 } },
  conformance: { ...CONFORMANCE, maxWorkers: Math.max(2, CORES), sequence: { groupOrder: 2 } },
  exclusive: { ...CONFORMANCE, fileParallelism: false, sequence: { groupOrder: 3 } },
  containers: { testTimeout: 600_000, maxWorkers: 3, sequence: { groupOrder: 4 } },
};

function projectOf(file: string): keyof typeof PROJECTS {
  const suite = suiteOf(file);
  if (suite === 'browser' || suite === 'containers') return suite;
  if (suite === 'conformance' || suite === 'heavy') return EXCLUSIVE.test(file) ? 'exclusive' : 'conformance';
  const source = fs.readFileSync(file, 'utf8');
  if (source.includes('vi.mock(')) return 'mocking';
  if (ISOLATED.test(file) || (suite === 'long' && CHANGES_GLOBALS.test(source))) return 'isolated';
  return BUFFERS.test(file) ? 'buffers' : 'sharing';
}

process.env['NODE_COMPILE_CACHE'] ??= compileCacheDirectory();

// Other tools load this file too, with arguments of their own.
const { filter, options } = parseCLI(['vitest', ...(process.env['VITEST'] ? process.argv.slice(2) : [])]);
const groups = Map.groupBy(selectFiles(testFiles(), (options.mode ?? 'main') as Suite, filter), projectOf);
const needsPrograms = groups.has('conformance') || groups.has('exclusive');

const COMMON = {
  // Threads would share their descriptors. A child process of one test holds copies of them while it starts, so another
  // test could not bind a port that it has just closed.
  pool: 'forks',
  // Node.js loads TypeScript itself. Vite's runner turns every import into a getter, which slows the engine down.
  experimental: { viteModuleRunner: false, nodeLoader: false },
  // Many tests wait for processes and timers.
  maxWorkers: CORES + 2,
  // Concurrent tests are those that wait for seconds, such as tools that look for a broker.
  maxConcurrency: 20,
  testTimeout: TIMEOUT_MS,
  hookTimeout: TIMEOUT_MS,
  expect: { poll: { timeout: TIMEOUT_MS / 2 } },
};

export default defineConfig({
  test: {
    projects: [...groups].map(([name, include]) => ({
      extends: false,
      test: { ...COMMON, ...PROJECTS[name], name, include },
    })),
    globalSetup: needsPrograms ? ['test/e2e/conformance/support/global-setup.ts'] : [],
    sequence: { sequencer: longestFirst(LONGEST) },
    reporters: ['default'],
  },
});
