import { expect, it } from 'vitest';
import { SmallSet } from '../../src/base/small-set.ts';
import { fc } from '../support/fast-check.ts';

// Runs of members take the set beyond the size of its array, and back to being empty.
const change = fc.record({ adds: fc.boolean(), first: fc.nat(40), count: fc.nat(150) });

it('behaves like a Set at every size', async () => {
  await fc.assert(
    fc.property(fc.array(change), (changes) => {
      const [small, model] = [new SmallSet<number>(), new Set<number>()];
      for (const { adds, first, count } of [...changes, { adds: false, first: 0, count: 200 }, ...changes]) {
        const members = Array.from({ length: count }, (_, index) => first + index);
        if (adds) for (const member of members) for (const set of [small, model]) set.add(member);
        else
          expect(members.map((member) => small.delete(member))).toEqual(members.map((member) => model.delete(member)));
        expect([...small]).toEqual([...model]);
        expect([small.size, small.first, small.has(count)]).toEqual([model.size, [...model][0], model.has(count)]);
      }
    }),
  );
});

it.each([3, 300])('visits each of %i members once while they leave and join again', (size) => {
  const set = new SmallSet<number>();
  const members = Array.from({ length: size }, (_, index) => index);
  for (const member of members) set.add(member);
  const visited = [];
  for (const member of set) {
    visited.push(member);
    set.delete(member);
    set.add(member);
  }
  expect(visited).toEqual(members);
});
