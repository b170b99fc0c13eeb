/** The errors and hints for arguments that are not a command. */
import process from 'node:process';
import { describe, expect, it } from 'vitest';
import { start, terminalOf } from '../../src/entry/start.ts';

const { stdin, stdout } = process;
const IO = { stdin, stdout, env: {}, onStop: () => () => undefined };

describe('help', () => {
  it.each([
    ['topisc', "unknown command 'topisc'", 'did you mean: kts topics'],
    ['cluster nope', "unknown cluster subcommand 'nope'", 'kts help cluster shows its usage'],
    ['cluster stat', "unknown cluster subcommand 'stat'", 'did you mean: kts help cluster start'],
    ['topics orders', "unknown topics subcommand 'orders'", 'kts help topics shows its usage'],
  ])('%s names the invalid argument', async (words, message, hint) => {
    await expect(start(['help', ...words.split(' ')], IO)).rejects.toMatchObject({ message, hint, exitCode: 2 });
  });
});

it('a terminal that reports no size gets the default size', () => {
  const unknown = { ...IO, stdout: { columns: 0, rows: 0 } as typeof stdout };
  const { columns, rows } = terminalOf(unknown);
  expect([columns, rows]).toEqual([80, 24]);
});
