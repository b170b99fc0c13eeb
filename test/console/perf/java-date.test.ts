import { expect, it } from 'vitest';
import { javaDate } from '../../../src/console/perf/java-date.ts';
import { freePort } from '../../support/free-port.ts';
import { runTool } from '../../support/run-tool.ts';

it('formats a time with a SimpleDateFormat pattern', () => {
  const time = new Date(2026, 0, 2, 15, 4, 5, 67).getTime();
  expect(javaDate(time, 'yyyy-MM-dd HH:mm:ss:SSS')).toBe('2026-01-02 15:04:05:067');
  expect(javaDate(time, "d.M.yy 'at' h 'o''clock'")).toBe("2.1.26 at 3 o'clock");
});

it('formats names, weeks and the time zone', () => {
  const time = new Date(2026, 11, 27, 0, 4, 5, 67).getTime();
  expect(javaDate(time, 'G EEE EEEE MMM MMMM a k K')).toBe('AD Sun Sunday Dec December AM 24 0');
  expect(javaDate(time, 'Y w W D F u')).toBe('2027 1 5 361 4 7');
  expect(javaDate(time, 'Z XXX')).toMatch(/^[+-]\d{4} (?:Z|[+-]\d\d:\d\d)$/);
});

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
