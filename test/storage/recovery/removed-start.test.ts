/** After a crash, the files that are left show whether retention or an operator has removed a log's oldest segments. */
import { expect, it } from 'vitest';
import { offsetName } from '../../../src/storage/file-names.ts';
import type { LogContext } from '../../../src/storage/log/log-context.ts';
import type { OpenLogOptions } from '../../../src/storage/log/open-log-options.ts';
import { findRemovedStart } from '../../../src/storage/recovery/restored-files.ts';
import type { LogSegment } from '../../../src/storage/segment/log-segment.ts';

/** The log was listed with start offset 0, and its first segment now starts at 20. */
function removedStart(files: string): number | null {
  const names = `${files} 20.log 20.index`
    .split(' ')
    .map((name) => name.replace(/\d+/, (base) => offsetName(Number(base))));
  const context = { logger: { warn: () => {} } } as unknown as LogContext;
  const options = { path: 't-0', listedStart: 0, logStartOffset: 0, recoveryPoint: 20, clean: false } as OpenLogOptions;
  return findRemovedStart(context, options, { baseOffset: 20 } as LogSegment, { names, storedEpochs: [] });
}

it.each([
  ['has renamed all files', '0.log.deleted 0.index.deleted 10.log.deleted 10.index.deleted'],
  ['was interrupted within a segment', '0.log.deleted 0.index.deleted 10.log.deleted 10.index'],
])('accepts the start after a retention pass that %s', (_name, files) => {
  expect(removedStart(files)).toBeNull();
});

it.each([
  ['the cleaner had just replaced the segment', '0.log.deleted 0.index.deleted 0.index'],
  ['retention had just deleted the previous segment', '0.log.deleted 0.index.deleted 10.index'],
])('detects a removed .log file although %s', (_name, files) => {
  expect(removedStart(files)).toBe(0);
});
