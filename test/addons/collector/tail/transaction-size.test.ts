import { expect, it } from 'vitest';
import { TransactionSize } from '../../../../src/addons/collector/tail/transaction-size.ts';

const TIMEOUT_MS = 60_000;

/** Returns the size after ten transactions at this speed. */
function settle(size: TransactionSize, bytesPerMs: number): number {
  for (let i = 0; i < 10; i++) {
    const elapsedMs = size.bytes / bytesPerMs;
    if (elapsedMs > TIMEOUT_MS) size.failed();
    else size.committed(size.bytes, elapsedMs);
  }
  return size.bytes;
}

it('shrinks transactions that time out, and grows them again', () => {
  const size = new TransactionSize();
  expect(settle(size, 100_000)).toBe(16 << 20);
  expect(settle(size, 20) / 20).toBeLessThan(TIMEOUT_MS);
  expect(settle(size, 100_000)).toBe(16 << 20);
});

it('ignores a slow commit of a few lines', () => {
  const size = new TransactionSize();
  size.committed(100, 10_000);
  expect(size.bytes).toBe(new TransactionSize().bytes);
});
