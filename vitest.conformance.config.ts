// Foreign clients against a running node. Most files wait for much of their time, for virtual machines that start and for
// consumers that find nothing more: several of them share the cores.
import { availableParallelism } from 'node:os';
import { defineConfig } from 'vitest/config';
import { longestFirst } from './test/support/longest-first.ts';

/** They fill the cores by themselves, measure memory, or show on a screen whatever is late. */
const ALONE = ['clients', 'hostile', 'secured-clients', 'terminal'].map(
  (name) => `test/e2e/conformance/${name}.test.ts`,
);
const LONGEST = [
  ...['tool-parity', 'transcripts', 'streams', 'transactions', 'share-consumer', 'kafka-tools', 'compacted', 'soak'],
  ...['directory', 'disk-full', 'mixed-group', 'transactions-directory'],
].map((name) => `/conformance/${name}.test.ts`);

export default defineConfig({
  test: {
    maxConcurrency: 3,
    // Several virtual machines may have to start within one test, beside those of another file.
    testTimeout: 300_000,
    hookTimeout: 300_000,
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
