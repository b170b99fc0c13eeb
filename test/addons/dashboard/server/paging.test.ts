import { expect, it } from 'vitest';
import { pageOf } from '../../../../src/addons/dashboard/server/paging.ts';

it('returns the pages of a full sort', () => {
  const all = Array.from({ length: 101 }, (_, i) => (i * 37) % 101).map((n) => ({ name: `t${n}`, n, lag: n % 5 }));
  const pages = Array.from({ length: 15 }, (_, i) => pageOf(all, { q: '', sort: '-lag', page: i + 1, pageSize: 7 }));
  expect(pages.flatMap(({ rows }) => rows)).toEqual(all.toSorted((a, b) => b.lag - a.lag || a.n - b.n));
});
