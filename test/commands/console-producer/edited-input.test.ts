import { beforeAll, expect, it, vi } from 'vitest';
import { readStandardInput } from '../../../src/cli/files/text-file.ts';
import { EditedInput } from '../../../src/commands/console-producer/edited-input.ts';
import { commandContext } from '../../support/run-tool.ts';

beforeAll(() => {
  // Node's readline does not edit on a dumb terminal.
  vi.stubEnv('TERM', 'xterm');
  return () => void vi.unstubAllEnvs();
});

/** Each element of a list arrives in a read of its own. */
async function type(keys: string | Buffer | readonly string[]): Promise<Buffer> {
  const reads = [keys].flat().map((part) => Buffer.from(part));
  const context = commandContext({
    stdin: Buffer.concat(reads),
    terminal: { columns: 80, rows: 24 },
    isInputOpen: true,
  });
  using _ = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  const setRawMode = vi.fn();
  const readAll = context.input().read.bind(context.input());
  const read = (target: Buffer, at: number) => readAll(target.subarray(0, reads.shift()?.length), at);
  Object.assign(context.input(), { setRawMode, read });
  const input: EditedInput = new EditedInput(context.input(), () => input.stop());
  try {
    return await readStandardInput(commandContext({ input }), 1 << 24);
  } finally {
    expect(setRawMode.mock.calls.flat()).toEqual([true, false]);
  }
}

it.each([
  ['edits a line', ['ac', '\x1b[D', 'b\r键x\x7f\x7f值\r\x04'], 'abc\n值\n'],
  ['recalls a line', ['one\r', '\x1b[A', '!\r\x04'], 'one\none!\n'],
  ['keeps tabs, spaces and empty lines', ' k\tv \r\n\r\x04', ' k\tv \n\n'],
  ['keeps Unicode line separators', 'a\u2028b💀\r\x04', 'a\u2028b💀\n'],
  [
    'keeps pasted control characters',
    'x\x1b[200~a\x01b\n\x1b[1m\x03\0\x1b[201~y\x7f\r\x04',
    'xa\x01b\n\x1b[1m\x03\0\n',
  ],
  ['keeps control characters from before the prompt', 'a\x01b\n\x04', 'a\x01b\n'],
  [
    'keeps them without bracketed paste',
    ['8=FIX\x019=5\x02\0\x04\x15\x1b[1mz', '\r', '\x04'],
    '8=FIX\x019=5\x02\0\x04\x15\x1b[1mz\n',
  ],
  ['takes a lone control character for a key', ['b', '\x01', 'a\r\x04'], 'ab\n'],
  ['submits a line at Ctrl-D', 'a\x04\x04', 'a\n'],
  ['ends at a Ctrl-D from before the prompt', 'a\n\0', 'a\n'],
  ['drops only the unfinished line at Ctrl-C', 'a\rb\x03\r', 'a\n'],
])('%s', async (_, keys, lines) => {
  expect((await type(keys)).toString()).toBe(lines);
});

it('keeps a long line and bytes that are not UTF-8', async () => {
  const line = Buffer.concat([Buffer.from('键'.repeat(30_000)), Buffer.from('c4e3bac3ff0a', 'hex')]);
  expect((await type(Buffer.concat([line, Buffer.of(4)]))).equals(line)).toBe(true);
});

it('rejects a line that the terminal cut before the prompt appeared', async () => {
  await expect(type(`short\n${'x'.repeat(4095)}\n`)).rejects.toThrow('probably cut');
});
