/** The views agree with dump-log, with the broker's own lookups and with an independent client. */
import { join } from 'node:path';
import { CompressionTypes } from 'kafkajs';
import { expect, it, onTestFinished, vi } from 'vitest';
import { fieldsText } from '../../../../src/addons/testing/inspection/fields-text.ts';
import type { FilesQuery, FilesView } from '../../../../src/addons/testing/inspection/view-types.ts';
import { buildBatch } from '../../../../src/protocol/batch/batch-builder.ts';
import { runTool } from '../../../support/run-tool.ts';
import { inspectedCluster } from '../support/inspected-cluster.ts';
import { eventually, TIMEOUT_MS, valuesOf } from '../support/shared-cluster.ts';

vi.setConfig({ testTimeout: TIMEOUT_MS });
const { cluster, nodes, views, producer, consumer } = await inspectedCluster();

const recordsOf = (topic: string, broker = 1) =>
  views.replicas({ topic, partition: 0 })?.replicas.find((one) => one.broker === broker)?.records ?? [];
const filesOf = (topic: string, query: Partial<FilesQuery> = {}) =>
  views.files({ topic, partition: 0, ...query }) as FilesView;

async function singleLog(topic: string, configs = {}) {
  await cluster.createTopics({ [topic]: { replicationFactor: 1, configs } });
  const replica = nodes.broker(await cluster.leaderOf(topic)).broker.services.replicas.get(topic, 0);
  return replica?.log ?? expect.unreachable();
}

it('lists the batches and index entries that dump-log prints, and looks up what the broker finds', async () => {
  const log = await singleLog('files', { 'index.interval.bytes': '200', 'retention.ms': '-1' });
  for (let batch = 0; batch < 40; batch++) {
    if (batch === 20) log.roll();
    const records = [0, 1, 2].map((at) => ({
      key: null,
      value: Buffer.alloc(batch),
      timestamp: 1000 + 5 * batch + ((7 * (batch + at)) % 23),
    }));
    log.appendAsLeader(buildBatch(records), 0);
    log.finishWrites();
  }
  const { directory, segment, batches, offsetIndex, timeIndex } = filesOf('files', { fromOffset: 0 });
  const dumped = async (suffix: string, pattern: RegExp) => {
    const { stdout } = await runTool(['dump-log', '--files', join(directory, segment.name + suffix)], {
      mode: 'strict',
    });
    return Array.from(stdout.matchAll(pattern), (match) => match.slice(1).map(Number));
  };
  expect(batches).toHaveLength(20);
  expect(batches.map((one) => [one.baseOffset, one.lastOffset, one.position, one.bytes])).toEqual(
    await dumped('.log', /^baseOffset: (\d+) lastOffset: (\d+) .* position: (\d+) .* size: (\d+)/gm),
  );
  expect(offsetIndex.items.map(Object.values)).toEqual(await dumped('.index', /^offset: (\d+) position: (\d+)/gm));
  expect(timeIndex.items.map(Object.values)).toEqual(await dumped('.timeindex', /^timestamp: (\d+) offset: (\d+)/gm));
  for (let offset = 0; offset < 120; offset++) {
    const fromPosition = log.segments[offset < 60 ? 0 : 1]?.offsetIndex.positionBefore(offset);
    expect(filesOf('files', { lookupOffset: offset }).lookup.slice(2)).toMatchObject([{ fromPosition }, { offset }]);
  }
  for (let time = 995; time < 1230; time++) {
    const found = filesOf('files', { lookupTimestamp: time }).lookup.find((step) => step.kind === 'found');
    expect(found?.offset).toBe(log.offsetForTimestamp(time)?.offset);
  }
  expect(filesOf('files', { lookupOffset: 120 }).lookup).toEqual([{ kind: 'not-found', reason: 'after-end' }]);
});

it.each(['killBroker', 'stopBroker'] as const)('shows transactions and their markers, also after %s', async (topic) => {
  await cluster.createTopics({ [topic]: { configs: { 'index.interval.bytes': '1' } } });
  const own = await producer({ transactionalId: topic });
  for (const end of ['commit', 'abort', 'commit', null] as const) {
    const transaction = await own.transaction();
    await transaction.send({ topic, messages: [{ value: 'x' }] });
    if (end !== null) await transaction[end]();
  }
  const outcomes = () =>
    recordsOf(topic)
      .map(({ transaction, kind }) => transaction ?? kind)
      .join(' ');
  const expected = 'committed commit aborted abort committed commit open';
  expect(outcomes()).toBe(expected);
  expect(views.replicas({ topic, partition: 0 })).toMatchObject({ highWatermark: 7, lastStableOffset: 6 });
  const files = filesOf(topic, { broker: 1, lookupTimestamp: 0 });
  await cluster[topic](1);
  expect(outcomes()).toBe(expected);
  // Only a clean stop flushes the log.
  const recoveryPoint = topic === 'stopBroker' ? 7 : 0;
  expect(filesOf(topic, { broker: 1, lookupTimestamp: 0 })).toEqual({ ...files, state: 'stopped', recoveryPoint });
  expect(views.quorum({ node: 1 }).records).toHaveLength(20);
  await cluster.restartBroker(1);
});

