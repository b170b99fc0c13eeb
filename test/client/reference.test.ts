/** The public API is documented. Run with `-u` to regenerate docs/reference/client-api.md. */

import { expect, it } from 'vitest';
import { clientPage, EXPORTS, publicMembers } from '../../scripts/reference/client-api.ts';
import * as root from '../../src/entry/index.ts';

it('finds every value that the package exports', () => {
  const found = new Set(EXPORTS.map(({ name }) => name));
  expect(Object.keys(root).filter((name) => !found.has(name))).toEqual([]);
});

it('has TSDoc for every export, method and option', () => {
  const members = publicMembers().map(({ owner, name, doc }) => ({ name: `${owner}: ${name}`, doc }));
  expect([...EXPORTS, ...members].filter(({ doc }) => doc === '').map(({ name }) => name)).toEqual([]);
});

it('matches docs/reference/client-api.md', async () => {
  await expect(clientPage()).toMatchFileSnapshot('../../docs/reference/client-api.md');
});
