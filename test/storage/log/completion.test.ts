import { describe, expect, it } from 'vitest';
import { PendingCompletion } from '../../../src/storage/log/completion.ts';

describe.each(['before', 'after'])('a completion whose promise is requested %s the write ends', (when) => {
  function ended(end: (completion: PendingCompletion) => void) {
    const completion = new PendingCompletion();
    const early = when === 'before' ? completion.done : null;
    end(completion);
    return { completion, done: early ?? completion.done };
  }

  it('resolves once the records are written', async () => {
    const { completion, done } = ended((pending) => pending.written(null));
    expect(completion).toMatchObject({ isWritten: true, isComplete: true, error: null });
    await expect(done).resolves.toBeUndefined();
  });

  it('follows the flush that the records need', async () => {
    const flush = Promise.withResolvers<void>();
    const { completion, done } = ended((pending) => pending.written(flush.promise));
    expect(completion).toMatchObject({ isWritten: true, isComplete: false, error: null });
    flush.reject(new Error('fsync failed'));
    await expect(done).rejects.toThrow('fsync failed');
  });

  it('rejects if the write fails', async () => {
    const error = new Error('disk full');
    const { completion, done } = ended((pending) => pending.failed(error));
    expect(completion).toMatchObject({ isWritten: false, isComplete: false, error });
    await expect(done).rejects.toBe(error);
  });
});
