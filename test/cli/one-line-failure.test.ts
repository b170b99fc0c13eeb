import { expect, it } from 'vitest';
import { runTool } from '../support/run-tool.ts';

it.each([
  [
    ['schema-registry', 'missing.properties'],
    /^schema-registry-start: .*missing\.properties; pass a properties file.*\n$/,
  ],
  [['flume-ng', 'agent', '-n', 'a1'], /^flume-ng: missing --conf-file; for example.*\n$/],
])('names the script, the cause and the way out for %s', async (argv, line) => {
  const { stderr, exitCode } = await runTool(argv, { mode: 'strict' });
  expect(stderr).toMatch(line);
  expect(exitCode).toBe(1);
});
