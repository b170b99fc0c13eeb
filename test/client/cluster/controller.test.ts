/** What only the controller does: found where brokers do not pass it on, and found again when it has moved. */
import { expect, it } from 'vitest';
import { createTopics } from '../../../src/client/admin/topics.ts';
import { FakeCluster } from '../support/fake-cluster.ts';

const NAMES = [{ name: 'a' }];

it('goes to the controller once another broker has refused', async () => {
  const cluster = new FakeCluster({ brokers: 3 });
  const view = cluster.view({ bootstrapServers: 'b2:9092' });
  expect((await cluster.until(createTopics(view, NAMES))).get('a')).toBeNull();
  expect(cluster.requests.map(({ name, broker }) => `${name} ${broker}`)).toEqual([
    'CreateTopics 2',
    'Metadata 2',
    'CreateTopics 1',
  ]);
});

it('goes to the next controller when the one it knows is gone', async () => {
  const cluster = new FakeCluster({ brokers: 3 });
  const view = cluster.view({ bootstrapServers: 'b3:9092' });
  await cluster.until(view.refresh([]));
  cluster.kill(1);
  expect((await cluster.until(createTopics(view, NAMES), 5_000)).get('a')).toBeNull();
  expect(cluster.requests.at(-1)).toMatchObject({ name: 'CreateTopics', broker: 2 });
});
