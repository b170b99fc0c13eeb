import { expect, it } from 'vitest';
import { TransactionSize } from '../../../src/client/worker/transaction-size.ts';

/** Runs full transactions of 300-byte records, each of which takes a share of the timeout. */
function settled(shareOf: (bytes: number) => number, size = new TransactionSize()) {
  const shares = Array.from({ length: 40 }, () => {
    const bytes = Math.min(1 << 24, Math.max(300, size.maxBytes));
    const share = Math.min(1, shareOf(bytes));
    size.observe(bytes, share);
    return share;
  });
  return { size, longest: Math.max(...shares.slice(-10)) };
}

it.each([0.26, 0.6, 0.85])('stays large if every transaction takes %f of the timeout', (share) => {
  expect(settled(() => share).size.maxBytes).toBeGreaterThan(1 << 20);
});

it.each([0, 300])('grows after a slow first transaction of %i bytes', (bytes) => {
  const size = new TransactionSize();
  size.observe(bytes, 0.26);
  expect(settled(() => 0.26, size).size.maxBytes).toBeGreaterThan(1 << 20);
});

it.each([0, 0.3])('stays well within the timeout under a quota, with a fixed delay of %f', (fixed) => {
  const { size, longest } = settled((bytes) => fixed + bytes / 100_000);
  expect(longest).toBeLessThan(0.75);
  expect(size.maxBytes).toBeGreaterThan(5_000);
});

it('reports tiny transactions until they are fast again', () => {
  const { size } = settled(() => 0.95);
  expect(size.isTiny).toBe(true);
  expect(settled(() => 0.01, size).size.isTiny).toBe(false);
});
