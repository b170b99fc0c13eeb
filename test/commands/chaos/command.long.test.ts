import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { afterAll, describe, expect, it } from 'vitest';
import { runTool } from '../../support/run-tool.ts';

const TOPICS = ['--input', 'orders', '--output', 'invoices'];
const COPIER = ['--', process.execPath, path.join(import.meta.dirname, 'copier.ts')];
const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-chaos-'));
afterAll(() => fs.rmSync(folder, { recursive: true, force: true }));

const chaos = (...args: string[]) => runTool(['chaos', ...TOPICS, ...args]);
const pidsIn = (stderr: string) => Array.from(stderr.matchAll(/copier (\d+) has started/g), ([, pid]) => Number(pid));

function expectEnded(pids: readonly number[]): void {
  for (const pid of pids) expect(() => process.kill(pid, 0)).toThrow('ESRCH');
}

// All runs share one event loop, so on a busy machine each takes as long as all of them together.
describe.concurrent('a run', { timeout: 900_000 }, () => {
  // These runs wait for the default limits, because a short --timeout would also limit the program's start.
  const idly = (faults: string, ...args: string[]) =>
    chaos('--brokers', '1', '--rate', '4', '--faults', faults, ...COPIER, ...args);

  it.each([
    ['never-commit', 'crash', /Offsets are not committed.*started from the beginning after a restart/s],
    ['stop-committing', 'fail-produce', /Failed: the application committed no offset .* after the fault fail-produce/],
    ['ignore-sigterm', 'terminate', /Failed: the application kept taking new records after SIGTERM/],
    ['off-by-one', 'crash', /Checked: [^\n]*resumption.*Failed: every committed offset stays one short/s],
  ])('waits for proof of the mistake %s', async (bug, faults, text) => {
    const { stdout, stderr, exitCode } = await idly(faults, bug);
    expect([exitCode, stdout]).toEqual([1, expect.stringMatching(text)]);
    expectEnded(pidsIn(stderr));
  });

  it('finds that periodic commits have stopped, before a crash revives them', async () => {
    const faults = ['--faults', 'fail-produce,crash', '--seed', '5', '--unordered'];
    const { stdout } = await chaos('--brokers', '1', '--rate', '4', ...faults, ...COPIER, 'stop-timer');
    expect(stdout).toMatch(/Faults met: fail-produce\n.*Failed: the application committed no offset/s);
  });

  it('finds exits that only coincide with faults', async () => {
    const faults = ['--faults', 'disconnect', '--rounds', '6'];
    const { stdout } = await chaos('--brokers', '1', '--rate', '30', ...faults, ...COPIER, 'exit-rarely');
    expect(stdout).toMatch(/Failed: the application exited \d times in a row without a fault/);
  });

  it('does not count a slow start against the first commit', async () => {
    const { stdout, exitCode } = await idly('crash-at-start', 'slow-restart', path.join(folder, 'started'));
    expect(exitCode, stdout).toBe(0);
  });

  it('writes fewer records at once at a low rate, and quotes the command that repeats the run', async () => {
    const { stdout } = await idly('crash-at-start', 'start-at-end', "it's\ntwo lines");
    expect(stdout).toContain("start-at-end $'it\\'s\\ntwo lines'\n");
    expect(stdout).toMatch(/auto.offset.reset=earliest.*Failed: [12]?\d records? (was|were) lost/s);
  });

  it('passes a correct program, reports its duplicates, and ends it', async () => {
    const file = path.join(folder, 'report.json');
    const { stdout, stderr, exitCode } = await chaos(
      '--faults',
      'crash-before-commit,kill-broker',
      '--seed',
      '7',
      '--report',
      file,
      ...COPIER,
    );
    expect(exitCode, stdout + stderr).toBe(0);
    expect(stdout).toMatch(
      /killed broker \d, the leader of .*lost: +0\n.*duplicated: +[1-9]\d* \(allowed by at-least-once\)/s,
    );
    expect(stdout).toContain("Passed.\nSeed 7 repeats the schedule of faults, but not the application's timing.");
    expect(JSON.parse(fs.readFileSync(file, 'utf8'))).toMatchObject({ version: 1, passed: true, seed: 7 });
    expect(pidsIn(stderr).length).toBeGreaterThanOrEqual(2);
    expectEnded(pidsIn(stderr));
  });

  it('finds the records that a commit before processing loses', async () => {
    const { stdout, stderr, exitCode } = await chaos(
      '--faults',
      'crash-after-commit',
      '--quiet',
      ...COPIER,
      'commit-first',
    );
    expect([exitCode, pidsIn(stderr)]).toEqual([1, []]);
    expect(stdout).toMatch(/Failed: \d+ records? (was|were) lost\./);
  });

  it('calls records lost that a consumer outside a group has committed', async () => {
    const { stdout } = await chaos('--faults', 'move-leader', ...COPIER, 'assign-and-drop');
    expect(stdout).toContain('Failed: 3 records were lost.');
  });

  it.each([
    [
      'ignore-failure',
      'fail-produce,crash',
      /What happened to kts.*A failed send is ignored.*Repeat with: kts chaos .* --seed \d+ -- .* lost/s,
    ],
    ['commit-on-sigterm', 'terminate', /The shutdown commits unfinished work.* lost/s],
    ['start-at-end', 'crash-at-start', /auto.offset.reset=earliest.* lost/s],
    ['random-group', 'fail-produce', /Failed: the application started again from the beginning/],
    ['keep-exiting', 'slow-disk', /Failed: the application exited \d times in a row without a fault/],
  ])('explains the mistake %s', async (bug, faults, text) => {
    const { stdout, exitCode } = await chaos('--brokers', '1', '--faults', faults, ...COPIER, bug);
    expect([exitCode, stdout]).toEqual([1, expect.stringMatching(text)]);
  });

  it('passes a program that exits on a failed send, after a freeze and on SIGTERM', async () => {
    const { stdout, exitCode } = await chaos('--brokers', '1', '--faults', 'fail-produce,freeze,terminate', ...COPIER);
    expect([exitCode, stdout]).toEqual([0, expect.stringMatching(/Faults met: \S+, \S+, \S+\n/)]);
    expect(stdout).toMatch(/exited by itself \d times?\..* after fail-produce: exit code 1/s);
  });

  it('restarts an instance that exits', async () => {
    const { stdout, exitCode } = await chaos(
      '--faults',
      'move-leader',
      '--rounds',
      '3',
      '--instances',
      '2',
      ...COPIER,
      'exit-once',
      path.join(folder, 'exited'),
    );
    expect([exitCode, stdout]).toEqual([
      0,
      expect.stringMatching(/instance \d ended with exit code 3, and is restarted/),
    ]);
  });

  it('finds the duplicates of a producer that is not idempotent', async () => {
    const args = ['--faults', 'lose-produce-response', '--guarantee', 'exactly-once', ...COPIER];
    expect((await chaos(...args, 'not-idempotent')).stdout).toMatch(/Failed: \d+ records? (was|were) duplicated\./);
    expect((await chaos(...args)).exitCode).toBe(0);
  });

  it('does not call records lost if the output has no ids', async () => {
    const { stdout, exitCode } = await chaos('--faults', 'move-leader', ...COPIER, 'no-id');
    expect([exitCode, stdout]).toEqual([
      6,
      expect.stringContaining("no record in 'invoices' contains the id of its input"),
    ]);
    expect(stdout).not.toContain('lost:');
  });

  it('does not pass if no fault could be applied', async () => {
    const { stdout, exitCode } = await chaos('--faults', 'time-out-transaction', ...COPIER);
    expect([exitCode, stdout]).toEqual([
      6,
      expect.stringContaining('Not shown: no fault could be applied, so nothing was tested'),
    ]);
  });
});

