// Runs third-party clients against a node. Most files spend much of their time waiting for JVMs to start and for
// consumers to time out, so several run at once.
import { availableParallelism } from 'node:os';
import { defineConfig } from 'vitest/config';
import { longestFirst } from './test/support/longest-first.ts';

/** These files use all cores, measure memory, or compare a terminal's screen, so they run one at a time. */
const ALONE = ['clients', 'hostile', 'secured-clients', 'terminal'].map(
  (name) => `test/e2e/conformance/${name}.test.ts`,
);
const LONGEST = [
  ...['tool-parity', 'transcripts', 'streams', 'transactions', 'share-consumer', 'kafka-tools', 'compacted', 'soak'],
  ...['tiered-exchange', 'tiered-s3', 'flume', 'mirror-maker', 's3-store', 'test-cluster', 'tracers', 'bad-disks'],
  ...['directory', 'disk-full', 'mixed-group', 'transactions-directory'],
].map((name) => `/conformance/${name}.test.ts`);

export default defineConfig({
  test: {
    globalSetup: ['test/e2e/conformance/support/class-archive.ts'],
    maxConcurrency: 3,
    // One test may start several JVMs while another file does the same.
    testTimeout: 300_000,
    hookTimeout: 300_000,
    expect: { poll: { timeout: 60_000 } },
    reporters: ['default'],
    passWithNoTests: true,
    sequence: { sequencer: longestFirst(LONGEST) },
    projects: [
      {
        extends: true,
        test: {
          name: 'together',
          include: ['test/e2e/conformance/**/*.test.ts'],
          exclude: ALONE,
          maxWorkers: Math.max(2, availableParallelism()),
        },
      },
      { extends: true, test: { name: 'alone', include: ALONE, fileParallelism: false } },
    ],
  },
});
