/** The lookup of group and transaction coordinators. */
import { expect, it } from 'vitest';
import { fetchOffsets } from '../../../src/client/admin/committed-offsets.ts';
import { Coordinators } from '../../../src/client/cluster/coordinator.ts';
import { Consumer } from '../../../src/client/consumer/consumer.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { FakeCluster } from '../support/fake-cluster.ts';

it("fails with the brokers' error, not an unreachable error, if no coordinator is available in time", async () => {
  const cluster = new FakeCluster();
  const errorCode = ErrorCode.COORDINATOR_NOT_AVAILABLE;
  cluster.answers.set('FindCoordinator', () => ({
    coordinators: [{ key: 'g', nodeId: -1, host: '', port: -1, errorCode, errorMessage: 'replication factor 3' }],
  }));
  const view = cluster.view();
  const found = new Coordinators(view).nodeOf('g', view.deadline(3_000), 'test');
  await expect(cluster.until(found)).rejects.toMatchObject({
    code: errorCode,
    message: expect.stringContaining('replication factor 3'),
  });
});

it.each(['classic', 'consumer'] as const)(
  'keeps retrying while a consumer polls (%s), because the coordinator may return',
  async (groupProtocol) => {
    const cluster = new FakeCluster();
    const errorCode = ErrorCode.COORDINATOR_NOT_AVAILABLE;
    let searches = 0;
    cluster.answers.set('FindCoordinator', () => {
      searches++;
      return { coordinators: [{ key: 'g', nodeId: -1, host: '', port: -1, errorCode, errorMessage: null }] };
    });
    const consumer = new Consumer(cluster.view(), { groupId: 'g', groupProtocol });
    consumer.subscribe(['t']);
    expect(await cluster.until(consumer.poll(100_000))).toEqual([]);
    const before = searches;
    expect(await cluster.until(consumer.poll(10_000))).toEqual([]);
    expect(searches).toBeGreaterThan(before);
    consumer.abort();
  },
);

it('finds the coordinator at its new address without another metadata refresh', async () => {
  const cluster = new FakeCluster({ brokers: 2 });
  let host = 'b1';
  const node = () => ({ nodeId: 7, host, port: 9092 });
  cluster.answers.set('Metadata', () => ({ brokers: [node()], clusterId: 'fake', controllerId: 7, topics: [] }));
  cluster.answers.set('FindCoordinator', () => ({ coordinators: [{ key: 'g', ...node(), errorCode: 0 }] }));
  cluster.answers.set('OffsetFetch', () => ({ groups: [{ groupId: 'g', topics: [], errorCode: 0 }] }));
  const view = cluster.view({ bootstrapServers: 'b1:9092,b2:9092' });
  const coordinators = new Coordinators(view);
  const offsets = () => cluster.until(fetchOffsets(view, coordinators, 'g'));
  expect(await offsets()).toEqual(new Map());
  host = 'b2';
  cluster.kill(1);
  expect(await offsets()).toEqual(new Map());
});

it('blames the unresponsive coordinator, not the brokers that were last asked for a new one', async () => {
  const cluster = new FakeCluster({ brokers: 2 });
  const found = { key: 'g', nodeId: 2, host: 'b2', port: 9092, errorCode: 0 };
  cluster.answers.set('FindCoordinator', () => ({ coordinators: [found] }));
  const view = cluster.view({ bootstrapServers: 'b1:9092,b2:9092', apiTimeoutMs: 30_000 });
  await cluster.until(view.refresh([]));
  cluster.kill(2);
  const offsets = fetchOffsets(view, new Coordinators(view), 'g');
  await expect(cluster.until(offsets)).rejects.toThrow(/^broker 2 at b2:9092 does not respond: .*refused/);
});
