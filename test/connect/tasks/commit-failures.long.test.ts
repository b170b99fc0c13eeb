/** Tasks lose no record to a failed write or commit. A source may discard what is confirmed to it, as PostgreSQL does. */
import fs from 'node:fs';
import path from 'node:path';
import { expect, it, vi } from 'vitest';
import type { SinkRecord } from '../../../src/connect/data/record.ts';
import { RetriableError, type SinkConnector } from '../../../src/connect/plugin/plugin.ts';
import { readOffsets } from '../../../src/connect/tasks/offsets/connector-offsets.ts';
import { openOffsetFile } from '../../../src/connect/tasks/offsets/offset-file.ts';
import { FailingDisk } from '../../support/failing-disk.ts';
import { eventually, sharedCluster, valuesOf } from '../../testing/support/shared-cluster.ts';
import { ScriptedSource, sourceRecord, temporaryFolder, testHost, testTask } from './support/host.ts';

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
