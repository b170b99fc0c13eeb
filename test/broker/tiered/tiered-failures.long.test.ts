/** Tiered storage on real nodes with lost files, a wrong or failing store, changed configs and less common readers. */

import fs from 'node:fs';
import path from 'node:path';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { diagnoseCluster } from '../../../src/addons/diagnosis/functions.ts';
import { remoteReadError } from '../../../src/addons/diagnosis/record-lookups.ts';
import { ResourceType } from '../../../src/client/admin/configs.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { nodeFiles } from '../../../src/runtime/node/node-files.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import { RESERVED_BYTES } from '../../../src/storage/directories/space-guard.ts';
import { TestCluster } from '../../server/cluster-harness.ts';
import { freePort } from '../../support/free-port.ts';
import { offloaded, offsetAt, QUICK_TASKS, TIERED, TieredHome, WAIT } from './tiered-home.ts';

let tiered: TieredHome;

afterEach(() => tiered?.remove());

async function filled(properties = {}, directories = 1): Promise<void> {
  tiered = await new TieredHome(directories).start(properties);
  await tiered.fill(['a', 'b'], ['c'], ['d']);
}

const filesWith = (replaced: Partial<typeof nodeFiles>) =>
  new Proxy(nodeFiles, { get: (real, name) => Reflect.get(replaced, name) ?? Reflect.get(real, name)?.bind(real) });
const ALL = { values: ['a', 'b', 'c', 'd'], errorCode: 0 };
const objectCount = (count: number) => vi.waitFor(() => expect(tiered.objects()).toHaveLength(count), WAIT);
const setGroup = (name: string, configs: Record<string, string>) =>
  tiered.client.admin.alterConfigs(
    Object.entries(configs).map(([key, value]) => ({
      resource: { type: ResourceType.group, name },
      name: key,
      operation: 0,
      value,
    })),
  );

async function readFindings() {
  const { findings } = await diagnoseCluster(tiered.client.admin, { durationMs: 0 });
  return findings.filter(({ cause }) => cause === 'remote-read-failing');
}

