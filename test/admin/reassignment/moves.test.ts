import { expect, it } from 'vitest';
import { isPlannedDirectory } from '../../../src/admin/reassignment/moves.ts';

it.each([
  ['/srv/data/a', '/srv/data/a', true],
  ['/srv/data/a', '/srv/data/a/', true],
  ['/srv/data/a', 'data/a', true],
  ['/srv/data/a', './data/a', true],
  ['/srv/data/a', '../data/a', true],
  ['C:\\srv\\data', 'data', true],
  ['/srv/data/a', '/data/a', false],
  ['/srv/old-data/a', 'data/a', false],
])('the described directory %s matches the planned %s: %s', (described, planned, expected) => {
  expect(isPlannedDirectory(described, planned)).toBe(expected);
});
