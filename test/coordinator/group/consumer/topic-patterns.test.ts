/** Regular expressions run in a worker thread, so that one client's pattern cannot harm another client. */
import { expect, it } from 'vitest';
import {
  type Comparison,
  compareTopics,
  TopicPatterns,
} from '../../../../src/coordinator/group/consumer/topic-patterns.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import type { Thread } from '../../../../src/runtime/runtime.ts';
import { ManualTime } from '../../../support/manual-time.ts';

const SLOW = 'slow';

/** Handles comparisons in order and never finishes the slow pattern. */
class FakeThread implements Thread {
  isStopped = false;
  #receive: (message: unknown) => void = () => {};
  #work: Promise<void> = Promise.resolve();

  post(message: unknown): void {
    const comparison = message as Comparison;
    this.#work = this.#work.then(async () => {
      if (comparison.patterns.includes(SLOW)) await new Promise(() => {});
      const matches = await compareTopics(comparison);
      if (!this.isStopped) this.#receive(matches);
    });
  }

  onMessage(receive: (message: unknown) => void): void {
    this.#receive = receive;
  }

  onEnd(): void {}

  async stop(): Promise<void> {
    this.isStopped = true;
  }
}

it('rejects a pattern that times out and still matches the ones queued after it', async () => {
  const time = new ManualTime();
  const threads: FakeThread[] = [];
  const patterns = new TopicPatterns(time, async () => {
    const thread = new FakeThread();
    threads.push(thread);
    return thread;
  });
  const slow = expect(patterns.match([SLOW], ['t'])).rejects.toMatchObject({
    code: ErrorCode.INVALID_REGULAR_EXPRESSION,
    message: 'SubscribedTopicRegex `slow` is not a valid regular expression: matching timed out.',
  });
  const other = patterns.match(['t.*'], ['t', 'u']);
  await new Promise((resolve) => setImmediate(resolve));
  time.advance(10_000);
  await slow;
  expect(await other).toEqual([['t']]);
  expect(threads.map(({ isStopped }) => isStopped)).toEqual([true, false]);
  patterns.close();
  expect(time.timerCount).toBe(0);
});

it('matches patterns again after a thread failed to start', async () => {
  const starts = [Promise.reject(new Error('no memory')), Promise.resolve(new FakeThread())];
  const patterns = new TopicPatterns(new ManualTime(), () => starts.shift() as Promise<Thread>);
  await expect(patterns.match(['t'], ['t'])).rejects.toThrow('no memory');
  expect(await patterns.match(['t'], ['t'])).toEqual([['t']]);
  patterns.close();
});
