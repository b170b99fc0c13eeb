/** Requests that only the controller serves: routing when brokers do not forward them, and after a failover. */

import { describe, expect, it } from 'vitest';
import { describeQuorum } from '../../../src/client/admin/cluster.ts';
import { createTopics } from '../../../src/client/admin/topics.ts';
import { ClusterClient } from '../../../src/client/cluster/cluster-client.ts';
import { FakeCluster } from '../support/fake-cluster.ts';

const NAMES = [{ name: 'a' }];

it('goes to the controller after another broker returns NOT_CONTROLLER', async () => {
  const cluster = new FakeCluster({ brokers: 3 });
  const view = cluster.view({ bootstrapServers: 'b2:9092' });
  expect((await cluster.until(createTopics(view, NAMES))).get('a')).toBeNull();
  expect(cluster.requests.map(({ name, broker }) => `${name} ${broker}`)).toEqual([
    'CreateTopics 2',
    'Metadata 2',
    'CreateTopics 1',
  ]);
});

it('goes to the new controller when the known one is gone', async () => {
  const cluster = new FakeCluster({ brokers: 3 });
  const view = cluster.view({ bootstrapServers: 'b3:9092' });
  await cluster.until(view.refresh([]));
  cluster.kill(1);
  expect((await cluster.until(createTopics(view, NAMES), 5_000)).get('a')).toBeNull();
  expect(cluster.requests.at(-1)).toMatchObject({ name: 'CreateTopics', broker: 2 });
});

describe('a request that the broker forwards to the controller', () => {
  function sharedClient(cluster: FakeCluster): ClusterClient {
    const settings = { bootstrapServers: 'b1:9092', apiTimeoutMs: 3_000 };
    return new ClusterClient({ runtime: cluster.runtime, openLink: cluster.openLink, settings, isShared: true });
  }

  it('blames the controller if the broker holds it, and does not block other requests meanwhile', async () => {
    const cluster = new FakeCluster();
    cluster.fate = ({ name }) => (name === 'DescribeQuorum' ? 'hang' : 'answer');
    const view = sharedClient(cluster);
    const failed = describeQuorum(view).catch((error: Error) => error.message);
    await cluster.run(100);
    await cluster.until(view.refresh([]), 100);
    expect(await cluster.until(failed, 10_000, 100)).toMatch(/^no active controller responds: b1:9092 is running/);
  });

  it('blames the broker if that has gone too', async () => {
    const cluster = new FakeCluster();
    cluster.fate = () => 'hang';
    const failed = describeQuorum(sharedClient(cluster)).catch((error: Error) => error.message);
    await cluster.run(100);
    cluster.kill(1);
    expect(await cluster.until(failed, 10_000, 100)).toMatch(/^no broker responds/);
  });
});
