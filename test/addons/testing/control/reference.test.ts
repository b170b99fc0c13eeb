/** Checks that every language has all operations. Run with `-u` to regenerate docs/reference/testing-api.md. */
import fs from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { METHODS, OF_FAULT, testingPage } from '../../../../scripts/reference/testing-api.ts';
import { OPERATIONS } from '../../../../src/addons/testing/api/operations.ts';

const ROOT = path.resolve(import.meta.dirname, '../../../..');

it('docs/reference/testing-api.md is up to date', async () => {
  await expect(testingPage()).toMatchFileSnapshot(path.join(ROOT, 'docs/reference/testing-api.md'));
});

it.each(Object.keys(OPERATIONS))('%s is available in JavaScript and in Python', (name) => {
  expect(name in OF_FAULT || METHODS.some((method) => method.name === name)).toBe(true);
  expect(fs.readFileSync(path.join(ROOT, 'python/kts/_control.py'), 'utf8')).toContain(`.call("${name}"`);
});