it('ends the program and gives no result if it is stopped', async () => {
  const pidFile = path.join(folder, 'pid');
  const program = `require('fs').writeFileSync(${JSON.stringify(pidFile)}, String(process.pid)); setInterval(() => {}, 1000)`;
  let stop = (_: 'SIGINT') => {};
  const running = runTool(['chaos', ...TOPICS, '--', process.execPath, '-e', program], {
    onStart: (one) => (stop = one),
  });
  await expect.poll(() => fs.existsSync(pidFile) && fs.statSync(pidFile).size > 0, { timeout: 60_000 }).toBe(true);
  stop('SIGINT');
  expect(await running).toMatchObject({ exitCode: 130, stdout: '', stderr: expect.stringContaining('has no result') });
  expectEnded([Number(fs.readFileSync(pidFile, 'utf8'))]);
});

it.each([
  [['--', 'no-such-program'], "cannot run 'no-such-program'"],
  [
    ['--', process.execPath, '-e', 'throw new Error("no database")'],
    "before it read 'orders', after printing: Error: no database",
  ],
  [
    ['--timeout', '1s', '--', process.execPath, '-e', 'setInterval(() => {}, 1000)'],
    'make it connect to $KAFKA_BOOTSTRAP_SERVERS',
  ],
])('explains a program that does not start: %j', async (args, message) => {
  const file = path.join(folder, 'earlier.json');
  fs.writeFileSync(file, '{"passed":true}');
  const { exitCode, stderr } = await chaos('--quiet', '--report', file, ...args);
  expect(fs.readFileSync(file, 'utf8')).toBe('');
  expect([exitCode > 0, stderr]).toEqual([true, expect.stringContaining(message)]);
});

it.each([
  [[], 'missing program'],
  [['--faults', 'kill-brokers', ...COPIER], '--faults'],
  [['--guarantee', 'once', ...COPIER], '--guarantee'],
  [['--value', 'no id', ...COPIER], '{{id}}'],
  [['--timeout', 'soon', ...COPIER], "invalid --timeout 'soon'"],
  [['--report', path.join(folder, 'missing/report.json'), ...COPIER], 'cannot write the report'],
  [['--brokers', '1', '--faults', 'move-leader', ...COPIER], 'needs more than one broker'],
])('rejects %j', async (args, message) => {
  expect(await chaos(...args)).toMatchObject({ exitCode: 2, stdout: '', stderr: expect.stringContaining(message) });
});
