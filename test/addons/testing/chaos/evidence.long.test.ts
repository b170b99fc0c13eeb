/** Chaos runs whose verdict needs a time limit to pass. They mostly wait, so they run at once, each with its own broker. */
import { describe, expect, it } from 'vitest';
import { connect } from '../../../../src/entry/client.ts';
import { type ChaosFault, startCluster } from '../../../../src/entry/testing.ts';
import { TIMEOUT_MS } from '../support/shared-cluster.ts';

const OPTIONS = { input: 'orders', output: 'invoices', rate: 4, unordered: true, timeoutMs: 8_000 };

interface Moment {
  /** The offset after the last record that was copied. */
  readonly next: number;
  /** The value of `next` at the end of the fault. */
  readonly atFault: number | undefined;
  /** The polls since the last record. Unlike a time, their number does not grow while the machine stalls. */
  readonly idlePolls: number;
}

/** Copies the input, and commits the offset that `offsetAt` returns. The output of `hidden` follows an open transaction. */
async function run(fault: ChaosFault, offsetAt: (moment: Moment) => number, hidden?: number) {
  const topics = { orders: { partitions: 1 }, invoices: { partitions: 2 } };
  await using cluster = await startCluster({ topics, timeoutMs: TIMEOUT_MS });
  await using client = connect({ bootstrapServers: cluster.bootstrapServers, logger: null });
  if (hidden !== undefined)
    await cluster.produce('invoices', [{ partition: 1, value: 'open' }], { transaction: 'open' });
  const producer = client.producer();
  const consumer = client.consumer({ groupId: 'billing', offsetReset: 'earliest', autoCommit: false });
  const input = { topic: 'orders', partition: 0 };
  consumer.assign([input]);
  let [next, idlePolls, commitMs, isRunning] = [0, 0, performance.now(), true];
  let atFault: number | undefined;
  const copy = async () => {
    for (let committed = 0; isRunning; idlePolls++) {
      for (const { offset, value } of await consumer.poll(200)) {
        await producer.send({ topic: 'invoices', partition: offset === hidden ? 1 : 0, value });
        [next, idlePolls] = [offset + 1, 0];
      }
      const offset = offsetAt({ next, atFault, idlePolls });
      if (offset <= committed || performance.now() - commitMs < 3_000) continue;
      await consumer.commit([{ ...input, offset }]);
      [committed, commitMs] = [offset, performance.now()];
    }
  };
  const running = cluster.chaos({
    ...OPTIONS,
    faults: [fault],
    onEvent: (event) => {
      if (event.isApplied) atFault = next;
    },
  });
  const [report] = await Promise.all([running.finally(() => (isRunning = false)), copy()]);
  return report;
}

describe.concurrent('an application with periodic commits', { timeout: 300_000 }, () => {
  it('fails if its commits never pass the last fault', async () => {
    const report = await run('slow-disk', ({ next, atFault }) => atFault ?? next);
    expect(report.text).toContain(
      'Failed: the application committed no offset of orders-0 within 8.0 s after the fault',
    );
  });

  it('passes if it commits only while it is idle', async () => {
    const report = await run('slow-disk', ({ next, idlePolls }) => (idlePolls > 5 ? next : 0));
    expect(report.verdict, report.text).toBe('passed');
  });

  it('is not shown to be correct if it misses a fault twice', async () => {
    const report = await run('lose-commit-response', ({ next, idlePolls }) => (idlePolls > 12 ? next : 0));
    expect(report.text).toContain('Not shown: the application did not meet the fault lose-commit-response.');
    expect(report.timeline.filter(({ fault }) => fault !== null)).toMatchObject([
      { isApplied: false },
      { isApplied: false },
    ]);
  });

  it('has not lost a record whose output is behind an open transaction', async () => {
    const report = await run('slow-disk', ({ next }) => next, 5);
    expect(report.text).toContain('Not shown: an open transaction hides a part of the output.');
    expect(report.lost.count).toBe(0);
  });
});
