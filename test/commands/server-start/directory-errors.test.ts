import fs from 'node:fs';
import { expect, it } from 'vitest';
import { explainRefusal } from '../../../src/commands/server-start/directory-errors.ts';

function failureOf(call: () => unknown): unknown {
  try {
    return call();
  } catch (error) {
    return error;
  }
}

it('says what is in the way of a directory, and where to name another one', () => {
  const failure = failureOf(() => fs.mkdirSync(import.meta.filename));
  expect(explainRefusal(new Error('the node failed', { cause: failure }))).toMatchObject({
    message: `${import.meta.filename} cannot be made: a file is in its place`,
    hint: expect.stringContaining('--data-dir'),
  });
});

it('leaves other errors as they are', () => {
  const failure = failureOf(() => fs.readFileSync(`${import.meta.filename}.none`));
  expect(explainRefusal(failure)).toBe(failure);
});
