/** How a client finds its brokers, and what it says when it does not. */
import { describe, expect, it } from 'vitest';
import { ClusterClient } from '../../../src/client/cluster/cluster-client.ts';
import { UnreachableError } from '../../../src/client/unreachable-error.ts';
import { api } from '../../../src/network/api.ts';
import { LinkError } from '../../../src/network/client/link.ts';
import { AuthenticationError } from '../../../src/protocol/authentication-error.ts';
import { metadataRequest, metadataResponse } from '../../../src/protocol/messages/metadata.ts';
import { FakeCluster } from '../support/fake-cluster.ts';

const METADATA = api(metadataRequest, metadataResponse);
const NO_TOPICS = { topics: [], allowAutoTopicCreation: false };

function outcome<T>(promise: Promise<T>): Promise<T | Error> {
  return promise.catch((error: Error) => error);
}

describe('finding brokers', () => {
  it('tries the bootstrap addresses in turn, and then whoever is known', async () => {
    const cluster = new FakeCluster({ brokers: 3 });
    const view = cluster.view({ bootstrapServers: 'b9:9092,b2:9092' });
    await cluster.until(view.refresh([]));
    expect(view.metadata.brokers.map(({ id }) => id)).toEqual([1, 2, 3]);
    cluster.kill(2);
    await cluster.until(view.refresh([]));
    expect(cluster.requests.at(-1)?.broker).not.toBe(2);
  });

  it('asks the bootstrap addresses again when nobody it knows is left, unless it may not', async () => {
    for (const [metadataRecovery, isFound] of [
      ['rebootstrap', true],
      ['none', false],
    ] as const) {
      const cluster = new FakeCluster({ brokers: 1 });
      const view = cluster.view({ bootstrapServers: 'b1:9092,b2:9092', metadataRecovery, apiTimeoutMs: 5_000 });
      await cluster.until(view.refresh([]));
      cluster.kill(1);
      cluster.brokers.add(2);
      const answer = await cluster.until(outcome(view.refresh([])));
      expect(answer instanceof Error).toBe(!isFound);
    }
  });

  it('begins with its bootstrap addresses again when another cluster has the address of a broker, unless it may not', async () => {
    for (const [settings, asked] of [
      [{}, 3],
      [{ metadataClusterCheck: false }, 2],
      [{ metadataRecovery: 'none' }, 2],
    ] as const) {
      const cluster = new FakeCluster({ brokers: 3 });
      const view = cluster.view({ bootstrapServers: 'b3:9092', ...settings });
      await cluster.until(view.refresh([]));
      cluster.strangers.add(2);
      await cluster.until(view.call(METADATA, NO_TOPICS, { node: 2, once: true }).catch(() => undefined));
      expect(view.metadata.brokers.length).toBe(asked === 3 ? 0 : 3);
      await cluster.until(view.refresh([]));
      expect(cluster.requests.map(({ broker }) => broker)).toContain(asked);
      expect(view.metadata.brokers.map(({ id }) => id)).toEqual([1, 2, 3]);
    }
  });

  it('names the way out where a proxy gives all brokers other ids', async () => {
    const cluster = new FakeCluster({ brokers: 2 });
    const view = cluster.view({ bootstrapServers: 'b1:9092', apiTimeoutMs: 3_000 });
    cluster.strangers.add(1).add(2);
    await cluster.until(view.refresh([]));
    const error = (await cluster.until(outcome(view.call(METADATA, NO_TOPICS, { node: 2 })))) as UnreachableError;
    expect(error.message).toContain('the address now belongs to a different node');
    expect(error.hint).toContain('metadata.cluster.check.enable=false');
  });

  it('goes where a cluster that has moved sends it', async () => {
    const cluster = new FakeCluster({ brokers: 2 });
    const view = cluster.view({ bootstrapServers: 'b2:9092' });
    await cluster.until(view.refresh([]));
    cluster.answers.set('Metadata', () => {
      cluster.answers.clear();
      return { brokers: [], clusterId: 'c', controllerId: -1, topics: [], errorCode: 129 };
    });
    await cluster.until(view.refresh([]));
    expect(cluster.requests.map(({ broker }) => broker)).toEqual([2, 1, 2]);
    expect(view.metadata.brokers.length).toBe(2);
  });

  it('gives up in time, and names the addresses and the cause', async () => {
    const cluster = new FakeCluster({ brokers: 0 });
    const view = cluster.view({ bootstrapTimeoutMs: 2_000 });
    const begun = cluster.time.nowMs();
    const error = (await cluster.until(outcome(view.refresh([])))) as UnreachableError;
    expect(error).toBeInstanceOf(UnreachableError);
    expect(error.message).toBe('no broker answers at b1:9092: connection refused');
    expect(cluster.time.nowMs() - begun).toBeLessThan(2_200);
  });

  it('gives up as soon where the packets to one of two addresses are lost', async () => {
    const cluster = new FakeCluster({ brokers: 0 });
    const view = cluster.view({ bootstrapServers: 'b1:9092,b2:9092', bootstrapTimeoutMs: 2_000 });
    const open = cluster.openLink;
    cluster.openLink = (options) => {
      if (options.address.host === 'b1') return open(options);
      const error = new LinkError('no answer', { address: options.address });
      return new Promise((_, reject) => cluster.runtime.timers.after(options.connectTimeoutMs, () => reject(error)));
    };
    expect(await cluster.until(outcome(view.refresh([])), 3_500)).toBeInstanceOf(UnreachableError);
  });

  it('names the broker that a call is for', async () => {
    const cluster = new FakeCluster({ brokers: 2 });
    const view = cluster.view({ bootstrapServers: 'b1:9092,b2:9092' });
    await cluster.until(view.refresh([]));
    cluster.kill(2);
    const call = view.call(METADATA, NO_TOPICS, { node: 2, deadline: view.deadline(3_000) });
    const error = (await cluster.until(outcome(call))) as UnreachableError;
    expect(error.message).toMatch(/^broker 2 (at b2:9092 does not answer|is not in the cluster)/);
    await expect(cluster.until(view.call(METADATA, NO_TOPICS, { node: 2, once: true }))).rejects.toBeInstanceOf(
      LinkError,
    );
  });

  it('looks for the next controller when that broker has died', async () => {
    const cluster = new FakeCluster({ brokers: 3 });
    const view = cluster.view({ bootstrapServers: 'b1:9092,b2:9092,b3:9092' });
    await cluster.until(view.call(METADATA, NO_TOPICS, { node: 'controller' }));
    expect(cluster.requests.at(-1)?.broker).toBe(1);
    cluster.kill(1);
    await cluster.until(view.call(METADATA, NO_TOPICS, { node: 'controller' }), 5_000);
    expect(cluster.requests.at(-1)?.broker).toBe(2);
  });

  it('names a node of the quorum that does not answer, and asks no other for metadata, which none has', async () => {
    const cluster = new FakeCluster({ brokers: 2 });
    const view = cluster.view({ bootstrapServers: 'b1:9092', apiTimeoutMs: 3_000 });
    view.metadata.learnControllers([{ id: 2, host: 'b2', port: 9092, rack: null }]);
    cluster.kill(2);
    const error = (await cluster.until(outcome(view.call(METADATA, NO_TOPICS, { node: 2 })))) as Error;
    expect(error.message).toMatch(/^broker 2 .*b2:9092/);
    expect(cluster.requests).toEqual([]);
  });

  it('names the controller that does not answer while others do', async () => {
    const cluster = new FakeCluster({ brokers: 2 });
    const view = cluster.view({ bootstrapServers: 'b1:9092,b2:9092', apiTimeoutMs: 3_000 });
    await cluster.until(view.refresh([]));
    cluster.fate = ({ broker }) => (broker === 1 ? 'lose' : 'answer');
    const answer = await cluster.until(outcome(view.call(METADATA, NO_TOPICS, { node: 'controller' })));
    expect((answer as Error).message).toBe('broker 1 at b1:9092 does not answer: connection reset');
  });

  it('keeps the brokers that it knows when one names none, as while it is fenced', async () => {
    const cluster = new FakeCluster({ brokers: 2 });
    const view = cluster.view({ metadataRecovery: 'none' });
    await cluster.until(view.refresh([]));
    cluster.answers.set('Metadata', () => ({ brokers: [], clusterId: 'c', controllerId: -1, topics: [] }));
    await cluster.until(view.refresh([]));
    cluster.answers.clear();
    cluster.kill(1);
    await cluster.until(view.refresh([]), 5_000);
    expect(view.metadata.brokers.map(({ id }) => id)).toEqual([2]);
  });

  it('asks another broker when one has stopped to answer', async () => {
    const cluster = new FakeCluster({ brokers: 2 });
    const view = cluster.view({ bootstrapServers: 'b1:9092,b2:9092' });
    await cluster.until(view.refresh([]));
    cluster.fate = ({ broker }) => (broker === 1 ? 'hang' : 'answer');
    // A frozen process accepts connections all the same.
    const fetch = view.call(METADATA, NO_TOPICS, { node: 1, purpose: 'fetch', once: true });
    expect(await cluster.until(outcome(fetch))).toBeInstanceOf(LinkError);
    await cluster.until(view.refresh([]), 1_000);
    expect(cluster.requests.at(-1)?.broker).toBe(2);
  });

  it('tries the next address beside one that accepts connections and says nothing', async () => {
    const cluster = new FakeCluster({ brokers: 3 });
    const view = cluster.view({ bootstrapServers: 'b1:9092,b2:9092,b3:9092' });
    const open = cluster.openLink;
    cluster.openLink = (options) => (options.address.host === 'b3' ? open(options) : new Promise(() => {}));
    await cluster.until(view.refresh([]), 1_100);
    expect(cluster.requests.at(-1)?.broker).toBe(3);
  });

  it('tries addresses again while one that says nothing is still waited for', async () => {
    const cluster = new FakeCluster({ brokers: 2 });
    const view = cluster.view({ bootstrapServers: 'b1:9092,b2:9092' });
    const open = cluster.openLink;
    cluster.openLink = (options) => (options.address.host === 'b1' ? new Promise(() => {}) : open(options));
    cluster.kill(2);
    const answer = view.refresh([]);
    await cluster.run(3_000);
    cluster.restart(2);
    await cluster.until(answer, 3_000);
    expect(cluster.requests.at(-1)?.broker).toBe(2);
  });

  it('logs in once where it is refused and another address says nothing', async () => {
    const cluster = new FakeCluster({ brokers: 2 });
    const view = cluster.view({ bootstrapServers: 'b1:9092,b2:9092' });
    let logIns = 0;
    cluster.openLink = ({ address, connectTimeoutMs }) => {
      const isRefused = address.host === 'b1';
      if (isRefused) logIns++;
      const error = new LinkError(isRefused ? 'wrong password' : 'no answer', { address, isRefused });
      const { timers } = cluster.runtime;
      return new Promise((_, reject) => timers.after(isRefused ? 1 : connectTimeoutMs, () => reject(error)));
    };
    expect(await cluster.until(outcome(view.refresh([])))).toBeInstanceOf(AuthenticationError);
    expect(logIns).toBe(1);
  });

  it('does not wait for a broker that the others count out', async () => {
    const cluster = new FakeCluster({ brokers: 2 });
    const { runtime, openLink } = cluster;
    const view = new ClusterClient({
      runtime,
      openLink,
      memberCheckMs: 2_000,
      settings: { bootstrapServers: 'b1:9092' },
    });
    await cluster.until(view.refresh([]));
    cluster.fate = ({ broker }) => (broker === 2 ? 'hang' : 'answer');
    const answer = outcome(view.call(METADATA, NO_TOPICS, { node: 2, once: true }));
    await cluster.run(5_000);
    cluster.brokers.delete(2);
    expect(await cluster.until(answer, 2_100)).toMatchObject({ message: 'broker 2 is not in the cluster' });
  });

  it('counts no broker out while none has answered', async () => {
    const cluster = new FakeCluster({ brokers: 0 });
    const { runtime, openLink } = cluster;
    const settings = { bootstrapServers: 'b1:9092', bootstrapTimeoutMs: 10_000 };
    const view = new ClusterClient({ runtime, openLink, memberCheckMs: 2_000, settings });
    const error = await cluster.until(outcome(view.call(METADATA, NO_TOPICS, { node: 1 })), 10_100);
    expect(error).toMatchObject({ message: 'no broker answers at b1:9092: connection refused' });
  });

  it('waits no longer than it may for a process that accepts connections and says nothing', async () => {
    const cluster = new FakeCluster();
    const view = cluster.view({ apiTimeoutMs: 3_000 });
    cluster.openLink = () => new Promise(() => {});
    const error = await cluster.until(outcome(view.refresh([])), 3_100);
    expect(error).toMatchObject({ message: 'no broker answers at b1:9092: no answer within 3050 ms' });
  });

  it('repeats no more often than it may', async () => {
    const cluster = new FakeCluster();
    const view = cluster.view({ retries: 2 });
    cluster.fate = () => 'lose';
    await cluster.until(outcome(view.refresh([])));
    expect(cluster.requests).toHaveLength(3);
  });

  it('leaves an address alone for longer each time it fails', async () => {
    const cluster = new FakeCluster({ brokers: 0 });
    let attempts = 0;
    const view = cluster.view({
      reconnectBackoffMs: 100,
      reconnectBackoffMaxMs: 2_000,
      retryBackoffMs: 1,
      retryBackoffMaxMs: 1,
    });
    const open = cluster.openLink;
    cluster.openLink = (options) => {
      attempts++;
      return open(options);
    };
    void outcome(view.refresh([]));
    await cluster.run(10_000, 10);
    expect(attempts).toBeGreaterThan(4);
    expect(attempts).toBeLessThan(15);
  });

  it('keeps a connection that only one caller was in a hurry on', async () => {
    const cluster = new FakeCluster();
    const view = cluster.view();
    await cluster.until(view.refresh([]));
    const [link] = cluster.links;
    cluster.latencyMs = 500;
    const hurried = await cluster.until(
      outcome(view.call(METADATA, NO_TOPICS, { deadline: view.deadline(50), once: true })),
    );
    expect(hurried).toMatchObject({ reason: 'no answer within 50 ms' });
    await cluster.run(1_000);
    expect(link?.isOpen).toBe(true);
    await cluster.until(view.refresh([]));
    expect(cluster.links.size).toBe(1);
  });

  it('asks for the metadata of several topics at once', async () => {
    const cluster = new FakeCluster();
    for (const name of ['a', 'b', 'c']) cluster.topic(name);
    const view = cluster.view();
    await cluster.until(Promise.all(['a', 'b', 'c', 'a'].map((name) => view.update(name))));
    expect(cluster.count('Metadata')).toBe(1);
    expect(view.metadata.topic('c')?.partitions).toHaveLength(1);
  });

  it('believes no older leader of the same topic', async () => {
    const cluster = new FakeCluster({ brokers: 2 });
    const topic = cluster.topic('a');
    const view = cluster.view();
    await cluster.until(view.refresh(['a']));
    expect(view.metadata.learnLeader('a', 0, 2, 7)).toBe(true);
    await cluster.until(view.refresh(['a']));
    expect(view.metadata.partition('a', 0)).toMatchObject({ leader: 2, leaderEpoch: 7 });
    topic.partitions[0]!.epoch = 8;
    await cluster.until(view.refresh(['a']));
    expect(view.metadata.partition('a', 0)).toMatchObject({ leader: 1, leaderEpoch: 8 });
  });
});
