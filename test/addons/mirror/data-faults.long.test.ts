/** A mirror whose records are deleted, corrupt, unreadable or changed on one side. */
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { mirrorStatus } from '../../../src/addons/mirror/inspect/status.ts';
import { translateOffsets } from '../../../src/addons/mirror/inspect/translate.ts';
import { verifyMirror } from '../../../src/addons/mirror/inspect/verify.ts';
import { MirroredPartition } from '../../../src/addons/mirror/state/mirrored-partition.ts';
import { StateReader } from '../../../src/addons/mirror/state/state-topic.ts';
import { deleteRecords } from '../../../src/client/admin/partitions.ts';
import { createPartitions } from '../../../src/client/admin/topics.ts';
import { ClusterClient } from '../../../src/client/cluster/cluster-client.ts';
import { Producer } from '../../../src/client/producer/producer.ts';
import { startBroker } from '../../../src/entry/broker.ts';
import { connect } from '../../../src/entry/client.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import { eventually } from '../testing/support/shared-cluster.ts';
import { twoClusters } from './support/two-clusters.ts';

const { source, target, start } = await twoClusters({});

/** A broker whose log of orders-0 can be changed on the disk. */
async function brokerWithFiles() {
  const dataDirectory = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-mirror-'));
  let broker = await startBroker({ dataDirectory });
  const clients: ClusterClient[] = [];
  const stop = async () => {
    for (const client of clients.splice(0)) client.close();
    await broker.stop();
  };
  onTestFinished(async () => {
    await stop();
    fs.rmSync(dataDirectory, { recursive: true });
  });
  return {
    bootstrapServers: broker.bootstrapServers,
    logFile: () => path.join(dataDirectory, fs.globSync('**/orders-0/*.log', { cwd: dataDirectory })[0] as string),
    connect() {
      const settings = { bootstrapServers: broker.bootstrapServers };
      clients.push(new ClusterClient({ runtime: nodeRuntime, settings }));
      return clients.at(-1) as ClusterClient;
    },
    async restart(whileStopped: () => void) {
      await stop();
      whileStopped();
      broker = await startBroker({ dataDirectory });
    },
  };
}

it('reports the records that are lost in a partition which was added while it was stopped', async () => {
  await source.cluster.createTopics({ orders: { records: ['a'] } });
  const first = start();
  await eventually(target.values).toEqual(['a']);
  await first.stop();
  await createPartitions(source.connect(), [{ name: 'orders', count: 2 }]);
  await source.cluster.produce(
    'orders',
    ['x', 'y', 'z'].map((value) => ({ value, partition: 1 })),
  );
  await deleteRecords(source.connect(), [{ topic: 'orders', partition: 1, beforeOffset: 2 }]);
  const text = 'the source deleted up to 2 records of orders-1 between offsets 0 and 1 before they were copied';
  expect((await start().cutOver()).problems).toEqual([{ kind: 'lost', text }]);
  expect(await target.values()).toEqual(['a', 'z']);
});

it('copies neither a corrupt batch of the source nor later ones, until it is repaired', async () => {
  const broker = await brokerWithFiles();
  await using client = connect({ bootstrapServers: broker.bootstrapServers });
  await client.createTopics(['orders', 'other'].map((name) => ({ name, partitions: 1 })));
  const producer = client.producer();
  for (const value of ['first', 'second', 'third']) await producer.send({ topic: 'orders', value });
  await producer.send({ topic: 'other', value: 'fine' });
  const position = fs.readFileSync(broker.logFile()).indexOf('second');
  const overwrite = (text: string) => {
    const file = fs.openSync(broker.logFile(), 'r+');
    fs.writeSync(file, text, position);
    fs.closeSync(file);
  };
  overwrite('S');
  const mirror = start({ source: broker.connect() });
  await eventually(mirror.output).toContain('a corrupt batch of orders-0 at offset 1');
  await eventually(() => target.values('other')).toEqual(['fine']);
  await eventually(target.values).toEqual(['first']);
  overwrite('s');
  expect((await mirror.cutOver()).problems).toEqual([]);
  expect(await target.values()).toEqual(['first', 'second', 'third']);
});

it('names a source topic that it may not read, and copies the others', async () => {
  await source.cluster.createTopics({ orders: { records: ['a'] }, other: { records: ['fine'] } });
  const fault = await source.cluster.addFault({ api: 'Fetch', topic: 'orders', error: 'TOPIC_AUTHORIZATION_FAILED' });
  const mirror = start();
  await eventually(() => target.values('other')).toEqual(['fine']);
  await eventually(() => mirrorStatus(source.connect(), target.connect(), 'default')).toMatchObject({
    problems: [{ kind: 'blocked', text: expect.stringContaining('cannot read orders-0 in the source') }],
    reportedLag: null,
  });
  await fault.remove();
  expect((await mirror.cutOver()).problems).toEqual([]);
  expect(await target.values()).toEqual(['a']);
});

it('stops at a target that has lost records, and its verification finds a changed value', async () => {
  await source.cluster.createTopics({ orders: { records: [{ value: 'a', timestamp: Date.now() }, 'b'] } });
  const broker = await brokerWithFiles();
  const verify = async () => (await verifyMirror(source.connect(), broker.connect(), 'default')).partitions;
  const first = start({ target: broker.connect() });
  await eventually(verify).toMatchObject([{ equal: 2 }]);
  await first.stop();
  await broker.restart(() => {
    const directory = path.dirname(broker.logFile());
    for (const name of fs.globSync('0*', { cwd: directory })) fs.rmSync(path.join(directory, name));
  });
  const second = start({ target: broker.connect() });
  await eventually(second.output).toContain('the target has lost records: orders-0 ends at offset 0 instead of 2');
  await second.stop();

  await using producer = new Producer(broker.connect(), {});
  for (const { value, timestamp } of await source.cluster.read('orders'))
    await producer.send({ topic: 'orders', value: value === 'b' ? 'changed' : value, timestamp });
  expect(await verify()).toMatchObject([
    { equal: 1, different: 1, firstDifference: 'offset 1 has a different value at offset 1 of the target' },
  ]);
});

it('prunes the mapping after records are deleted in the target, and still translates exactly', async () => {
  await source.cluster.createTopics({ orders: { configs: { 'cleanup.policy': 'compact,delete' } } });
  // Compaction removes every second record, and each gap is a break in the mapping.
  const records = Array.from({ length: 400 }, (_, at) => ({ key: at % 2 === 0 ? `${at}` : 'odd', value: `${at}` }));
  await source.cluster.produce('orders', records);
  await source.cluster.runCompaction('orders');
  start();
  const copies = await target.cluster.waitForRecords('orders', 201);
  const offsetOf = (value: string) => copies.find((record) => record.value === value)?.offset as number;
  const client = target.connect();
  const reader = new StateReader(client, 'default');
  const chunkCount = async () => MirroredPartition.load(await reader.readAll(), 'orders', 0)?.map.chunks.length;
  await eventually(chunkCount).toBeGreaterThan(3);
  await deleteRecords(client, [{ topic: 'orders', partition: 0, beforeOffset: offsetOf('396') }]);
  await eventually(chunkCount).toBeLessThan(3);
  expect(reader.state.get('chunk', 'orders', 0, 0)).toBeUndefined();
  const translate = async (offset: number) =>
    (await translateOffsets(client, 'default', [{ topic: 'orders', partition: 0, offset }]))[0]?.targetOffset;
  expect([await translate(0), await translate(397)]).toEqual([offsetOf('396'), offsetOf('398')]);
});
