/** Kafka's MirrorMaker 2 and kts take turns with one mm2.properties file, and Kafka's client reads what kts has written. */
import { execFile, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { promisify } from 'node:util';
import { expect, it, onTestFailed, onTestFinished } from 'vitest';
import { fetchMirrorMaker } from '../../../scripts/foreign-programs.ts';
import { listTopics } from '../../../src/client/admin/topics.ts';
import { twoClusters } from '../../addons/mirror/support/two-clusters.ts';
import { KTS_SOURCE } from '../../support/kts-source.ts';
import { KAFKA_JARS } from './support/tools.ts';

const KTS = path.resolve(import.meta.dirname, '../../../bin/kts.js');
const WAIT = { timeout: 180_000, interval: 200 };
const { source: a, target: b } = await twoClusters({ timeoutMs: WAIT.timeout });

const PROPERTIES = `
clusters = A, B
A.bootstrap.servers = ${a.cluster.bootstrapServers}
B.bootstrap.servers = ${b.cluster.bootstrapServers}
A->B.enabled = true
B->A.enabled = true
sync.group.offsets.enabled = true
sync.group.offsets.interval.seconds = 1
offset.storage.partitions = 5
A.plugin.discovery = service_load
B.plugin.discovery = service_load
A.offset.flush.interval.ms = 500
B.offset.flush.interval.ms = 500
${[
  '',
  'checkpoints.topic.',
  'heartbeats.topic.',
  'offset-syncs.topic.',
  'offset.storage.',
  'status.storage.',
  'config.storage.',
]
  .map((prefix) => `${prefix}replication.factor = 1`)
  .join('\n')}
`;

function launch(command: string, args: string[]) {
  const child = spawn(command, args);
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += text));
  const exited = once(child, 'exit');
  onTestFinished(() => void child.kill('SIGKILL'));
  onTestFailed(() => console.log(output.slice(-5000)));
  return { output: () => output, stop: async () => child.kill('SIGTERM') && (await exited)[0] };
}

// Skipped without Java, which scripts/conformance-programs.ts reports.
it.skipIf(KAFKA_JARS === undefined)(
  'takes over from MirrorMaker and hands back, without a gap or a duplicate',
  async () => {
    const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-mm2-'));
    onTestFinished(() => fs.rmSync(folder, { recursive: true, force: true }));
    const file = path.join(folder, 'mm2.properties');
    fs.writeFileSync(file, PROPERTIES);
    execFileSync(process.execPath, [KTS, 'shims', folder], { env: { KTS_SOURCE } });
    const java = [
      '-Xmx400m',
      '-XX:TieredStopAtLevel=1',
      '-XX:+UseSerialGC',
      '-Dorg.slf4j.simpleLogger.defaultLogLevel=warn',
    ];
    java.push('-cp', path.join(fetchMirrorMaker(), '*'));
    const startJava = () => launch('java', [...java, 'org.apache.kafka.connect.mirror.MirrorMaker', file]);
    const startKts = () => launch(path.join(folder, 'connect-mirror-maker.sh'), [file]);

    await a.cluster.createTopics({ orders: {} });
    await b.cluster.createTopics({ replies: {} });
    const values: string[] = [];
    async function produce() {
      const more = Array.from({ length: 500 }, (_, at) => `v${values.length + at}`);
      values.push(...more);
      await a.cluster.produce('orders', more, { transaction: 'commit' });
      await b.cluster.produce('replies', more);
    }
    async function expectCopies() {
      await Promise.all([
        b.cluster.waitForRecords('A.orders', values.length),
        a.cluster.waitForRecords('B.replies', values.length),
      ]);
      expect(await b.values('A.orders')).toEqual(values);
      expect(await a.values('B.replies')).toEqual(values);
    }
    async function expectStored(side: typeof a, topic: string, offset: number) {
      const stored = async () => (await side.cluster.read(topic)).map(({ value }) => String(value));
      await expect.poll(stored, WAIT).toContain(`{"offset":${offset}}`);
    }
    const topicsOf = async (side: typeof a) =>
      (await listTopics(side.connect()))
        .map(({ name }) => name)
        .filter((name) => !/^__|^mm2-|_kts-mirror/.test(name))
        .sort();
    const expectTopics = async () => {
      await expect
        .poll(() => topicsOf(a), WAIT)
        .toEqual(['B.checkpoints.internal', 'B.heartbeats', 'B.replies', 'heartbeats', 'orders']);
      await expect
        .poll(() => topicsOf(b), WAIT)
        .toEqual(['A.checkpoints.internal', 'A.heartbeats', 'A.orders', 'heartbeats', 'replies']);
    };

    await produce();
    await a.commit('old', 150);
    let mirrorMaker = startJava();
    await expectCopies();
    let kts = startKts();
    await expect.poll(kts.output, WAIT).toContain('A->B: MirrorMaker is running in the group A-mm2');
    await Promise.all([expectStored(b, 'mm2-offsets.A.internal', 499), expectStored(a, 'mm2-offsets.B.internal', 499)]);
    await mirrorMaker.stop();
    await produce();
    await expectCopies();
    await expectTopics();

    await a.commit('new', 801);
    await expect.poll(() => b.unread('old', 'A.orders'), WAIT).toEqual(values.slice(150));
    await expect.poll(() => b.unread('new', 'A.orders'), WAIT).toEqual(values.slice(800));
    expect(await kts.stop()).toBe(143);
    const copies = await b.cluster.read('A.orders');
    const utility = path.join(import.meta.dirname, 'mirror-maker/RemoteCluster.java');
    const { stdout } = await promisify(execFile)('java', [...java, utility, b.cluster.bootstrapServers, 'old', 'new']);
    expect(stdout).toBe(
      `upstream [A]\nhops 1\nold A.orders-0 ${copies[150]?.offset}\nnew A.orders-0 ${copies[800]?.offset}\n`,
    );

    await produce();
    mirrorMaker = startJava();
    await expectCopies();
    await Promise.all([
      expectStored(b, 'mm2-offsets.A.internal', 1501),
      expectStored(a, 'mm2-offsets.B.internal', 1499),
    ]);
    await mirrorMaker.stop();
    await produce();
    kts = startKts();
    await expectCopies();
    await a.commit('old', 1202);
    await expect.poll(() => b.unread('old', 'A.orders'), WAIT).toEqual(values.slice(1200));
    await expectTopics();
    await kts.stop();
  },
  600_000,
);
