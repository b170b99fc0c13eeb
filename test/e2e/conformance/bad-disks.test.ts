/**
 * One bad disk affects only its own partitions. The simulator replaces threads and system calls, so these checks run real
 * processes, whose disks hang through a preloaded library or are small enough to fill.
 */
import fs from 'node:fs';
import path from 'node:path';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { AckedProducers } from '../cluster/support/acked-producer.ts';
import { type ClusterPlan, TestCluster } from '../cluster/support/nodes.ts';
import { verifyAcknowledged } from '../cluster/support/read-back.ts';
import { SmallDisk } from '../cluster/support/small-disk.ts';
import { Stalls } from '../cluster/support/stalls.ts';

const POLL = { timeout: 120_000, interval: 100 };
const THREE = [1, 2, 3].map((id) => ({ id, engine: 'kts' as const }));
/** The lag limit is so long that only a replica's own decision removes it from the ISR. */
const PROPERTIES = {
  'min.insync.replicas': '2',
  'replica.lag.time.max.ms': '600000',
  'kts.log.dir.stall.timeout.ms': '3000',
  'broker.session.timeout.ms': '60000',
};
/** Node 1 leads the first partition and follows the second. */
const TOPIC = {
  name: 't',
  partitions: 2,
  assignments: [
    [1, 2, 3],
    [2, 1, 3],
  ],
};

async function make(plan: ClusterPlan): Promise<TestCluster> {
  const cluster = await TestCluster.make(plan);
  onTestFinished(() => cluster.close());
  return cluster;
}

async function produce({ probe }: TestCluster, topic: { readonly name: string; readonly partitions: number }) {
  const producers = new AckedProducers({ probe, topics: [topic] });
  onTestFinished(() => void producers.stop(1).catch(() => {}));
  await producers.progress(5);
  return producers;
}

const untilLeft = ({ probe }: TestCluster, id: number) =>
  probe.until(`broker ${id} has left`, (all) => all.every(({ isr, leader }) => leader >= 0 && !isr.includes(id)), [
    't',
  ]);

const stalls = Stalls.build();
if (typeof stalls === 'string') console.log(`left out: disks that hang (${stalls})`);

describe.skipIf(typeof stalls === 'string')('a disk that hangs', () => {
  const disks = stalls as Stalls;
  afterAll(() => disks.remove());

  it('loses its partitions, gets them back when it recovers, and does not prevent a stop', async () => {
    onTestFinished(() => disks.endAll());
    const cluster = await make({ nodes: THREE, properties: PROPERTIES, env: disks.env });
    const [sick, { probe }] = [cluster.node(1), cluster];
    await cluster.startAll();
    // The hardest case is the active controller, which has to resign without writing to its disk.
    while ((await cluster.controller()) !== sick) {
      await (await cluster.controller()).stop();
      await cluster.startAll();
    }
    await probe.createTopics([TOPIC]);
    const producers = await produce(cluster, TOPIC);
    // Only changes are logged, and a busy machine can make a disk slow before the fault does.
    const untilDisksAre = async (state: 'slow' | 'no longer slow') => {
      for (const log of ['data', '__cluster_metadata-0']) {
        const latest = () =>
          sick
            .log()
            .match(new RegExp(`(?<=${log} is )(?:no longer )?slow`, 'g'))
            ?.at(-1);
        await expect.poll(latest, POLL).toBe(state);
      }
    };
    const hang = async () => {
      disks.begin('slow-writes', sick.data);
      await untilDisksAre('slow');
      disks.begin('hung-writes', sick.data);
      await untilLeft(cluster, 1);
      await producers.progress(20);
    };
    await hang();
    expect(sick.log()).toMatch(/has not responded for \d+ ms .* t-0 is giving up leadership/);
    disks.endAll();
    await probe.untilHealthy(3);
    await untilDisksAre('no longer slow');
    await hang();
    expect(await sick.stop(120_000)).toBe(true);
    expect(sick.log()).toContain('does not respond. Its logs are not closed');
    expect(fs.existsSync(path.join(sick.data, '.kafka_cleanshutdown'))).toBe(false);
    disks.endAll();
    await cluster.startAll();
    await probe.untilHealthy(3);
    await producers.stop();
    expect(await verifyAcknowledged(probe, producers)).toBe(producers.acknowledged);
  });

  it('does not delay the syncs of other disks, or their clean shutdown', async () => {
    onTestFinished(() => disks.endAll());
    const cluster = await make({ nodes: THREE.slice(0, 1), properties: PROPERTIES, env: disks.env });
    const node = cluster.node(1);
    const [first, second, healthy] = ['sick-1', 'sick-2', 'healthy'].map((name) => path.join(cluster.directory, name));
    const layout = (...directories: unknown[]) => ({
      'log.dirs': directories.join(','),
      'metadata.log.dir': node.data,
    });
    const [doomed, safe] = [
      { name: 'doomed', partitions: 12 },
      { name: 'safe', partitions: 1 },
    ];
    const configs = { 'flush.messages': '1' };
    cluster.writeProperties(node, layout(first, second));
    await cluster.startAll();
    await cluster.probe.createTopics([{ ...doomed, configs }]);
    await node.stop();
    cluster.writeProperties(node, layout(first, second, healthy));
    await cluster.startAll();
    await cluster.probe.createTopics([{ ...safe, configs }]);
    await produce(cluster, doomed);
    const producers = await produce(cluster, safe);
    disks.begin('hung-syncs', path.join(cluster.directory, 'sick-'));
    await producers.progress(300);
    await cluster.probe.createTopics([{ name: 'later' }]);
    await producers.stop();
    expect(await node.stop(120_000)).toBe(true);
    const isClean = (directory = '') => fs.existsSync(path.join(directory, '.kafka_cleanshutdown'));
    expect([first, second, healthy].map(isClean)).toEqual([false, false, true]);
  });
});

const disk = SmallDisk.mount(64);
if (typeof disk === 'string') console.log(`left out: a full disk in a cluster (${disk})`);

describe.skipIf(typeof disk === 'string')('a full disk', () => {
  const small = disk as SmallDisk;
  afterAll(() => small.unmount());

  it('takes its replicas out of the ISR, also across a restart, until space is freed', async () => {
    const nodes = THREE.map((one) => (one.id === 1 ? { ...one, dataDirectory: path.join(small.path, 'data') } : one));
    const cluster = await make({ nodes, properties: PROPERTIES });
    const [full, { probe }] = [cluster.node(1), cluster];
    await cluster.startAll();
    await probe.createTopics([TOPIC]);
    const producers = await produce(cluster, TOPIC);
    small.fill();
    await untilLeft(cluster, 1);
    await producers.progress(20);
    await full.kill();
    small.fill();
    full.start();
    await full.untilReady();
    await producers.progress(20);
    small.free();
    await probe.untilHealthy(3);
    await producers.stop();
    expect(await verifyAcknowledged(probe, producers)).toBe(producers.acknowledged);
  });

  it('is named as the reason why the only voter cannot start', async () => {
    const cluster = await make({ nodes: [{ id: 1, engine: 'kts', dataDirectory: path.join(small.path, 'alone') }] });
    const node = cluster.node(1);
    await cluster.startAll();
    await node.kill();
    small.fill();
    node.start();
    await expect.poll(() => node.isRunning, POLL).toBe(false);
    expect(node.tail(2)).toContain(`the disk of ${node.data} is full`);
    small.free();
    await cluster.startAll();
  });
});