it('shortens large values, shows binary ones as hexadecimal, and does not expand a huge batch', async () => {
  await cluster.createTopics({ odd: {} });
  const own = await producer();
  for (const value of ['字'.repeat(300_000), Buffer.of(255, 0), Buffer.alloc(17 << 20), '<b>\n', null, '']) {
    await own.send({ topic: 'odd', messages: [{ value }], compression: CompressionTypes.GZIP });
  }
  const records = recordsOf('odd');
  expect(valuesOf(records)).toEqual([`${'字'.repeat(80)}…`, '0xff00', null, '<b>\\n', null, '']);
  expect(records.filter(({ kind }) => kind === 'unread')).toMatchObject([{ offset: 2 }]);
});

it('leaves gaps after compaction, and finds the next record for a removed offset', async () => {
  const records = [...'abab'].map((key) => ({ key, value: key }));
  await cluster.createTopics({ latest: { configs: { 'cleanup.policy': 'compact' }, records } });
  await cluster.runCompaction('latest');
  expect(recordsOf('latest').map(({ offset }) => offset)).toEqual([2, 3]);
  expect(filesOf('latest', { lookupOffset: 1 }).lookup.at(-1)).toMatchObject({ kind: 'found', offset: 2 });
});

it('reads a small part of a log with a million records', async () => {
  const log = await singleLog('long');
  const batch = buildBatch(
    Array.from({ length: 1000 }, (_, at) => ({ key: null, value: Buffer.from(`${at}`), timestamp: Date.now() })),
  );
  for (let count = 0; count < 1000; count++) log.appendAsLeader(Buffer.from(batch), 0);
  log.finishWrites();
  const file = nodes.runtime.files.openSync(import.meta.filename, 'r');
  file.close();
  const reads = vi.spyOn(Object.getPrototypeOf(file) as typeof file, 'readSync');
  onTestFinished(() => reads.mockRestore());
  const view = views.replicas({ topic: 'long', partition: 0, fromOffset: 500_999, count: 2 });
  expect(valuesOf(view?.replicas[0]?.records ?? [])).toEqual(['999', '0']);
  expect(filesOf('long').batches.at(-1)?.lastOffset).toBe(999_999);
  expect(reads.mock.calls.length).toBeGreaterThan(0);
  expect(reads.mock.calls.length).toBeLessThan(300);
  expect(views.replicas({ topic: 'long', partition: 0, count: 1e9 })?.replicas[0]?.records).toHaveLength(200);
});

it('pages the partitions of a group, and lists its client until it disconnects', async () => {
  await cluster.createTopics({
    wide: { partitions: 101, replicationFactor: 1, records: [{ value: 'a', partition: 100 }] },
  });
  const own = await consumer('reader', 'wide');
  await cluster.waitForNoLag('wide');
  const { members, state, protocol } = await own.describeGroup();
  expect(views.group('wide', 100)).toMatchObject({
    state,
    assignor: protocol,
    coordinator: await cluster.coordinatorOf({ group: 'wide' }),
    partitions: { total: 101, items: [{ memberId: members[0]?.memberId, committedOffset: 1, highWatermark: 1 }] },
  });
  expect(views.partitions('wide')?.items).toHaveLength(100);
  expect(views.replicas({ topic: 'wide', partition: 100 })?.commits).toEqual([{ group: 'wide', offset: 1 }]);
  expect(views.overview().clients.items).toMatchObject([{ clientId: 'reader', groups: ['wide'] }]);
  await own.disconnect();
  await eventually(() => views.overview().clients.total).toBe(0);
});

it('returns null for subjects that do not exist', () => {
  const name = { topic: 'missing', partition: -1 };
  expect([views.replicas(name), views.files(name), views.group(''), views.partitions('')]).toEqual([
    null,
    null,
    null,
    null,
  ]);
});

it('hides secrets in metadata records', () => {
  expect(fieldsText({ name: 'ssl.key.password', value: 'secret', salt: Buffer.of(1) }, 100)).toBe(
    '{"name":"ssl.key.password","value":"[hidden]","salt":{"bytes":1}}',
  );
});
