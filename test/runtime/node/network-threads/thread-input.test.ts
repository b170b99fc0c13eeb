import { randomBytes } from 'node:crypto';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { describe, expect, it, vi } from 'vitest';
import { ThreadInput } from '../../../../src/runtime/node/network-threads/thread-input.ts';

function pausedInput() {
  const input = new ThreadInput(() => {});
  const reads: Buffer[] = [];
  input.readWith((bytes) => reads.push(Buffer.from(bytes)));
  input.pause();
  return { input, reads };
}

const emptied = (input: ThreadInput) => new Promise<void>((resolve) => input.whenEmpty(resolve));

describe('the input of a connection in a network thread', () => {
  it.each(['resume', 'discard'] as const)('does not end while its owner is paused, until `%s`', async (call) => {
    const { input } = pausedInput();
    const ended = vi.fn();
    const done = emptied(input).then(ended);
    await nextTurn();
    await nextTurn();
    expect(ended).not.toHaveBeenCalled();
    input[call]();
    await done;
  });

  it('reports each byte once if its owner discards the input while it reads the backlog', async () => {
    let consumed = 0;
    const input = new ThreadInput((bytes) => {
      consumed += bytes;
    });
    for (let block = 0; block < 3; block++) input.receive(Buffer.alloc(100_000));
    input.readWith(() => input.discard());
    await emptied(input);
    expect(consumed).toBe(300_000);
  });

  it('keeps bytes that arrive one at a time in a few buffers', async () => {
    const { input, reads } = pausedInput();
    const bytes = randomBytes(200_000);
    for (let at = 0; at < 50_000; at++) input.receive(bytes.subarray(at, at + 1));
    input.receive(bytes.subarray(50_000, -1));
    input.receive(bytes.subarray(-1));
    input.resume();
    await emptied(input);
    expect(Buffer.concat(reads).equals(bytes)).toBe(true);
    expect(reads.length).toBeLessThan(20);
  });
});
