/** Tasks lose no record to a failed write or commit. A source may discard what is confirmed to it, as PostgreSQL does. */
import fs from 'node:fs';
import path from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { SinkRecord } from '../../../../src/addons/connect/data/record.ts';
import { RetriableError, type SinkConnector } from '../../../../src/addons/connect/plugin/plugin.ts';
import {
  alterOffsets,
  readOffsets,
  resetOffsets,
} from '../../../../src/addons/connect/tasks/offsets/connector-offsets.ts';
import { openOffsetFile } from '../../../../src/addons/connect/tasks/offsets/offset-file.ts';
import { SourceOffsets } from '../../../../src/addons/connect/tasks/offsets/source-offsets.ts';
import { FailingDisk } from '../../../support/failing-disk.ts';
import { skippingRuntime } from '../../../support/skipping-runtime.ts';
import { eventually, sharedCluster, valuesOf } from '../../testing/support/shared-cluster.ts';
import { PARTITION, ScriptedSource, sourceRecord, temporaryFolder, testHost, testTask } from './support/host.ts';

const { cluster } = await sharedCluster({ topics: { orders: { partitions: 1 } } });
const WORKER = { 'bootstrap.servers': cluster.bootstrapServers };
const SOURCE = { name: 'source', 'connector.class': 'Scripted' };
const batch = (position: number) => ({ records: [sourceRecord('orders', position)] });

function fileSink() {
  const file = path.join(temporaryFolder(), 'out.txt');
  const host = testHost([], WORKER);
  const config = { name: 'sink', 'connector.class': 'FileStreamSink', topics: 'orders', file };
  const committed = async () => (await readOffsets(host, 'sink', config)).map(({ offset }) => offset?.kafka_offset);
  return { file, committed, start: () => testTask(host, config) };
}

it('confirms nothing to a source while the disk is full, and restarts it at the stored offset', async () => {
  const [source, disk] = [new ScriptedSource(), new FailingDisk()];
  const file = path.join(temporaryFolder(), 'offsets');
  const start = () => testTask({ ...testHost([source], WORKER), offsets: openOffsetFile(disk.runtime, file) }, SOURCE);
  const { until } = start();
  source.push(batch(1));
  await source.untilCommitted(1);
  disk.failAt(/^replaceFile/);
  source.push(batch(2));
  expect(await until('FAILED')).toContain('ENOSPC');
  await start().until('RUNNING');
  expect(source.events).toEqual(['start new', 'committed 1', 'stop', 'start 1']);
});

it('stores and confirms the offset of an idle source after an outage of the offset store', async () => {
  const source = new ScriptedSource();
  const host = testHost([source], WORKER);
  vi.spyOn(host.offsets, 'write').mockRejectedValueOnce(new RetriableError('no leader'));
  testTask(host, SOURCE);
  source.push(batch(1));
  await source.untilCommitted(1);
  expect(await readOffsets(host, 'source', SOURCE)).toMatchObject([{ offset: { position: 1n } }]);
  expect(source.events).toEqual(['start new', 'committed 1']);
});

it('does not skip a record that the topic denies, even if the source tolerates errors', async () => {
  const source = new ScriptedSource();
  const host = testHost([source], WORKER);
  await cluster.addFault({ api: 'Produce', error: 'TOPIC_AUTHORIZATION_FAILED' });
  source.push(batch(1));
  await testTask(host, { ...SOURCE, 'errors.tolerance': 'all' }).until('FAILED');
  expect([source.committed, await readOffsets(host, 'source', SOURCE)]).toEqual([[], []]);
});

it('commits neither the records nor the offset of a transaction whose offset is rejected', async () => {
  const source = new ScriptedSource();
  await cluster.createTopics({ offsets: { configs: { 'cleanup.policy': 'compact' } } });
  const exactlyOnce = { 'group.id': 'g', 'offset.storage.topic': 'offsets', 'exactly.once.source.support': 'enabled' };
  const host = testHost([source], { ...WORKER, ...exactlyOnce });
  await cluster.addFault({ api: 'Produce', topic: 'offsets', error: 'INVALID_RECORD', times: 1 });
  source.push(batch(1));
  await testTask(host, SOURCE).until('FAILED');
  source.push(batch(1));
  const { task } = testTask(host, SOURCE);
  await source.untilCommitted(1);
  await task.stop();
  expect(source.events).toEqual(['start new', 'stop', 'start new', 'committed 1', 'stop']);
  expect(valuesOf(await cluster.read('orders'))).toEqual(['1']);
});

