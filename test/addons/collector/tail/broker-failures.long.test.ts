/** A collector advances only by what it has committed itself, and never takes unread positions for missing ones. */
import fs from 'node:fs';
import { expect, it, onTestFinished, vi } from 'vitest';
import { readPositions } from '../../../../src/addons/collector/tail/position-topic.ts';
import { Session } from '../../../../src/addons/collector/tail/session.ts';
import { type TailFilesOptions, tailFiles } from '../../../../src/addons/collector/tail/tail-files.ts';
import { ClusterClient } from '../../../../src/client/cluster/cluster-client.ts';
import { nodeRuntime } from '../../../../src/runtime/node/node-runtime.ts';
import { Deadline } from '../../../../src/runtime/scheduling/deadline.ts';
import { eventually, sharedCluster, valuesOf } from '../../testing/support/shared-cluster.ts';
import { LogDirectory } from './log-directory.ts';

const { cluster } = await sharedCluster({ topics: { logs: { partitions: 1 } } });
const { bootstrapServers } = cluster;
const values = async () => valuesOf(await cluster.read('logs'));

function connect(): ClusterClient {
  const client = new ClusterClient({ runtime: nodeRuntime, settings: { bootstrapServers } });
  onTestFinished(() => client.close());
  return client;
}

function setUp() {
  const logs = new LogDirectory();
  logs.append('app.log', 'a\n');
  const start = (more: Partial<TailFilesOptions> = {}) =>
    tailFiles({
      ...{ client: { 'bootstrap.servers': bootstrapServers }, topic: 'logs', once: true, warn() {} },
      ...{ files: [logs.at('app.log')], positionFile: logs.at('state/positions.json'), ...more },
    });
  return { logs, start };
}

it('does not take the commit of a collector with a copy of its state for its own', async () => {
  const { logs, start } = setUp();
  await start().done;
  fs.cpSync(logs.at('state'), logs.at('copy'), { recursive: true });
  const first = start({ once: false });
  onTestFinished(() => first.stop().catch(() => {}));
  await first.ready;
  logs.append('other.log', 'x\n');
  await start({ files: [logs.at('other.log')], positionFile: logs.at('copy/positions.json') }).done;
  logs.append('app.log', 'b\n');
  await expect(first.done).rejects.toThrow('another collector is using a copy');
  await start().done;
  await eventually(values).toEqual(['a', 'x', 'b']);
});

it('returns no positions from a topic that it cannot read to its end', async () => {
  await cluster.produce('logs', ['a']);
  const client = connect();
  await cluster.addFault({ api: 'Fetch', topic: 'logs', error: 'KAFKA_STORAGE_ERROR' });
  await expect(readPositions(client, 'logs', 'id')).rejects.toMatchObject({ retriable: true });
  const { metadata } = client;
  const call = client.call.bind(client);
  let lookups = 0;
  // The leader is lost after the lookups of both bounds.
  vi.spyOn(client, 'call').mockImplementation((...args) =>
    call(...args).finally(() => ++lookups === 2 && vi.spyOn(metadata, 'partition').mockReturnValue(undefined)),
  );
  await expect(readPositions(client, 'logs', 'id')).rejects.toMatchObject({ errorName: 'LEADER_NOT_AVAILABLE' });
});

it('keeps a line whose route leads to a denied topic', async () => {
  const { start } = setUp();
  await cluster.addFault({ api: 'Metadata', topic: 'secret', error: 'TOPIC_AUTHORIZATION_FAILED' });
  await expect(start({ route: (value) => ({ topic: 'secret', value }) }).done).rejects.toThrow('Not authorized');
  await expect(start({ route: (value) => ({ topic: 'a b', value }) }).done).rejects.toThrow('invalid topic name');
  await start().done;
  await eventually(values).toEqual(['a']);
});

function plainSession(client = connect()): Session {
  const session = new Session({
    ...{ cluster: client, producer: {}, transactionalId: undefined, positionTopic: 'positions', warn() {} },
    ...{ isIdempotent: true, maxRecordBytes: 1_000 },
  });
  onTestFinished(() => session.close(0));
  return session;
}

it('takes no further lines after a rejected batch, because their position would pass it', async () => {
  const session = plainSession();
  const { writer } = await session.openTopic('logs');
  await cluster.addFault({ api: 'Produce', error: 'TOPIC_AUTHORIZATION_FAILED', times: 1 });
  writer.recordTo(0, { timestamp: session.tick(), key: null, value: null, headers: [] });
  await expect(session.commit([])).rejects.toThrow('injected');
  expect(() => session.tick()).toThrow('injected');
});

it('takes no lines for a topic that the brokers do not create', async () => {
  const client = connect();
  vi.spyOn(client, 'deadline').mockImplementation((ms = 60_000) => new Deadline(nodeRuntime, ms === 3_000 ? 0 : ms));
  await cluster.addFault({ api: 'Metadata', topic: 'logs', error: 'UNKNOWN_TOPIC_OR_PARTITION' });
  await expect(plainSession(client).openTopic('logs')).rejects.toThrow(
    'topic logs does not exist, and was not created automatically within 3 s',
  );
});
