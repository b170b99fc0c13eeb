import { expect, it } from 'vitest';
import { encodeSegment, unescapeSegment } from '../../../../src/addons/dashboard/server/path-segment.ts';

const NAMES = ['a/b', '/a//b/', 'a/../b', '.', '..', '50%', '%2F', 'a\\b', '~~a~2Fb', '~~', '订单/a b?#~', 'a\nb'];

it.each(NAMES)('keeps %j in one segment through a proxy that decodes the path', (name) => {
  const { pathname } = new URL(`http://proxy/groups/${decodeURIComponent(encodeSegment(name))}/offsets`);
  expect(pathname.split('/').map(unescapeSegment)).toEqual(['', 'groups', name, 'offsets']);
});

it('leaves other names and percent-encoded URLs as they are', () => {
  expect(['orders.v1', 'a b', '~a'].map(encodeSegment)).toEqual(['orders.v1', 'a%20b', '~a']);
  for (const name of ['a/b', '~a~2F', '~~a', '~~a~zz', '~~']) expect(unescapeSegment(name)).toBe(name);
});
