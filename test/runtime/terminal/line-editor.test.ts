import { PassThrough } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { editLines } from '../../../src/runtime/terminal/line-editor.ts';

/** A fake terminal that records its output and the lines that were submitted. */
function terminal(
  use: (line: string) => Promise<'continue' | 'end'> = async () => 'continue',
  clearsOnInterrupt = false,
) {
  const input = new PassThrough();
  const output = new PassThrough();
  const used: string[] = [];
  let shown = '';
  output.setEncoding('utf8').on('data', (text: string) => {
    shown += text;
  });
  const complete = async (line: string) => ['create ', 'ls '].filter((name) => name.startsWith(line));
  const prompt = () => `${used.length}> `;
  const ended = editLines({ prompt, complete, clearsOnInterrupt, input, output }, (line) => {
    used.push(line);
    return use(line);
  });
  return { input, used, ended, shown: () => shown };
}

const UP = '\u001b[A';
const CTRL_C = '\u0003';
const CTRL_D = '\u0004';

describe('lines typed at a terminal', () => {
  it('are processed one at a time, even if pasted together', async () => {
    const inUse: string[] = [];
    const { input, used, ended, shown } = terminal(async (line) => {
      inUse.push(line);
      expect(inUse).toEqual([line]);
      await new Promise((resolve) => setImmediate(resolve));
      inUse.pop();
      return line === 'quit' ? 'end' : 'continue';
    });
    input.write('create /a 1\ncreate /b 2\nls /\nquit\nnever\n');
    await ended;
    expect(used).toEqual(['create /a 1', 'create /b 2', 'ls /', 'quit']);
    expect(shown()).toContain('2> ls /\n');
  });

  it('are recalled with the arrow key and completed with Tab', async () => {
    const { input, used, ended } = terminal(async () => 'continue');
    input.write('first\n');
    input.write(`${UP}\n`);
    input.write('cr\t');
    // Completion is asynchronous, so wait for it.
    await new Promise((resolve) => setImmediate(resolve));
    input.write('/x\n');
    input.end();
    await ended;
    expect(used).toEqual(['first', 'first', 'create /x']);
  });

  it.each([
    ['Ctrl-C', CTRL_C],
    ['Ctrl-D', CTRL_D],
  ])('end with %s, followed by a newline', async (_, key) => {
    const { input, used, ended, shown } = terminal();
    input.write(key);
    await ended;
    expect(used).toEqual([]);
    expect(shown().endsWith('\n')).toBe(true);
  });

  it('are cleared by Ctrl-C if that is enabled', async () => {
    const { input, used, ended, shown } = terminal(async () => 'continue', true);
    input.write(`create /wrong${CTRL_C}`);
    input.write('ls\n');
    input.write(CTRL_D);
    await ended;
    expect(used).toEqual(['ls']);
    expect(shown()).toContain('create /wrong^C\n');
  });

  it('end with Ctrl-C even if a line never finishes', async () => {
    const { input, used, ended } = terminal(() => {
      setImmediate(() => input.write(CTRL_C));
      return new Promise(() => {});
    });
    input.write('hangs\nnever\n');
    await ended;
    expect(used).toEqual(['hangs']);
  });
});