it('repeats the failed commit of an idle sink, but not its records', async () => {
  const { file, committed, start } = fileSink();
  await cluster.produce('orders', ['a', 'b']);
  await cluster.addFault({ api: 'OffsetCommit', error: 'UNKNOWN_SERVER_ERROR', times: 1 });
  const { task } = start();
  await eventually(committed).toEqual([2]);
  await task.stop();
  expect(fs.readFileSync(file, 'utf8')).toBe('a\nb\n');
});

it('does not join a record to the partial line that a failed write has left', async () => {
  const { file, committed, start } = fileSink();
  fs.writeFileSync(file, '12');
  await cluster.produce('orders', ['1234']);
  const { task } = start();
  await eventually(committed).toEqual([1]);
  await task.stop();
  expect(fs.readFileSync(file, 'utf8')).toBe('12\n1234\n');
});

it('fails a sink that may not commit, and delivers its records again', async () => {
  const { file, committed, start } = fileSink();
  await cluster.produce('orders', ['a']);
  const fault = await cluster.addFault({ api: 'OffsetCommit', error: 'GROUP_AUTHORIZATION_FAILED' });
  await start().until('FAILED');
  await fault.remove();
  const { task } = start();
  await eventually(committed).toEqual([1]);
  await task.stop();
  expect(fs.readFileSync(file, 'utf8')).toBe('a\na\n');
});

it.each([
  ['an outage', (record: SinkRecord) => record, new RetriableError('the database is down')],
  [
    'a record that it cannot forward',
    (record: SinkRecord) => ({ ...record, origin: { ...record.origin } }),
    new Error(),
  ],
])('commits nothing if a tolerant sink reports %s', async (_, reported, error) => {
  const attempted = Promise.withResolvers<void>();
  const sink: SinkConnector = {
    type: 'sink',
    className: 'Reporting',
    config: [],
    start: async (_config, context) => ({
      async stop() {},
      async put(records) {
        for (const record of records) await context.report(reported(record), error).finally(attempted.resolve);
      },
    }),
  };
  const host = testHost([sink], WORKER);
  const config = {
    ...{ name: 'sink', 'connector.class': 'Reporting', topics: 'orders', 'errors.tolerance': 'all' },
    ...{ 'errors.deadletterqueue.topic.name': 'dead', 'errors.deadletterqueue.topic.replication.factor': '1' },
  };
  await cluster.produce('orders', ['a']);
  const { task } = testTask(host, config);
  await attempted.promise;
  await task.stop();
  expect([await readOffsets(host, 'sink', config), await cluster.read('dead')]).toEqual([[], []]);
});

it('does not take a missing offset topic for a source without offsets', async () => {
  const { offsets } = testHost([], { ...WORKER, 'offset.storage.topic': 'absent' });
  await expect(offsets.read('source')).rejects.toThrow('cannot read the topic absent');
});

async function distributedHost(source: ScriptedSource, more = {}) {
  const compacted = { configs: { 'cleanup.policy': 'compact' } };
  await cluster.createTopics({ offsets: compacted, own: compacted });
  return testHost([source], { ...WORKER, 'group.id': 'g', 'offset.storage.topic': 'offsets', ...more });
}

async function ownOffsets() {
  const host = await distributedHost(new ScriptedSource());
  const offsets = new SourceOffsets(host, 'source', { 'offsets.storage.topic': 'own' });
  onTestFinished(() => offsets.close());
  await offsets.open();
  const write = (position: number | null) =>
    offsets.write([{ partition: PARTITION, offset: position === null ? null : { position } }]);
  return { host, offsets, write };
}

it("resumes from a connector's own topic if the copy to the worker's topic has failed", async () => {
  const { host, offsets, write } = await ownOffsets();
  await write(1);
  await offsets.settle();
  await cluster.addFault({ api: 'Produce', topic: 'offsets', error: 'TOPIC_AUTHORIZATION_FAILED' });
  await write(2);
  await offsets.settle();
  expect(host.log.join()).toContain('cannot copy offsets');
  await expect(write(null)).rejects.toThrow('cannot write to the offset topic offsets');
  expect(await offsets.read()).toMatchObject([{ offset: { position: 2n } }]);
});

it('does not let a late copy bring back a deleted offset', async () => {
  const { host, offsets, write } = await ownOffsets();
  const slowCopy = Promise.withResolvers<void>();
  vi.spyOn(host.offsets, 'write').mockReturnValueOnce(slowCopy.promise);
  await write(1);
  await write(2);
  const deleted = write(null);
  slowCopy.resolve();
  await deleted;
  await offsets.settle();
  expect(await offsets.read()).toEqual([]);
});

it('does not start a source that would read its offsets from other brokers than it writes them to', async () => {
  const source = new ScriptedSource();
  const servers = `${cluster.bootstrapServers},${cluster.bootstrapServers}`;
  const config = { ...SOURCE, 'offsets.storage.topic': 'own', 'producer.override.bootstrap.servers': servers };
  expect(await testTask(await distributedHost(source), config).until('FAILED')).toContain('from other brokers');
  expect(source.events).toEqual([]);
});

