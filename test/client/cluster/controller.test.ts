/** Requests that only the controller serves: routing when brokers do not forward them, and after a failover. */
import { expect, it } from 'vitest';
import { createTopics } from '../../../src/client/admin/topics.ts';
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
