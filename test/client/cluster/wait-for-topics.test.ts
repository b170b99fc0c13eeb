/** A topic is usable once its creation resolves, although brokers learn of it later than the controller. */
import { expect, it } from 'vitest';
import { waitForTopics } from '../../../src/client/cluster/wait-for-topics.ts';
import { FakeCluster } from '../support/fake-cluster.ts';

it('waits for a broker that knows the topic and its leaders', async () => {
  const cluster = new FakeCluster();
  let isKnown = false;
  const waiting = waitForTopics(cluster.view(), ['late']).then(() => {
    isKnown = true;
  });
  await cluster.run(1_000);
  expect(isKnown).toBe(false);
  const topic = cluster.topic('late');
  topic.partitions[0]!.leader = 7;
  await cluster.run(1_500);
  expect(isKnown).toBe(false);
  topic.partitions[0]!.leader = 1;
  await cluster.until(waiting, 1_500);
});

it('stops waiting after a timeout, since the topic exists', async () => {
  const cluster = new FakeCluster();
  await cluster.until(waitForTopics(cluster.view(), ['late']), 6_000);
  cluster.brokers.clear();
  await cluster.until(waitForTopics(cluster.view(), ['late']), 6_000);
});

it('waits for the condition that the caller gives', async () => {
  const cluster = new FakeCluster();
  cluster.topic('growing', 1);
  let hasGrown = false;
  const waiting = waitForTopics(cluster.view(), ['growing'], ({ partitions }) => partitions.length < 2).then(() => {
    hasGrown = true;
  });
  await cluster.run(1_000);
  expect(hasGrown).toBe(false);
  cluster.topic('growing', 2);
  await cluster.until(waiting, 1_500);
});