it('confirms nothing to an exactly-once source whose last commit fails', async () => {
  const source = new ScriptedSource();
  const host = await distributedHost(source, { 'exactly.once.source.support': 'enabled' });
  const interval = { 'transaction.boundary': 'interval', 'transaction.boundary.interval.ms': '600000' };
  await cluster.addFault({ api: 'Produce', topic: 'offsets', error: 'INVALID_RECORD' });
  source.push(batch(1));
  const { task, topics } = testTask(host, { ...SOURCE, ...interval });
  await eventually(() => topics).toEqual(['orders']);
  await task.stop();
  expect(host.log.join()).toContain('the final commit has failed');
  expect([source.committed, await host.offsets.read('source'), await cluster.read('orders')]).toEqual([[], [], []]);
});

it('does not skip a rejected record whose offset it cannot report', async () => {
  const source = new ScriptedSource();
  await cluster.addFault({ api: 'Produce', error: 'INVALID_RECORD', times: 1 });
  source.push({ ...batch(Number.NaN), offsets: [{ partition: PARTITION, offset: { position: 2 } }] });
  await testTask(testHost([source], WORKER), { ...SOURCE, 'errors.tolerance': 'all' }).until('FAILED');
  expect(source.committed).toEqual([]);
});

it('does not skip the records of a missing topic, even if the source tolerates errors', async () => {
  const [source, runtime] = [new ScriptedSource(), skippingRuntime()];
  const host = { ...testHost([source], WORKER), runtime };
  const fault = await cluster.addFault({ api: 'Metadata', topic: 'orders', error: 'UNKNOWN_TOPIC_OR_PARTITION' });
  source.push(batch(1));
  const { task } = testTask(host, { ...SOURCE, 'errors.tolerance': 'all' });
  await fault.wait();
  await eventually(() => {
    runtime.skip(200);
    return host.log.join();
  }).toContain('the topic orders does not exist, and was not created automatically within 10 s');
  await task.stop();
  expect([source.committed, await host.offsets.read('source')]).toEqual([[], []]);
});

it('commits nothing for a bad record whose dead letter is rejected', async () => {
  const host = testHost([], WORKER);
  const config = {
    ...{ name: 'sink', 'connector.class': 'FileStreamSink', topics: 'orders', 'value.converter': 'JsonConverter' },
    ...{ 'errors.deadletterqueue.topic.name': 'dead', 'errors.deadletterqueue.topic.replication.factor': '1' },
    file: path.join(temporaryFolder(), 'out.txt'),
  };
  await cluster.produce('orders', ['{']);
  await cluster.addFault({ api: 'Produce', topic: 'dead', error: 'TOPIC_AUTHORIZATION_FAILED' });
  expect(await testTask(host, config).until('FAILED')).toContain('JSON');
  expect(await readOffsets(host, 'sink', config)).toEqual([]);
});

it("does not report a denied change of a sink's offsets as done", async () => {
  const sink = [testHost([], WORKER), 'sink', { 'connector.class': 'FileStreamSink' }] as const;
  const at = (offset: number) => [
    { partition: { kafka_topic: 'orders', kafka_partition: 0 }, offset: { kafka_offset: offset } },
  ];
  await alterOffsets(...sink, at(1));
  await cluster.addFault({ api: ['OffsetCommit', 'DeleteGroups'], error: 'GROUP_AUTHORIZATION_FAILED' });
  await expect(alterOffsets(...sink, at(0))).rejects.toThrow(/authoriz/i);
  await expect(resetOffsets(...sink)).rejects.toThrow(/authoriz/i);
  expect(await readOffsets(...sink)).toEqual(at(1));
});

it('changes no offset of a source if one is invalid, or if the stored ones cannot be read', async () => {
  const host = testHost([], WORKER);
  const source = [host, 'files', { 'connector.class': 'FileStreamSource' }] as const;
  const valid = { partition: { filename: 'a' }, offset: { position: 1n } };
  await expect(alterOffsets(...source, [valid, { ...valid, partition: {} }])).rejects.toThrow("'filename'");
  await expect(alterOffsets(...source, [valid, { ...valid, offset: {} }])).rejects.toThrow("'position'");
  vi.spyOn(host.offsets, 'read').mockRejectedValueOnce(new RetriableError('no leader'));
  await expect(alterOffsets(...source, [valid])).rejects.toThrow('no leader');
  expect(await readOffsets(...source)).toEqual([]);
});

it('does not take a directory for an empty offset file', () => {
  expect(() => openOffsetFile(testHost([]).runtime, temporaryFolder())).toThrow('not a regular file');
});
