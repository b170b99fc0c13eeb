import { describe, expect, it } from 'vitest';
import { ProducerIdAllocator, type ProducerIdBlock } from '../../../src/broker/transactions/producer-id-allocator.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';

/** A fake controller that responds when the test tells it to. */
class Blocks {
  readonly open: PromiseWithResolvers<ProducerIdBlock>[] = [];
  readonly allocator = new ProducerIdAllocator(() => {
    const asked = Promise.withResolvers<ProducerIdBlock>();
    this.open.push(asked);
    return asked.promise;
  });
  #next = 0;

  grant(size = 10): void {
    this.open.shift()?.resolve({ first: this.#next, size });
    this.#next += size;
  }

  fail(): void {
    this.open.shift()?.reject(new Error('no controller'));
  }
}

const settled = () => new Promise((resolve) => setImmediate(resolve));
const take = (blocks: Blocks, count: number) =>
  Promise.all(Array.from({ length: count }, () => blocks.allocator.next()));

describe('producer ids', () => {
  it('are unique, and one block request serves all waiters', async () => {
    const blocks = new Blocks();
    const ids = take(blocks, 15);
    await settled();
    expect(blocks.open).toHaveLength(1);
    blocks.grant();
    await settled();
    expect(blocks.open).toHaveLength(1);
    blocks.grant();
    expect((await ids).sort((a, b) => a - b)).toEqual(Array.from({ length: 15 }, (_, i) => i));
  });

  it('prefetch the next block at 90% without blocking', async () => {
    const blocks = new Blocks();
    const first = take(blocks, 8);
    blocks.grant();
    await first;
    expect(blocks.open).toHaveLength(0);
    await blocks.allocator.next();
    expect(blocks.open).toHaveLength(1);
    blocks.grant();
    await settled();
    expect(await take(blocks, 3)).toEqual([9, 10, 11]);
    expect(blocks.open).toHaveLength(0);
  });

  it('return a retriable error while no block is available, and the next request retries', async () => {
    const blocks = new Blocks();
    const rejected = expect(blocks.allocator.next()).rejects.toMatchObject({
      code: ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
    });
    blocks.fail();
    await rejected;
    const id = blocks.allocator.next();
    blocks.grant();
    expect(await id).toBe(0);
  });

  it('use up the current block even if the next is unavailable', async () => {
    const blocks = new Blocks();
    const first = take(blocks, 9);
    blocks.grant();
    await first;
    blocks.fail();
    await settled();
    expect(await blocks.allocator.next()).toBe(9);
    blocks.fail();
    await settled();
    const waiting = blocks.allocator.next();
    blocks.grant();
    expect(await waiting).toBe(10);
  });
});
