import fs from 'node:fs';
import { expect, it } from 'vitest';
import { explainDirectoryError } from '../../../src/commands/server-start/directory-errors.ts';

function failureOf(call: () => unknown): unknown {
  try {
    return call();
  } catch (error) {
    return error;
  }
}

it('explains why a directory cannot be created and how to choose another', () => {
  const failure = failureOf(() => fs.mkdirSync(import.meta.filename));
  expect(explainDirectoryError(new Error('the node failed', { cause: failure }))).toMatchObject({
    message: `${import.meta.filename} cannot be created: a file with that name exists`,
    hint: expect.stringContaining('--data-dir'),
  });
});

it('returns other errors unchanged', () => {
  const failure = failureOf(() => fs.readFileSync(`${import.meta.filename}.none`));
  expect(explainDirectoryError(failure)).toBe(failure);
});
