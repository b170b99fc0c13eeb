import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import type { CommandContext } from '../../src/cli/command.ts';
import { CLEAR_LINE } from '../../src/cli/output.ts';
import { commandDecoder } from '../../src/cli/schemas/decoder.ts';

it('draws and erases the spinner on a terminal that reports a width of zero', () => {
  const script = `
    import { startProgress } from '${new URL('../../src/cli/progress.ts', import.meta.url)}';
    const terminal = { isTTY: true, columns: 0, cursorTo() {}, clearLine() {}, moveCursor: () => process.exit(1) };
    Object.assign(process.stderr, terminal);
    const steps = [(start) => start(), () => spinner.stop()];
    const timers = { after: (_, run) => (setImmediate(steps.shift(), run), { cancel() {} }) };
    const context = { mode: 'default', env: {}, output: { errIsTerminal: true }, runtime: { timers } };
    const spinner = startProgress(context, () => 'reading');`;
  const { status, stderr } = spawnSync(process.execPath, ['--input-type=module', '-e', script], { encoding: 'utf8' });
  expect({ status, stderr }).toEqual({ status: 0, stderr: expect.stringContaining(' reading') });
});

it.each([
  [true, CLEAR_LINE],
  [false, ''],
])('erases the spinner before a decoding warning (terminal: %s)', (errIsTerminal, prefix) => {
  const lines: string[] = [];
  const output = { errIsTerminal, err: (line: string) => lines.push(line) };
  const context = { mode: 'default', env: {}, output, runtime: {} } as unknown as CommandContext;
  const value = Buffer.from([0, 0, 0, 0, 1, 2]);
  const record = { offset: 0, timestamp: 0, isLogAppendTime: false, headers: [], key: null, value };
  commandDecoder(context, { url: 'http://registry.invalid' }, {}).decode(record, 0, 't');
  expect(lines).toEqual([`${prefix}kts: cannot decode the value at t:0:0: schema 1 is not available\n`]);
});
