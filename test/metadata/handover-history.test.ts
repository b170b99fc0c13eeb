import { expect, it } from 'vitest';
import { HandoverHistory } from '../../src/metadata/handover-history.ts';
import type { ImageStep } from '../../src/metadata/image-builder.ts';

type State = readonly [leader: number, isr: readonly number[]];

/** Replays one state for each leader epoch, and asks about all of them. */
function covers(...states: State[]): boolean {
  const history = new HandoverHistory(1);
  const images = states.map(([leader, isr], leaderEpoch) => ({
    partitionId: 0,
    replicas: [1, 2, 3],
    leader,
    isr,
    leaderEpoch,
  }));
  for (const [i, image] of images.slice(1).entries()) {
    const topic = { id: 't', before: { partitions: [images[i]] }, partitions: new Map([[0, image]]) };
    history.onCommit({ delta: { topics: new Map([['t', topic]]), deletedTopics: new Map() } } as unknown as ImageStep);
  }
  return history.covers('t', 0, { first: 0, last: states.length - 1 });
}

it('covers handovers within the ISR', () => {
  expect(covers([1, [1, 2, 3]], [2, [2, 3]], [3, [3]])).toBe(true);
});

it('does not cover an election from outside the ISR, even after later handovers', () => {
  expect(covers([1, [1]], [2, [2, 3]])).toBe(false);
  expect(covers([1, [1]], [2, [2, 3]], [3, [3]])).toBe(false);
});

it('does not cover a time without a leader, after which the last one may return with an empty disk', () => {
  expect(covers([1, [1, 2]], [2, [2]], [-1, [2]], [2, [2]])).toBe(false);
});
