import { expect, it } from 'vitest';
import { LogOutput } from '../../../src/commands/server-start/log-output.ts';

const nextTurn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

function recorded(): { written: string[]; write: (line: string) => void; flush: () => void } {
  const written: string[] = [];
  let text = '';
  const flush = (): void => {
    if (text !== '') written.push(text);
    text = '';
  };
  return { written, write: (line) => (text += line), flush };
}

it('batches the lines of one event loop turn, and writes them immediately on flush', async () => {
  const [output, file] = [recorded(), recorded()];
  const log = new LogOutput({ out: output.write, flush: output.flush }, file);
  log.write('a\n');
  log.write('b\n');
  expect([output.written, file.written]).toEqual([[], []]);
  await nextTurn();
  log.write('c\n');
  log.flush();
  expect([output.written, file.written]).toEqual([
    ['a\nb\n', 'c\n'],
    ['a\nb\n', 'c\n'],
  ]);
});

it('ignores a closed stdout and still writes the file', () => {
  const file = recorded();
  const broken = (): void => {
    throw Object.assign(new Error('broken pipe, write'), { code: 'EPIPE' });
  };
  const log = new LogOutput({ out: broken, flush: broken }, file);
  log.write('a\n');
  log.flush();
  expect(file.written).toEqual(['a\n']);
});
