/** Words that are no command: what the executable prints, as an error with a way out. */
import process from 'node:process';
import { describe, expect, it } from 'vitest';
import { start, terminalOf } from '../../src/entry/start.ts';

const { stdin, stdout } = process;
const IO = { stdin, stdout, env: {}, onStop: () => () => undefined };

describe('help', () => {
  it.each([
    ['topisc', "unknown command 'topisc'", 'did you mean: kts topics'],
    ['cluster nope', "cluster has no 'nope'", 'kts help cluster shows its usage'],
    ['cluster stat', "cluster has no 'stat'", 'did you mean: kts help cluster start'],
    ['topics orders', "topics has no 'orders'", 'kts help topics shows its usage'],
  ])('%s names the wrong word', async (words, message, hint) => {
    await expect(start(['help', ...words.split(' ')], IO)).rejects.toMatchObject({ message, hint, exitCode: 2 });
  });
});

it('a terminal without a size has the usual one', () => {
  const unknown = { ...IO, stdout: { columns: 0, rows: 0 } as typeof stdout };
  const { columns, rows } = terminalOf(unknown);
  expect([columns, rows]).toEqual([80, 24]);
});
