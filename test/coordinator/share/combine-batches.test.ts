/** Checks overlapping batches against a per-record model. */
import { expect, it } from 'vitest';
import { Seeded } from '../../../src/base/seeded.ts';
import { combineBatches } from '../../../src/coordinator/share/combine-batches.ts';
import type { ShareStateBatch } from '../../../src/coordinator/share/persister.ts';
import { batch } from './harness.ts';

const OFFSETS = 30;

it('keeps the newest state of each record in as few batches as possible', () => {
  const random = new Seeded('batches');
  const drawn = () =>
    Array.from({ length: random.int(8) }, () => {
      const first = random.int(OFFSETS);
      return batch(first, first + random.int(OFFSETS - first), 1 + random.int(3), [0, 2, 4][random.int(3)]);
    });
  for (let run = 0; run < 1000; run++) {
    const startOffset = random.int(OFFSETS) - 1;
    const known = combineBatches([], drawn(), -1);
    const added = drawn();
    const combined = combineBatches(known, added, startOffset);
    const expected = stateOfEach([...known, ...added]).map((state, offset) => (offset < startOffset ? '' : state));
    expect(stateOfEach(combined)).toEqual(expected);
    for (const [i, next] of combined.entries()) {
      const last = combined[i - 1];
      if (last !== undefined) expect(touch(last, next), JSON.stringify({ known, added, startOffset })).toBe(false);
    }
  }
});

function stateOfEach(batches: readonly ShareStateBatch[]): string[] {
  const states = Array<string>(OFFSETS).fill('');
  for (const { firstOffset, lastOffset, deliveryCount, deliveryState } of batches) {
    for (let offset = firstOffset; offset <= lastOffset; offset++) {
      const state = `${deliveryCount} ${deliveryState}`;
      if (state > (states[offset] as string)) states[offset] = state;
    }
  }
  return states;
}

function touch(last: ShareStateBatch, next: ShareStateBatch): boolean {
  if (next.firstOffset <= last.lastOffset) return true;
  const isSame = last.deliveryCount === next.deliveryCount && last.deliveryState === next.deliveryState;
  return isSame && next.firstOffset === last.lastOffset + 1;
}

it('drops batches that end before they start', () => {
  expect(combineBatches([batch(5, 10)], [batch(7, 3, 2), batch(11, 12)], -1)).toEqual([batch(5, 12)]);
});
