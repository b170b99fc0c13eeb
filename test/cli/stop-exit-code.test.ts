import { expect, it } from 'vitest';
import { stopExitCode } from '../../src/cli/stop-exit-code.ts';

it('leaves the code of every reason but SIGINT and SIGTERM to the command', () => {
  const reasons = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGBREAK', 'EPIPE'] as const;
  expect(reasons.map((reason) => stopExitCode(reason, 1))).toEqual([130, 143, 1, 1, 1]);
  expect(reasons.map((reason) => stopExitCode(reason, 0, { onHangUp: 129 }))).toEqual([130, 143, 129, 0, 0]);
});
