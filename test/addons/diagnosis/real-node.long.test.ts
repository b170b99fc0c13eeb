/** The whole diagnosis against a real node: what it sends, and what it finds in logs and services. */
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest';
import { logLookups } from '../../../src/addons/diagnosis/logs/lookups.ts';
import { serviceLookups } from '../../../src/addons/diagnosis/services/lookups.ts';
import { listTopics } from '../../../src/client/admin/topics.ts';
import { type Broker, startBroker } from '../../../src/entry/broker.ts';
import {
  backUp,
  type Client,
  connect,
  createConnectorAdmin,
  type DiagnoseOptions,
  diagnoseCluster,
  startMirror,
} from '../../../src/entry/client.ts';
import { apiOf } from '../../../src/protocol/apis.ts';
import { runTool } from '../../support/run-tool.ts';

const DAY_MS = 86_400_000;
const WAIT = { timeout: 60_000, interval: 200 };
const TABLE = { 'cleanup.policy': 'compact', 'segment.bytes': String(2 ** 20) };
const directory = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-diagnosis-'));
// A Connect worker without passwords uses only the temporary files that every user may read.
fs.chmodSync(directory, 0o755);
let broker: Broker;
let client: Client;

const connectTo = ({ bootstrapServers }: Broker) => connect({ bootstrapServers, logger: null });

beforeAll(async () => {
  const properties = {
    'log.cleaner.backoff.ms': 100,
    'log.initial.task.delay.ms': 600_000,
    'transaction.state.log.num.partitions': 1,
  };
  broker = await startBroker({ connect: true, properties });
  client = connectTo(broker);
});

afterEach(() => vi.restoreAllMocks());

afterAll(async () => {
  await client?.close({ timeoutMs: 0 }).catch(() => undefined);
  await broker?.stop();
  fs.rmSync(directory, { recursive: true });
});

async function findingsOf(subject: string, options: DiagnoseOptions = {}) {
  const { findings } = await diagnoseCluster(client.admin, { durationMs: 1, ...options });
  return findings.filter(({ id }) => id.endsWith(subject));
}

async function fill(name: string, configs: Record<string, string>, timestamps: readonly number[], bytes = 1) {
  await client.createTopics([{ name, partitions: 1, configs }]);
  await using producer = client.producer();
  for (const timestamp of timestamps)
    await producer.send({ topic: name, key: 'k', value: Buffer.alloc(bytes), timestamp });
}

/** The names of the requests of a new client's diagnosis. */
async function requestsOf(target: Broker, durationMs: number): Promise<string[]> {
  await using own = connectTo(target);
  const call = vi.spyOn(own.admin.cluster, 'call');
  await diagnoseCluster(own.admin, { durationMs });
  return call.mock.calls.map(([{ request }]) => apiOf(request.apiKey)?.name ?? '');
}

it('says what it has checked, and what one sample cannot show', async () => {
  const doctor = (...args: string[]) =>
    runTool(['cluster', 'doctor', '--bootstrap-server', broker.bootstrapServers, '--duration', '0', ...args]);
  const { stdout, exitCode } = await doctor();
  expect(stdout).toMatch(
    /^no problems found in one sample\nchecked: .*connectors.*\nnot checked: .*--duration.*--backup DIR/s,
  );
  expect(exitCode).toBe(0);
  const { coverage, checked } = JSON.parse((await doctor('--json')).stdout);
  expect([coverage, checked.includes('deletion'), checked.includes('compaction')]).toEqual(['limited', true, false]);
});

it('finds the timestamps and configs that defeat retention', async () => {
  const nowMs = Date.now();
  await fill('micros.log', { 'message.timestamp.after.max.ms': '9223372036854775807' }, [1000 * nowMs, nowMs]);
  await fill('seconds.log', {}, [Math.floor(nowMs / 1000)]);
  await fill('trickle.log', { 'retention.ms': '3600000' }, [nowMs - 3 * DAY_MS, nowMs]);
  await fill('ordinary.log', {}, [nowMs - 3 * DAY_MS, nowMs]);
  expect((await findingsOf('.log')).map(({ id }) => id)).toEqual([
    'past-timestamps:seconds.log',
    'future-timestamps:micros.log',
    'segment-not-rolling:trickle.log',
  ]);
});

it('finds an uncleanable partition, which a sample of its records shows too', async () => {
  await fill('corrupt', { ...TABLE, 'cleanup.policy': 'delete' }, Array(6).fill(Date.now()), 600_000);
  const segment = fs.globSync(`${broker.dataDirectory}/**/corrupt-0/*01.log`)[0] as string;
  fs.writeFileSync(segment, fs.readFileSync(segment).fill(1, 1_000, 1_010), { flag: 'r+' });
  await runTool(
    `configs --alter --topic corrupt --add-config cleanup.policy=compact --bootstrap-server ${broker.bootstrapServers}`.split(
      ' ',
    ),
  );
  await expect.poll(() => findingsOf('corrupt'), WAIT).toMatchObject([{ cause: 'partition-uncleanable' }]);
  const probe = { topic: 'corrupt', partition: 0, start: 0, end: 6, depthBytes: 2_900_000 };
  expect(await logLookups(client.admin.cluster).duplicate([probe])).toMatchObject([{ offset: 2 }]);
});