describe('a failing store', () => {
  it('affects only old records, is reported, and is caught up with afterwards', async () => {
    await filled();
    await tiered.stop();
    fs.renameSync(tiered.store, `${tiered.store}.away`);
    const port = await freePort();
    await tiered.start({ 'kts.metrics.port': String(port), 'kts.metrics.host': '127.0.0.1' });
    expect(await tiered.node.produce('t', ['e'])).toBe(0);
    await tiered.logged(/ERROR Cannot upload a segment of t-0: .*Local segments are kept/);
    await tiered.logged(/ERROR Cannot use the remote store/);
    expect(await tiered.read(4)).toEqual({ values: ['e'], errorCode: 0 });
    expect(await tiered.read(0)).toEqual({ values: [], errorCode: ErrorCode.KAFKA_STORAGE_ERROR });
    expect(fs.existsSync(tiered.store)).toBe(false);
    const metrics = await (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
    for (const task of ['check', 'copy', 'read'])
      expect(metrics).toContain(`kts_remote_storage_failing{task="${task}"} 1`);
    expect(metrics).toContain('remotecopylagsegments{topic="t"} 1');
    expect(metrics).toContain('remotelogmetadatacount{topic="t"} 4');
    fs.renameSync(`${tiered.store}.away`, tiered.store);
    await offloaded(tiered.client);
    await vi.waitFor(async () => expect((await tiered.read()).values).toEqual([...ALL.values, 'e']), WAIT);
    await tiered.logged(/INFO Able to upload/);
  });

  it('is caught up with even if the disk has filled up meanwhile', async () => {
    let usableBytes = RESERVED_BYTES + 2000;
    const freeBytesSync = () => ({ totalBytes: 1e9, usableBytes });
    tiered = await new TieredHome().start({}, filesWith({ freeBytesSync }));
    await tiered.fill(['a']);
    fs.renameSync(tiered.store, `${tiered.store}.away`);
    await tiered.node.produce('t', ['b']);
    await tiered.logged(/ERROR Cannot upload/);
    usableBytes = RESERVED_BYTES - 1;
    expect(await tiered.node.produce('t', ['c'.repeat(3000)])).toBe(ErrorCode.KAFKA_STORAGE_ERROR);
    fs.renameSync(`${tiered.store}.away`, tiered.store);
    await offloaded(tiered.client);
    expect((await tiered.read()).values).toEqual(['a', 'b']);
  });

  it('makes a missing object an error, and serves the segments around it', async () => {
    await filled();
    fs.rmSync(tiered.objects('.log')[1] as string);
    expect(await tiered.read()).toEqual({ values: ['a', 'b'], errorCode: ErrorCode.CORRUPT_MESSAGE });
    expect(await tiered.read(3)).toEqual({ values: ['d'], errorCode: 0 });
    await tiered.logged(
      /ERROR Cannot read the remote records of t-0: .*00000000000000000002-.*the next segment starts at 3/,
    );
    expect(tiered.node.lines.filter((line) => line.includes('Able to read'))).toEqual([]);
    await expect.poll(readFindings, WAIT).toMatchObject([{ topic: 't', offset: 2, errorName: 'CORRUPT_MESSAGE' }]);
    await tiered.client.admin.deleteRecords([{ topic: 't', partition: 0, beforeOffset: 3 }]);
    await tiered.read(3);
    await tiered.logged(/INFO Able to read the remote records of t-0 again/);
  });

  it('logs each of two lost objects, and reports one after the other is restored', async () => {
    await filled();
    const [, second = '', third = ''] = tiered.objects('.log');
    for (const file of [second, third]) fs.renameSync(file, `${file}.away`);
    for (const offset of [2, 3]) expect((await tiered.read(offset)).errorCode).toBe(ErrorCode.CORRUPT_MESSAGE);
    for (const file of [second, third]) expect(tiered.node.lines.join()).toContain(path.basename(file));
    fs.renameSync(`${third}.away`, third);
    await expect.poll(() => tiered.read(3), WAIT).toEqual({ values: ['d'], errorCode: 0 });
    await expect.poll(readFindings, WAIT).toMatchObject([{ offset: 2 }]);
    expect(tiered.node.lines.filter((line) => line.includes('Able to read'))).toEqual([]);
  });

  it('reports a lost transaction index of a later segment until a read_committed read succeeds', async () => {
    tiered = await new TieredHome().start();
    await tiered.node.createTopic('t', { ...TIERED, 'segment.ms': '1' });
    const producer = tiered.client.producer({ transactionalId: 'tx' });
    const aborting = producer.transaction(async (transaction) => {
      await transaction.send({ topic: 't', value: 'a', timestamp: Date.now() - 1000 });
      throw new Error('abort');
    });
    await expect(aborting).rejects.toThrow('abort');
    await vi.waitFor(() => expect(tiered.objects('.indexes')).toHaveLength(2), WAIT);
    await offloaded(tiered.client);
    const indexes = tiered.objects('.indexes')[1] as string;
    fs.renameSync(indexes, `${indexes}.away`);
    const errorOf = (readCommitted: boolean) =>
      remoteReadError(tiered.client.admin.cluster, { topic: 't', partition: 0, offset: 0, readCommitted });
    await expect.poll(() => errorOf(true), WAIT).toBe('CORRUPT_MESSAGE');
    await expect.poll(() => errorOf(false), WAIT).toBeNull();
    await tiered.logged(/reading offset 0, for which only read_committed needs this object; .* to 2 skips intact/);
    await expect.poll(readFindings, WAIT).toMatchObject([{ topic: 't', offset: 0, readCommitted: true }]);
    expect(tiered.node.lines.filter((line) => line.includes('Able to read'))).toEqual([]);
    fs.renameSync(`${indexes}.away`, indexes);
    await expect.poll(() => errorOf(true), WAIT).toBeNull();
    await tiered.logged(/INFO Able to read the remote records of t-0 again/);
  });

  it('gets no segments while an empty directory is in its place', async () => {
    await filled();
    await tiered.stop();
    fs.renameSync(tiered.store, `${tiered.store}.unmounted`);
    fs.mkdirSync(tiered.store);
    await tiered.start();
    expect(await tiered.node.produce('t', ['e'])).toBe(0);
    await tiered.logged(/Cannot upload a segment of t-0: it lacks the object .kts-store/);
    expect([fs.readdirSync(tiered.store), await offsetAt(tiered.client, -4)]).toEqual([[], 4]);
    fs.renameSync(`${tiered.store}.unmounted`, tiered.store);
    await offloaded(tiered.client);
    expect((await tiered.read()).values).toEqual([...ALL.values, 'e']);
  });

  it('gets no segments until a log directory names it', async () => {
    let isFailing = true;
    const replaceFile = (file: string, content: Uint8Array | string) =>
      isFailing && file.endsWith('.kts_remote_storage')
        ? Promise.reject(new Error('too many open files'))
        : nodeFiles.replaceFile(file, content);
    tiered = await new TieredHome().start({}, filesWith({ replaceFile }));
    await tiered.node.createTopic('t', TIERED);
    expect(await tiered.node.produce('t', ['a'])).toBe(0);
    await tiered.logged(/Cannot upload a segment of t-0: too many open files/);
    isFailing = false;
    await offloaded(tiered.client);
    expect(fs.existsSync(tiered.logFile('.kts_remote_storage'))).toBe(true);
  });

  it('gets a new copy if the first has vanished before the local segment expires', async () => {
    tiered = await new TieredHome().start();
    await tiered.node.createTopic('t', { ...TIERED, 'local.retention.ms': '3600000', 'segment.ms': '1' });
    await vi.waitFor(async () => {
      await tiered.node.produce('t', ['x']);
      expect(await offsetAt(tiered.client, -5)).toBeGreaterThanOrEqual(0);
    }, WAIT);
    fs.rmSync(tiered.objects('.log')[0] as string);
    await tiered.client.alterTopicConfigs('t', { 'local.retention.ms': '1' });
    await offloaded(tiered.client);
    expect((await tiered.read()).values).toHaveLength(await offsetAt(tiered.client, -1));
  });
});

describe('a start', () => {
  async function expectRejected(properties: Record<string, string>, message: RegExp): Promise<void> {
    const contents = () =>
      fs
        .readdirSync(tiered.logFile(''), { recursive: true, withFileTypes: true })
        .filter((entry) => entry.isFile())
        .map(({ parentPath, name }) => [name, fs.readFileSync(path.join(parentPath, name))]);
    const before = contents();
    // A start does not wait long for a slow store, and a busy machine makes any store slow.
    const after = nodeRuntime.timers.after.bind(nodeRuntime.timers);
    using _ = vi.spyOn(nodeRuntime.timers, 'after').mockImplementation((ms, ...rest) => after(60 * ms, ...rest));
    await expect(tiered.home.start(properties)).rejects.toThrow(message);
    expect(contents()).toEqual(before);
  }

  it('stops without a store, with another store, and on compressed segments', async () => {
    await filled();
    await tiered.stop();
    await expectRejected({}, /t-0 belongs to a topic with tiered storage, which is not enabled on this node/);
    fs.mkdirSync(`${tiered.store}2`);
    await expectRejected(
      { 'kts.remote.storage.url': `${tiered.store}2` },
      /store2 holds none of its segments.* last used \S*store\. /,
    );
    const [manifest = ''] = tiered.objects('.rsm-manifest');
    fs.writeFileSync(manifest, fs.readFileSync(manifest, 'utf8').replace('"compression":false', '"compression":true'));
    await expectRejected({ 'kts.remote.storage.url': tiered.store }, /compression.enabled, which kts cannot read/);
  });

  it('stops if a new store cannot be created', async () => {
    tiered = new TieredHome();
    await expectRejected({ 'kts.remote.storage.url': path.join(tiered.store, 'a/b') }, /Cannot use the remote store/);
  });

  it('accepts a store without its marker if an operator has written the note', async () => {
    await filled();
    await tiered.stop();
    for (const marker of fs.globSync('.kts-store-*', { cwd: tiered.store })) fs.rmSync(path.join(tiered.store, marker));
    fs.writeFileSync(tiered.logFile('.kts_remote_storage'), JSON.stringify({ version: 1, location: tiered.store }));
    await tiered.start();
    await tiered.append(['e']);
    expect(fs.globSync('.kts-store-*', { cwd: tiered.store })).toHaveLength(1);
  });

  it('accepts a store that has been moved', async () => {
    await filled();
    await tiered.stop();
    fs.renameSync(tiered.store, `${tiered.store}2`);
    await tiered.start({ 'kts.remote.storage.url': `${tiered.store}2` });
    expect(await tiered.read()).toEqual(ALL);
  });

  it('recovers lost leader epochs from the remote segments', async () => {
    await filled();
    await tiered.stop();
    await tiered.start();
    await tiered.append(['e']);
    await tiered.stop();
    fs.writeFileSync(tiered.logFile('t-0/leader-epoch-checkpoint'), 'garbage');
    await tiered.start();
    expect(await tiered.read()).toEqual({ values: [...ALL.values, 'e'], errorCode: 0 });
  });

  it('repairs a torn producer snapshot before it deletes the records that the snapshot describes', async () => {
    tiered = await new TieredHome().start();
    await tiered.node.createTopic('t', { ...TIERED, 'local.retention.ms': '3600000', 'segment.ms': '1' });
    const producer = tiered.client.producer();
    for (const aheadMs of [-9000, 600_000])
      await producer.send({ topic: 't', value: 'x', timestamp: Date.now() + aheadMs });
    const snapshot = tiered.logFile('t-0/00000000000000000001.snapshot');
    const intact = fs.readFileSync(snapshot);
    fs.truncateSync(snapshot, 5);
    await tiered.client.alterTopicConfigs('t', { 'local.retention.ms': '1' });
    await vi.waitFor(async () => expect(await offsetAt(tiered.client, -4)).toBe(1), WAIT);
    expect(fs.readFileSync(snapshot)).toEqual(intact);
  });

  it('recovers a lost log start offset from the deleted segments', async () => {
    await filled();
    await tiered.client.admin.deleteRecords([{ topic: 't', partition: 0, beforeOffset: 3 }]);
    await objectCount(3);
    await tiered.stop();
    fs.rmSync(tiered.logFile('log-start-offset-checkpoint'));
    await tiered.start();
    expect(await offsetAt(tiered.client, -2)).toBe(3);
  });

  it('keeps the log start and the objects if the metadata topic is gone', async () => {
    await filled();
    await tiered.client.deleteTopics(['__remote_log_metadata']);
    await tiered.stop();
    await tiered.start();
    await tiered.append(['e']);
    expect(await tiered.read()).toEqual({ values: [], errorCode: ErrorCode.KAFKA_STORAGE_ERROR });
    await tiered.logged(/__remote_log_metadata lists no segment with offset 0 of t-0/);
    expect(await offsetAt(tiered.client, -2)).toBe(0);
    expect(tiered.objects('.log')).toHaveLength(4);
  });

  it('completes the deletion of a topic that was deleted while the store was down', async () => {
    await filled();
    fs.renameSync(tiered.store, `${tiered.store}.away`);
    await tiered.client.deleteTopics(['t']);
    await tiered.logged(/ERROR Cannot delete the remote segments of t-0/);
    await tiered.stop();
    fs.renameSync(`${tiered.store}.away`, tiered.store);
    await tiered.start();
    await objectCount(0);
  });
});

describe('a topic', () => {
  it('loses its remote records when it is disabled, and can be enabled again', async () => {
    await filled();
    const off = { 'remote.storage.enable': 'false', 'remote.log.delete.on.disable': 'true' };
    await tiered.client.alterTopicConfigs('t', off);
    await objectCount(0);
    expect(await offsetAt(tiered.client, -2)).toBe(4);
    await tiered.client.alterTopicConfigs('t', { 'remote.storage.enable': 'true' });
    await tiered.append(['e']);
    expect(await tiered.read(4)).toEqual({ values: ['e'], errorCode: 0 });
  });

  it.each<Record<string, string>>([
    { 'remote.log.copy.disable': 'true', 'local.retention.ms': '-2' },
    { 'remote.copy.lag.ms': '3600000', 'local.retention.ms': '3600000' },
  ])('copies nothing more with %o, and stays readable', async (configs) => {
    await filled();
    await tiered.client.alterTopicConfigs('t', { ...configs, 'segment.ms': '1' });
    await tiered.node.createTopic('u', TIERED);
    for (const value of ['e', 'f']) {
      await tiered.node.produce('t', [value]);
      // Another topic shows that the tasks have run.
      await tiered.node.produce('u', [value]);
      await offloaded(tiered.client, 'u');
    }
    expect(await offsetAt(tiered.client, -5)).toBe(3);
    expect(await tiered.read()).toEqual({ values: [...ALL.values, 'e', 'f'], errorCode: 0 });
  });

  it("keeps its remote records if the broker's default policy becomes compaction", async () => {
    await filled();
    await tiered.stop();
    await tiered.start({ 'log.cleanup.policy': 'compact' });
    await tiered.append(['e']);
    expect(await tiered.read()).toEqual({ values: [...ALL.values, 'e'], errorCode: 0 });
  });

  it('keeps its remote records when it moves to another log directory', async () => {
    await filled({}, 2);
    const directory = tiered.home.directories.find((one) => !fs.existsSync(path.join(one, 't-0'))) as string;
    await tiered.client.admin.alterReplicaLogDirs([{ topic: 't', partition: 0, brokerId: 1, directory }]);
    await tiered.logged(/Moved the log of t-0/);
    await tiered.stop();
    await tiered.start();
    expect(await tiered.read()).toEqual(ALL);
  });
});

describe('a quota', () => {
  const setBroker = (name: string, value: string) =>
    tiered.client.admin.alterConfigs([
      { resource: { type: ResourceType.broker, name: '' }, name, operation: 0, value },
    ]);

  it('holds back remote reads until it is raised', async () => {
    await filled({
      'remote.log.manager.fetch.max.bytes.per.second': '1',
      'remote.log.manager.fetch.quota.window.num': '999',
    });
    const node = tiered.node.sibling();
    expect((await node.read('t', 0, 0)).values).toEqual(['a', 'b']);
    const next = node.read('t', 0, 2);
    const appended = tiered.append(['e']).then(() => 'later');
    expect(await Promise.race([next, appended])).toBe('later');
    await setBroker('remote.log.manager.fetch.max.bytes.per.second', '1000000');
    expect((await next).values).toEqual(['c']);
  });

  it('holds back uploads until it is raised', async () => {
    const quota = {
      'remote.log.manager.copy.max.bytes.per.second': '1',
      'remote.log.manager.copy.quota.window.num': '999',
    };
    tiered = await new TieredHome().start(quota);
    await tiered.fill(['a'.repeat(1000)]);
    await tiered.node.produce('t', ['b']);
    await vi.waitFor(async () => expect(await tiered.node.read('t', 0, 1)).toMatchObject({ values: ['b'] }), WAIT);
    await tiered.logged(/Rolled new log segment of t-0 at offset 2/);
    await tiered.node.createTopic('u', { 'retention.ms': '1' });
    await tiered.node.produce('u', ['x']);
    await tiered.logged(/Incremented log start offset of u-0/);
    expect(await offsetAt(tiered.client, -5)).toBe(0);
    await setBroker('remote.log.manager.copy.max.bytes.per.second', '1000000');
    await offloaded(tiered.client);
  });
});

describe('a share group', () => {
  it('starts by time in remote records, and copies them to its dead-letter topic', async () => {
    await filled({ 'errors.deadletterqueue.auto.create.topics.enable': 'true' });
    await setGroup('g', {
      'share.auto.offset.reset': 'by_duration:PT1H',
      'errors.deadletterqueue.topic.name': 'dlq.t',
      'errors.deadletterqueue.copy.record.enable': 'true',
    });
    const consumer = tiered.client.shareConsumer({ groupId: 'g', acknowledgement: 'explicit' });
    consumer.subscribe(['t']);
    const values = [];
    while (values.length < 4) {
      for (const record of await consumer.poll(1000)) {
        values.push(String(record.value));
        consumer.acknowledge(record, record.offset === 1 ? 'reject' : 'accept');
      }
    }
    await consumer.close();
    expect(values).toEqual(ALL.values);
    await vi.waitFor(async () => expect((await tiered.node.read('dlq.t')).values).toEqual(['b']), WAIT);
  });
});

describe('a new replica', () => {
  it.each([
    ['false', 1],
    ['true', 2],
  ])('with follower.fetch.last.tiered.offset.enable=%s starts at offset %i and can lead', async (skips, start) => {
    tiered = new TieredHome();
    const properties = {
      ...QUICK_TASKS,
      'kts.remote.storage.url': tiered.store,
      'follower.fetch.last.tiered.offset.enable': skips,
    };
    const cluster = await TestCluster.of({ 1: ['broker', 'controller'], 2: ['broker'] }, properties);
    try {
      await cluster.start();
      const client = cluster.client();
      const partition = { topic: 't', partition: 0 };
      await client.createTopics([{ name: 't', assignment: [[1]], configs: TIERED }]);
      const producer = client.producer();
      await producer.send({ ...partition, value: 'a' });
      await offloaded(client);
      await client.alterTopicConfigs('t', { 'local.retention.ms': '3600000', 'segment.ms': '1' });
      for (const [i, value] of ['b', 'c'].entries())
        await producer.send({ ...partition, value, timestamp: Date.now() + i * 99 });
      await vi.waitFor(async () => expect(await offsetAt(client, -5)).toBe(1), WAIT);
      await client.admin.alterPartitionReassignments([{ ...partition, replicas: [2] }]);
      await vi.waitFor(
        async () => expect((await client.describeTopics(['t']))[0]?.partitions[0]?.leader).toBe(2),
        WAIT,
      );
      expect(await offsetAt(client, -4)).toBe(start);
      const consumer = client.consumer({ offsetReset: 'earliest' });
      consumer.assign([partition]);
      const values = [];
      while (values.length < 3) values.push(...(await consumer.poll(1000)).map(({ value }) => String(value)));
      expect(values).toEqual(['a', 'b', 'c']);
    } finally {
      await cluster.remove();
    }
  });
});
