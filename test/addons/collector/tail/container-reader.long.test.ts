import { expect, it } from 'vitest';
import { PARTIAL_LINE_TIMEOUT_MS } from '../../../../src/addons/collector/tail/container-lines.ts';
import { MAX_JOINED_BYTES } from '../../../../src/addons/collector/tail/container-reader.ts';
import { Seeded } from '../../../../src/base/seeded.ts';
import { LogDirectory } from './log-directory.ts';

const TIME = '2026-01-31T10:00:00.123456789Z';
const containerLogs = true;

function cri(...entries: string[]): string {
  return entries.map((entry) => `${TIME} ${entry}\n`).join('');
}

it('joins the partial lines of each CRI stream, even within a character', async () => {
  const logs = new LogDirectory('0.log');
  const entries = cri('stdout P a\xe6\x9d', 'stderr F b', 'stdout F \xad\r', 'stdout F ', 'stderr F:x c d');
  logs.append('0.log', Buffer.from(entries, 'latin1'));
  expect(await logs.collect({ containerLogs })).toEqual(['a杭', 'b', '', 'c d']);
  expect(logs.records[1]?.headers).toEqual({ stream: 'stderr', time: TIME });
});

it("joins Docker's partial lines, and reports lines in neither format once", async () => {
  const logs = new LogDirectory('0.log');
  const line = (log: string) => `${JSON.stringify({ log, stream: 'stdout', attrs: { tag: 'web' }, time: TIME })}\n`;
  logs.append('0.log', `${line('a "')}${line('杭\r\n')}{"log":1}\nplain\n`);
  expect(await logs.collect({ containerLogs })).toEqual(['a "杭', '{"log":1}', 'plain']);
  expect(logs.records[0]?.headers).toEqual({ tag: 'web', stream: 'stdout', time: TIME });
  expect(logs.warnings).toEqual([expect.stringContaining('not a line of a CRI or Docker log')]);
});

it('joins a line across restarts and rotations', async () => {
  const logs = new LogDirectory('0.log');
  logs.append('0.log', cri('stdout F 1', 'stdout P a'));
  expect(await logs.collect({ containerLogs })).toEqual(['1']);
  logs.rename('0.log', '0.log.2');
  logs.append('0.log.1', cri('stdout P b'));
  expect(await logs.collect({ containerLogs })).toEqual([]);
  logs.append('0.log', cri('stdout F c'));
  expect([await logs.collect({ containerLogs }), await logs.collect({ containerLogs })]).toEqual([['abc'], []]);
});

it('stops waiting for a last part that does not come', async () => {
  const logs = new LogDirectory('*.log');
  logs.append('ended.log', cri('stdout P last words'), Date.now() - PARTIAL_LINE_TIMEOUT_MS);
  logs.append('prompt.log', `${cri('stdout P name?')}2026-01-31T11:01:00+01:00 stderr F later\n`);
  expect((await logs.collect({ containerLogs })).sort()).toEqual(['last words', 'later', 'name?']);
});

it("applies the multi-line regex to the container's lines", async () => {
  const logs = new LogDirectory('0.log');
  logs.append('0.log', cri('stderr F 1 failed', 'stderr P  at ', 'stderr F main', 'stdout F  other', 'stderr F 2'));
  expect(await logs.collect({ containerLogs, multilineStart: /^\d/ })).toEqual(['1 failed\n at main', ' other', '2']);
});

it.each([
  ['in parts', cri(`stdout P ${'x'.repeat(16_384)}`).repeat(MAX_JOINED_BYTES / 16_384 + 50) + cri('stdout F x')],
  ['in one piece', cri(`stdout F ${'x'.repeat(5 << 20)}`)],
])('applies the policy for long lines to all of a huge line %s', async (_, huge) => {
  const logs = new LogDirectory('0.log');
  logs.append('0.log', huge + cri('stdout F next'));
  const lines = await logs.collect({ containerLogs, maxLineBytes: 16, longLines: 'truncate' });
  expect([lines, logs.warnings.length]).toEqual([['x'.repeat(16), 'next'], 1]);
});

it.each(['1', '2', '3'])('restores random interleaved lines in small transactions with seed %s', async (seed) => {
  const random = new Seeded(seed);
  const logs = new LogDirectory('0.log');
  const written = { stdout: [''], stderr: [''] };
  const entry = (stream: 'stdout' | 'stderr', isLast: boolean) => {
    const text = `${random.int(1_000)}`.repeat(random.pick([0, 1, 3_000]));
    written[stream].push(`${written[stream].pop()}${text}`, ...(isLast ? [''] : []));
    return cri(`${stream} ${isLast ? 'F' : 'P'} ${text}`);
  };
  for (let run = 1; run <= 3; run++) {
    const entries = Array.from({ length: 300 }, () => entry(random.pick(['stdout', 'stderr']), random.chance(0.6)));
    logs.append('0.log', entries.join('') + (run === 3 ? entry('stdout', true) + entry('stderr', true) : ''));
    await logs.collect({ containerLogs, batchSize: 1 + random.int(20) });
    logs.rename('0.log', `0.log.2026010${run}`);
  }
  for (const [stream, lines] of Object.entries(written)) {
    const records = logs.records.filter(({ headers }) => headers['stream'] === stream);
    expect(records.map(({ value }) => String(value))).toEqual(lines.slice(0, -1));
  }
});
