/** The files that kts or Kafka leaves if it is killed at each step of a segment swap. */
import { existsSync, readdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { UnifiedLog } from '../../../src/storage/log/unified-log.ts';
import { batch, logConfig, openLog, readAll, removeDirectory, temporaryDirectory, testContext } from '../support.ts';

let directory: string;
const config = logConfig({ segmentBytes: 2 * batch().length, cleanupPolicy: { compact: true, delete: false } });
const path = (name: string) => join(directory, 't-0', name);
const file = (offset: number, suffix: string) => path(String(offset).padStart(20, '0') + suffix);
const offsets = (log: UnifiedLog) => readAll(log).map(({ baseOffset }) => baseOffset);

/** Offsets 0 to 6, two per segment. A cleaned segment with offsets 1 and 3 replaces the first two segments. */
beforeEach(async () => {
  directory = temporaryDirectory();
  const log = openLog(testContext(), directory, { config });
  for (let i = 0; i < 7; i++) log.appendAsLeader(batch(), 1);
  await log.close();
  const cleaned = Buffer.concat([batch({ baseOffset: 1 }), batch({ baseOffset: 3 })]);
  writeFileSync(file(0, '.log.cleaned'), cleaned);
  writeFileSync(file(0, '.index.cleaned'), '');
  writeFileSync(file(0, '.timeindex.cleaned'), '');
});

afterEach(() => removeDirectory(directory));

const SUFFIXES = ['.log', '.index', '.timeindex'];
const rename = (suffixes: readonly string[], from: string, to: string) => {
  for (const suffix of suffixes) renameSync(file(0, suffix + from), file(0, suffix + to));
};

it.each([
  ['before any file is renamed', () => {}, [0, 1, 2, 3, 4, 5, 6]],
  ['between the new files', () => rename(['.log'], '.cleaned', '.swap'), [0, 1, 2, 3, 4, 5, 6]],
  ['with all new files in place', () => rename(SUFFIXES, '.cleaned', '.swap'), [1, 3, 4, 5, 6]],
  [
    'with one old segment taken away',
    () => {
      rename(SUFFIXES, '.cleaned', '.swap');
      rename(SUFFIXES, '', '.deleted');
    },
    [1, 3, 4, 5, 6],
  ],
  [
    'with the index of aborted transactions left of an old segment',
    () => {
      rename(SUFFIXES, '.cleaned', '.swap');
      rename(SUFFIXES, '', '.deleted');
      writeFileSync(file(0, '.txnindex'), 'of the old one');
    },
    [1, 3, 4, 5, 6],
  ],
  [
    'while the new files get their names',
    () => {
      rename(SUFFIXES, '.cleaned', '.swap');
      rename(SUFFIXES, '', '.deleted');
      for (const suffix of SUFFIXES) renameSync(file(2, suffix), file(2, `${suffix}.deleted`));
      rename(['.log'], '.swap', '');
    },
    [1, 3, 4, 5, 6],
  ],
])('a swap that was interrupted %s is completed or rolled back', (_, interrupt, expected) => {
  interrupt();
  const log = openLog(testContext(), directory, { config, recoveryPoint: 7 });
  expect(offsets(log)).toEqual(expected);
  expect(readdirSync(join(directory, 't-0')).filter((name) => /cleaned|swap|deleted/.test(name))).toEqual([]);
  expect(existsSync(file(0, '.txnindex'))).toBe(false);
  log.abandon();
});
