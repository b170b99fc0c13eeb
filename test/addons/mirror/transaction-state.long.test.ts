/** The state that a transaction writes must not reach the target before its output. */

import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { mirrorStatus } from '../../../src/addons/mirror/inspect/status.ts';
import { StateBacklog } from '../../../src/addons/mirror/run/state-backlog.ts';
import { StateQueue } from '../../../src/addons/mirror/run/state-queue.ts';
import { MirrorState } from '../../../src/addons/mirror/state/state.ts';
import { deleteTopics } from '../../../src/client/admin/topics.ts';
import { Producer } from '../../../src/client/producer/producer.ts';
import { eventually } from '../testing/support/shared-cluster.ts';
import { failoverClusters } from './support/failover-clusters.ts';

const { source, target, start, problems, denyFetch, copyAndStop, afterPass } = await failoverClusters();

it('names a transaction that is copied in part, until the rest has arrived', async () => {
  await source.cluster.createTopics(['orders', 'invoices']);
  await using producer = new Producer(source.connect(), { transactionalId: 'app' });
  await producer.transaction((open) =>
    Promise.all(['orders', 'invoices'].map((topic) => open.send({ topic, value: 'a' }))),
  );
  const fault = await denyFetch('invoices');
  await copyAndStop(1);
  await fault.remove();
  await eventually(problems).toContain('copied only in part: orders-0 from offset 0');
  await start().cutOver();
  await deleteTopics(source.connect(), ['invoices']);
  expect(await problems()).toBe('');
});

describe('the state of a transaction', () => {
  const topics = ['invoices', 'totals', 'seen-changelog', 'sums-changelog'];
  const counts = () => Promise.all(topics.map(async (topic) => (await target.values(topic)).length));
  async function transact() {
    const compacted = { configs: { 'cleanup.policy': 'compact' } };
    const orders = { ...compacted, records: [{ key: 'k', value: 'plain' }] };
    await source.cluster.createTopics({
      ...Object.fromEntries(topics.map((topic) => [topic, {}])),
      totals: compacted,
      orders,
    });
    await using producer = new Producer(source.connect(), { transactionalId: 'app' });
    await producer.transaction((open) =>
      Promise.all(topics.map((topic) => open.send({ topic, key: 'k', value: 'a' }))),
    );
  }

  it.each([
    ['invoices', [0, 0, 0, 0], false],
    ['totals', [1, 0, 0, 0], false],
    ['sums-changelog', [1, 1, 0, 0], false],
    ['totals', [1, 0, 0, 0], true],
  ])('waits for %s with the counts %j (full queue: %s)', async (topic, expected, isFull) => {
    const spy = vi.spyOn(StateQueue.prototype, 'isFull', 'get').mockReturnValue(isFull);
    onTestFinished(() => spy.mockRestore());
    await transact();
    const fault = await denyFetch(topic);
    const mirror = start();
    await target.cluster.waitForRecords('orders', 1);
    await afterPass();
    await eventually(counts).toEqual(expected);
    await fault.remove();
    expect((await mirror.cutOver()).problems).toEqual([]);
    await eventually(counts).toEqual([1, 1, 1, 1]);
  });

  it('waits in a topic that the user has named', async () => {
    await transact();
    const fault = await denyFetch('totals');
    start({ stateTopics: ['invoice*'] });
    await target.cluster.waitForRecords('orders', 1);
    await afterPass();
    await eventually(counts).toEqual([0, 0, 0, 0]);
    await fault.remove();
    await eventually(counts).toEqual([1, 1, 1, 1]);
  });
});

describe('a backlog of state that exceeds the queue', () => {
  const topics = ['large-changelog', 'small-changelog'] as const;
  const counts = () => Promise.all(topics.map(async (topic) => (await target.values(topic)).length));
  const SHORT = { producer: { transactionTimeoutMs: 9_000 } };

  /** Resolves when a part has been written to the target, and the rest of the large store cannot be fetched. */
  async function interrupt(options = {}) {
    await source.cluster.createTopics([...topics, 'invoices']);
    await using producer = new Producer(source.connect(), { transactionalId: 'app' });
    await producer.transaction(async (open) => {
      for (let at = 0; at < 40; at++) await open.send({ topic: topics[0], value: Buffer.alloc(1e6) });
      for (const topic of [topics[1], 'invoices']) await open.send({ topic, value: 'a' });
    });
    const add = vi.spyOn(StateQueue.prototype, 'add');
    onTestFinished(() => add.mockRestore());
    const output = await denyFetch('invoices');
    const mirror = start(options);
    await eventually(() => add.mock.results.some(({ value }) => value === false)).toBe(true);
    const fault = await source.cluster.addFault({ api: 'Fetch', topic: topics[0], error: 'NOT_LEADER_OR_FOLLOWER' });
    await output.remove();
    await fault.wait();
    const writes = () => Promise.all(topics.map((topic) => target.cluster.requests({ api: 'Produce', topic })));
    await eventually(writes).not.toEqual([[], []]);
    return { mirror, fault };
  }

  it('keeps its status current, is aborted by a stop, and is copied by the next run', async () => {
    const { mirror, fault } = await interrupt();
    const set = vi.spyOn(MirrorState.prototype, 'set');
    onTestFinished(() => set.mockRestore());
    await eventually(() => set.mock.calls.filter(([kind]) => kind === 'status').length).toBeGreaterThan(1);
    await mirror.stop();
    expect(await counts()).toEqual([0, 0]);
    await fault.remove();
    expect(await mirrorStatus(source.connect(), target.connect(), 'default')).toMatchObject({ phase: 'stopped' });
    expect((await start().cutOver()).problems).toEqual([]);
    await eventually(counts).toEqual([40, 1]);
  });

  it('is aborted if the source loses the rest', async () => {
    // On a slow machine, the hold would otherwise end before the source has lost anything.
    const { allowsCommit } = StateBacklog.prototype;
    using hold = vi.spyOn(StateBacklog.prototype, 'allowsCommit');
    hold.mockImplementation(async function (this: StateBacklog, isInSource) {
      return !this.isHolding && allowsCommit.call(this, isInSource);
    });
    const { mirror } = await interrupt(SHORT);
    await source.cluster.addFault({ api: 'ListOffsets', topic: topics[0], error: 'TOPIC_AUTHORIZATION_FAILED' });
    hold.mockRestore();
    await eventually(mirror.output).toContain('large-changelog-0 became unavailable');
    await mirror.stop();
    expect(await counts()).toEqual([0, 0]);
  });

  it('is committed in parts before the transaction times out, and the status says so', async () => {
    const { mirror, fault } = await interrupt(SHORT);
    await eventually(counts).not.toEqual([0, 0]);
    await mirror.stop();
    await fault.remove();
    await eventually(problems).toMatch(/copied only in part.*-changelog-0/);
  });
});