it('blames a transaction for a log that is not compacted, until it ends', async () => {
  await fill('held', TABLE, []);
  const writer = client.producer({ transactionalId: 'w', transactionTimeoutMs: 900_000 });
  await writer.initTransactions();
  writer.beginTransaction();
  await writer.sendAll(
    'held',
    Array(40).fill({ key: 'k', value: Buffer.alloc(100_000), timestamp: Date.now() - 60_000 }),
  );
  expect(await findingsOf('held')).toMatchObject([{ cause: 'compaction-blocked', offset: 0 }]);
  await writer.commitTransaction();
  await expect.poll(() => findingsOf('held'), WAIT).toEqual([]);
});

it("finds a failed connector with and without a worker's URL, until it is deleted", async () => {
  await fill('invoices', {}, [Date.now()]);
  const connectors = await createConnectorAdmin({ url: broker.connectUrl as string });
  const config = { 'connector.class': 'FileStreamSink', topics: 'invoices', file: path.join(directory, 'out') };
  await (await connectors.plan({ name: 'sink', config })).apply();
  const failed = { cause: 'connector-failed', tasks: [0] };
  await expect.poll(() => findingsOf('sink'), WAIT).toMatchObject([failed]);
  await expect
    .poll(() => findingsOf('sink', { connectors }), WAIT)
    .toMatchObject([{ ...failed, link: { to: 'connector' } }]);
  await connectors.delete('sink');
  await expect.poll(() => findingsOf('sink'), WAIT).toEqual([]);
});

it("does not keep reading an application's topic in search of connectors", async () => {
  await fill('order-status', TABLE, [Date.now()]);
  const { statusTopic } = serviceLookups(client.admin.cluster, {});
  await statusTopic([{ name: 'order-status' }]);
  const call = vi.spyOn(client.admin.cluster, 'call');
  expect(await statusTopic([{ name: 'order-status' }])).toEqual([[]]);
  expect(call.mock.calls.map(([{ request }]) => apiOf(request.apiKey)?.name)).not.toContain('Fetch');
});

it('does not fail on a topic that was deleted after the sample', async () => {
  expect(await logLookups(client.admin.cluster).topicLimits(['deleted'])).toMatchObject([{ retentionMs: -1 }]);
});

it('finds backups that are missing, overdue or corrupt', async () => {
  const location = path.join(directory, 'backups');
  const check = () => findingsOf('backups', { backups: [location] });
  const add = () => backUp(client.admin, { directory: location, topics: ['saved'], groups: [] });
  expect(await check()).toMatchObject([{ fault: 'unreadable' }]);
  expect(fs.existsSync(location)).toBe(false);
  await fill('saved', {}, [Date.now()]);
  const clock = vi.spyOn(client.admin.cluster.runtime.clock, 'nowMs').mockImplementation(() => Date.now() - 3 * DAY_MS);
  await add();
  clock.mockRestore();
  expect(await check()).toMatchObject([{ cause: 'backup-overdue' }]);
  await add();
  expect(await check()).toEqual([]);
  fs.truncateSync(fs.globSync(`${location}/**/*records*`).sort()[0] as string, 1);
  expect(await check()).toMatchObject([{ fault: 'corrupt' }]);
});

it('finds a mirror that was stopped', async () => {
  await using other = await startBroker();
  await using source = connectTo(other);
  await (await startMirror(source.admin, client.admin, { name: 'dr', log: () => undefined })).stop();
  await expect.poll(() => findingsOf(':dr'), WAIT).toMatchObject([{ cause: 'mirror-stalled', isStopped: true }]);
});

it('sends only requests that read', async () => {
  const names = await requestsOf(broker, 1);
  expect(names).toContain('Fetch');
  expect(names.filter((name) => !/Describe|^List|Fetch$|^(Metadata|ApiVersions|FindCoordinator)$/.test(name))).toEqual(
    [],
  );
});

it('creates no internal topic, and sends no request per topic or partition', async () => {
  await using fresh = await startBroker();
  await using own = connectTo(fresh);
  const producer = own.producer();
  const grow = async (from: number, to: number) => {
    const names = Array.from({ length: to - from }, (_, at) => `t${from + at}`);
    await own.createTopics(names.map((name) => ({ name, partitions: 2 })));
    await Promise.all(
      names.flatMap((topic) => [0, 1].map((partition) => producer.send({ topic, partition, value: 'v' }))),
    );
    return (await requestsOf(fresh, 0)).length;
  };
  const few = await grow(0, 1);
  expect(await grow(1, 60)).toBeLessThan(few + 30);
  await requestsOf(fresh, 1);
  expect((await listTopics(own.admin.cluster)).filter(({ name }) => !name.startsWith('t'))).toEqual([]);
});
