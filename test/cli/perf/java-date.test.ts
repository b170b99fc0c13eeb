import { expect, it } from 'vitest';
import { freePort } from '../../support/free-port.ts';
import { runTool } from '../../support/run-tool.ts';

it.each([
  ['consumer-perf-test', 'yyyy-qq', "Illegal pattern character 'q'"],
  ['consumer-perf-test', 'XXXX', 'invalid ISO 8601 format: length=4'],
  ['share-consumer-perf-test', "'it''s", 'java.lang.IllegalArgumentException: Unterminated quote'],
])('%s rejects --date-format %s in strict mode, after the header', async (tool, pattern, message) => {
  const bootstrap = `127.0.0.1:${await freePort()}`;
  const args = ['--bootstrap-server', bootstrap, '--topic', 't', '--num-records', '1', '--date-format', pattern];
  expect(await runTool([tool, ...args], { mode: 'strict' })).toMatchObject({
    exitCode: 1,
    stdout: expect.stringMatching(/^start\.time, .*\n$/),
    stderr: `${message}\n`,
  });
});
