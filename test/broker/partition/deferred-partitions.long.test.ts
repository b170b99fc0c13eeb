/** After a start, the logs of unreplicated partitions stay closed until they are needed. */
import fs from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { LOST_DIR } from '../../../src/base/uuid.ts';
import { DeferredPartitions, MAX_OPENED_PER_TURN } from '../../../src/broker/partition/deferred-partitions.ts';
import { MetadataDelta } from '../../../src/metadata/delta.ts';
import type { Files } from '../../../src/runtime/runtime.ts';
import { FaultyFiles } from '../../storage/faulty-files.ts';
import { ManualTime } from '../../support/manual-time.ts';
import { BrokerHarness, configRecord, partitionChange, removeTopic, topicId, topicRecords, turn } from '../harness.ts';

const DESCRIBE_LOG_DIRS = 35;
const TOPIC = 2;
const INDEX = 't-1/00000000000000000000.index';

/** Restarts a broker on which `t-0` has three records, of which the first is deleted. */
async function restarted(how: 'clean' | 'killed' = 'clean', whileStopped = (_directory: string) => {}, files?: Files) {
  const first = (await BrokerHarness.start()).withTopics({
    t: { partitions: 3 },
    replicated: { replicas: [1, 2] },
    __consumer_offsets: {},
  });
  await first.logs.completeTransactionIndexes(false);
  first.append('t', 'a', 'b', 'c');
  first.partition('t').log.deleteRecordsBefore(1);
  await first.logs.tasks.checkpointOffsets();
  if (how === 'clean') await first.logs.shutdown(1);
  whileStopped(first.directories[0] as string);
  const broker = await first.restart(how, { defersLogs: true, files });
  onTestFinished(() => broker.remove());
  return broker;
}

const opened = (broker: BrokerHarness) => [...broker.logs.logs()].map(({ name }) => name).sort();
const entries = (broker: BrokerHarness) => fs.readdirSync(broker.directories[0] as string);
const offsets = ({ log }: ReturnType<BrokerHarness['partition']>) => [log.logStartOffset, log.highWatermark];

it('opens replicated and internal partitions at once, and the others on first use', async () => {
  const broker = await restarted();
  expect(opened(broker)).toEqual(['__consumer_offsets-0', 'replicated-0']);
  broker.append('t', 'd');
  expect(offsets(broker.partition('t'))).toEqual([1, 4]);
  expect(opened(broker)).toEqual(['__consumer_offsets-0', 'replicated-0', 't-0']);
});

it('retries a log that cannot be opened for lack of file descriptors', async () => {
  const files = new FaultyFiles();
  const broker = await restarted('clean', undefined, files);
  files.failWith({ operation: 'read', path: /t-\d/, code: 'EMFILE' });
  expect(broker.replicas.get('t', 0)).toBeUndefined();
  broker.metadataPublisher.deferred.start();
  await turn();
  expect([broker.logs.deferred.size, broker.logs.liveDirectories.length, broker.assigned]).toEqual([3, 1, []]);
  files.heal();
  broker.time.advance(500);
  expect(broker.logs.deferred.size).toBe(0);
  expect(offsets(broker.partition('t'))).toEqual([1, 3]);
});

it('keeps its directory online if an append or a read lacks file descriptors', async () => {
  const files = new FaultyFiles();
  const broker = await restarted('clean', undefined, files);
  const { log } = broker.partition('t');
  const read = () => log.read(1, 1000, { maxOffset: 3, minOneBatch: true }).sizeInBytes;
  files.failWith({ operation: 'open', path: /t-0/, code: 'EMFILE' });
  expect(() => broker.append('t', 'd')).toThrow('Error while appending records');
  expect(read).toThrow('Exception when reading');
  files.heal();
  broker.append('t', 'd');
  expect([read() > 0, log.health.lacksSpace, broker.logs.liveDirectories.length]).toEqual([true, false, 1]);
});

it('defers only empty logs after a kill, and recovers them before a clean shutdown', async () => {
  const broker = await restarted('killed', (directory) => fs.writeFileSync(join(directory, INDEX), Buffer.alloc(80)));
  expect(opened(broker)).toEqual(['__consumer_offsets-0', 'replicated-0', 't-0']);
  await broker.logs.shutdown(2);
  expect(entries(broker)).toContain('.kafka_cleanshutdown');
  expect(fs.statSync(join(broker.directories[0] as string, INDEX)).size).toBe(0);
});

it('defers no log after a shutdown by Kafka', async () => {
  expect(opened(await restarted('clean', (directory) => fs.rmSync(join(directory, '.lock'))))).toHaveLength(5);
});

it('opens the remaining logs in the background', async () => {
  const broker = await restarted();
  broker.metadataPublisher.deferred.start();
  expect([broker.replicas.partitionCount, broker.logs.deferred.size]).toEqual([5, 0]);
});

