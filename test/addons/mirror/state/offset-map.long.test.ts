import { expect, it } from 'vitest';
import { MirroredPartition } from '../../../../src/addons/mirror/state/mirrored-partition.ts';
import { OffsetMap } from '../../../../src/addons/mirror/state/offset-map.ts';
import { MirrorState } from '../../../../src/addons/mirror/state/state.ts';
import { Seeded } from '../../../../src/base/seeded.ts';

const PLACE = { topic: 'orders', partition: 0 };

it.each(['1', '2', '3'])('translates every offset after each write of the state, with seed %s', (seed) => {
  const random = new Seeded(seed);
  const [state, replica] = [new MirrorState(), new MirrorState()];
  const partition = new MirroredPartition(state, PLACE, OffsetMap.startingAt(7, 0), 7);
  const pairs: [number, number][] = [];
  let [source, target] = [7, 0];
  for (let round = 0; round < 1_500; round++) {
    [source, target] = [source + random.pick([0, 0, 1, 30]), target + random.pick([0, 1, 1, 12])];
    const count = 1 + random.int(4);
    partition.map.add({ source, target, count });
    for (let left = count; left > 0; left--) pairs.push([source++, target++]);
    if (round === 1_000) partition.prune(pairs[1_000]?.[1] as number);
    partition.save();
    // Without transactions, any prefix of the changes may be all that is stored.
    for (const { key, value } of state.takeChanges()) {
      replica.load('state', key, value);
      MirroredPartition.load(replica, 'orders', 0);
    }
  }
  const { map } = MirroredPartition.load(replica, 'orders', 0) as MirroredPartition;
  const kept = pairs.slice(1_000);
  const offsets = Array.from({ length: source + 2 - (kept[0]?.[0] as number) }, (_, at) => source + 1 - at);
  expect(offsets.map((offset) => map.translate(offset))).toEqual(
    offsets.map((offset) => kept.find(([one]) => one >= offset)?.[1] ?? target),
  );
  const inverse = map.inverted();
  expect(kept.map(([, to]) => inverse.translate(to))).toEqual(kept.map(([from]) => from));
  expect(replica.get('chunk', 'orders', 0, 0)).toBeUndefined();
});

it('grows with the breaks, not with the records', () => {
  const map = OffsetMap.startingAt(0, 0);
  for (let at = 0; at < 1_000; at++) map.add({ source: at * 1_000, target: at * 1_000, count: 1_000 });
  map.add({ source: 1_000_000, target: 1_000_001, count: 5 });
  expect(map.chunks).toEqual([{ source: 0, target: 0, runs: '0:0:1000000,5' }]);
});

it('does not translate to an offset that the target has deleted', () => {
  const partition = new MirroredPartition(
    new MirrorState(),
    PLACE,
    new OffsetMap([{ source: 0, target: 0, runs: '0:0:10' }]),
    10,
  );
  partition.prune(4);
  expect([2, 6].map((offset) => partition.translate(offset))).toEqual([4, 6]);
});

it('stops at state of a later version, and at a missing chunk', () => {
  const state = new MirrorState();
  for (const value of ['{"v":2}', '{"v":10}', 'text'])
    expect(() => state.load('state', '["status"]', value)).toThrow('this version of kts cannot read');
  state.set('partition', ['orders', 0], {
    next: 9,
    epoch: 0,
    firstChunk: 0,
    lastChunk: 1,
    open: { source: 5, target: 5, runs: '4' },
  });
  expect(() => MirroredPartition.load(state, 'orders', 0)).toThrow(
    'a part of the offset mapping of orders-0 is missing',
  );
});
