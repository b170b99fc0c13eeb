/** Which gaps of `lag` and `top` make the result partial. */
import { expect, it } from 'vitest';
import type { Gap } from '../../../src/admin/completeness/gap.ts';
import { reportFigureGaps } from '../../../src/cli/errors/report-gaps.ts';
import { commandContext, MemoryOutput } from '../../support/run-tool.ts';

it.each<[Gap, number]>([
  [{ what: 'lag-age', reason: 'denied' }, 0],
  [{ what: 'lag-age', reason: 'no-timestamp' }, 0],
  [{ what: 'quorum', reason: 'denied' }, 0],
  [{ what: 'size', reason: 'error', errorName: 'UNSUPPORTED_VERSION' }, 0],
  [{ what: 'lag', reason: 'denied' }, 6],
  [{ what: 'size', reason: 'unreachable' }, 6],
])('notes %j beside denied sizes, and exits with %i', (gap, exitCode) => {
  const output = new MemoryOutput({});
  const command = { context: { ...commandContext(), output }, exitCode: 0 };
  reportFigureGaps(command, [{ what: 'size', reason: 'denied' }, gap]);
  expect(output.errors).toMatch(/^(?:kts: .*\n){2}$/);
  expect(command.exitCode).toBe(exitCode);
});