it('describes the logs that were still closed', async () => {
  const broker = await restarted();
  const { results } = await broker.ask(DESCRIBE_LOG_DIRS, 4, { topics: null }).answer;
  expect(results[0].topics.find(({ name }: { name: string }) => name === 't').partitions).toHaveLength(3);
});

it.each(['clean', 'killed'] as const)('keeps the offsets of a closed log through a restart (%s)', async (how) => {
  const broker = await restarted();
  await broker.logs.tasks.checkpointOffsets();
  await broker.logs.tasks.checkpointHighWatermarks();
  const next = await broker.restart(how, { defersLogs: true });
  onTestFinished(() => next.remove());
  expect(offsets(next.partition('t'))).toEqual([1, 3]);
});

it('applies the state and configs that changed while the log was closed', async () => {
  const broker = await restarted();
  broker.apply(partitionChange(topicId(0), 0, { leader: -1 }), configRecord(TOPIC, 't', 'retention.ms', '5'));
  expect(opened(broker)).not.toContain('t-0');
  expect([broker.partition('t').isLeader, broker.partition('t').log.config.retentionMs]).toEqual([false, 5]);
});

it('deletes the closed logs of a deleted topic, so that a new topic with its name starts empty', async () => {
  const broker = await restarted();
  broker.apply(removeTopic(topicId(0)), ...topicRecords('t', { id: topicId(7) }));
  expect(entries(broker).filter((name) => name.endsWith('-delete'))).toHaveLength(3);
  expect([broker.logs.deferred.size, ...offsets(broker.partition('t'))]).toEqual([0, 0, 0]);
});

it('opens the closed logs of a deleted topic in slices', async () => {
  const broker = await restarted();
  const delta = new MetadataDelta(broker.image);
  const offset = broker.image.offset + 1;
  delta.replay(removeTopic(topicId(0)), offset);
  const image = delta.apply({ offset, epoch: 1, timestampMs: 1 });
  // Every log takes longer than a slice.
  vi.spyOn(broker.time, 'monotonicMs').mockImplementation(() => -10 * broker.logs.deferred.size);
  const preparing = broker.metadataPublisher.prepare(delta, image);
  expect(broker.logs.deferred.size).toBe(2);
  await preparing;
  expect(broker.logs.deferred.size).toBe(0);
  broker.metadataPublisher.onMetadataUpdate(delta, image);
  expect(entries(broker).filter((name) => name.endsWith('-delete'))).toHaveLength(3);
});

it('hosts a partition that gains a replica, and deletes one that moves away', async () => {
  const broker = await restarted();
  const directories = (count: number) => Array.from({ length: count }, () => 'AAAAAAAAAAAAAAAAAAAAaA');
  broker.apply(
    partitionChange(topicId(0), 0, { replicas: [1, 2], directories: directories(2) }),
    partitionChange(topicId(0), 1, { replicas: [2], isr: [2], leader: 2, directories: directories(1) }),
  );
  expect(broker.replicas.partitionsOf('t').map(({ id, assigned }) => [id, assigned])).toEqual([[0, [1, 2]]]);
  expect(entries(broker).filter((name) => /^t-1\..*-delete$/.test(name))).toHaveLength(1);
});

it('reports a log that cannot be opened, and does not replace it with an empty one', async () => {
  const broker = await restarted('clean', (directory) =>
    fs.writeFileSync(join(directory, 't-0/partition.metadata'), '?'),
  );
  expect(broker.replicas.get('t', 0)).toBe(undefined);
  expect(broker.assigned).toContainEqual([topicId(0), 0, LOST_DIR]);
  expect(fs.statSync(join(broker.directories[0] as string, 't-0/00000000000000000000.log')).size).toBeGreaterThan(0);
});

it('takes the directory offline if a closed log has vanished', async () => {
  const broker = await restarted();
  fs.rmSync(join(broker.directories[0] as string, 't-0'), { recursive: true });
  expect([broker.replicas.get('t', 0), broker.replicas.get('t', 1)]).toEqual([undefined, undefined]);
  expect([broker.logs.liveDirectories.length, entries(broker).includes('t-0')]).toEqual([0, false]);
});

it('limits the logs that requests open in one turn of the event loop', () => {
  const time = new ManualTime();
  const host = vi.fn();
  const soon = vi.spyOn(time, 'soon');
  const deferred = new DeferredPartitions({
    nodeId: 1,
    logs: { has: () => true, open: () => {} } as never,
    runtime: { clock: time, timers: time },
    image: () => ({ topics: { byName: () => ({ partitions: [{}] }) } }) as never,
    host,
  });
  for (let i = 0; i <= MAX_OPENED_PER_TURN; i++) deferred.hostRequested('t', 0);
  expect(host).toHaveBeenCalledTimes(MAX_OPENED_PER_TURN);
  soon.mock.calls[0]?.[0]();
  deferred.hostRequested('t', 0);
  expect(host).toHaveBeenCalledTimes(MAX_OPENED_PER_TURN + 1);
});
