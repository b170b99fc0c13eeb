/** Several workers in one process: sharing, restarts, fencing, and the states in which a worker must not run. */
import fs from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { boundOf, readRange } from '../../../../src/addons/mirror/read-range.ts';
import { removeMembers } from '../../../../src/client/admin/groups.ts';
import { createTopics } from '../../../../src/client/admin/topics.ts';
import { ClusterClient } from '../../../../src/client/cluster/cluster-client.ts';
import { Coordinators } from '../../../../src/client/cluster/coordinator.ts';
import { Consumer } from '../../../../src/client/consumer/consumer.ts';
import { Producer } from '../../../../src/client/producer/producer.ts';
import { type Broker, startBroker } from '../../../../src/entry/broker.ts';
import { httpRequest } from '../../../../src/runtime/net/http-client.ts';
import { nodeRuntime } from '../../../../src/runtime/node/node-runtime.ts';
import {
  linesOf,
  quickWorker,
  restApi,
  startTestWorker,
  temporaryFolder,
  WAIT,
} from '../../../support/connect-worker.ts';
import { freePort } from '../../../support/free-port.ts';

/** Each task appends its starts and stops to a file, and fails while the file `NAME.fail` exists. */
const PLUGIN = `
import fs from 'node:fs';
export default {
  className: 'Journal', type: 'source', config: [{ name: 'file', type: 'string', documentation: '' }],
  supportsExactlyOnce: () => true,
  taskConfigs: (config, count) => Array.from({ length: count }, () => config),
  async start({ file }, { task, signal }) {
    if (fs.existsSync(file + '.fail')) throw new Error('told to fail');
    fs.appendFileSync(file, 'start ' + task + '\\n');
    const aborted = new Promise((resolve) => signal.addEventListener('abort', resolve));
    return { poll: () => aborted.then(() => ({ records: [] })), stop: async () => fs.appendFileSync(file, 'stop ' + task + '\\n') };
  },
};`;

let broker: Broker;
let cluster: ClusterClient;
let groups = 0;
beforeAll(async () => {
  broker = await startBroker({ connect: true });
  cluster = new ClusterClient({ runtime: nodeRuntime, settings: { bootstrapServers: broker.bootstrapServers } });
});
afterAll(() => {
  cluster.close();
  return broker.stop();
});

function newGroup(overrides: Record<string, string> = {}) {
  const [folder, group] = [temporaryFolder(), `group-${++groups}`];
  fs.writeFileSync(path.join(folder, 'journal.mjs'), PLUGIN);
  const file = path.join(folder, 'journal');
  const properties = { ...quickWorker(broker.bootstrapServers, group), 'plugin.path': folder, ...overrides };
  return { group, file, config: { 'connector.class': 'Journal', file }, start: () => startTestWorker(properties) };
}

async function append(topic: string, key: string, value: object | null): Promise<void> {
  const producer = new Producer(cluster);
  await producer.send({ topic, key, value: value && JSON.stringify(value) });
  await producer.close();
}

function expectNoOverlap(file: string, tasks: number): void {
  for (let task = 0; task < tasks; task++) {
    const events = linesOf(file).filter((line) => line.endsWith(` ${task}`));
    expect(events).toEqual(events.map((_, at) => `${at % 2 === 0 ? 'start' : 'stop'} ${task}`));
  }
}

describe('a group of workers', () => {
  it('shares the tasks, serves requests on every worker, and never runs a task twice', async () => {
    const { file, config, start } = newGroup();
    const a = await start();
    await a.put('c', { ...config, 'tasks.max': 4 });
    await a.untilStates('c', ...Array(5).fill('RUNNING'));
    const b = await start();
    const owners = async () => (await b.jobs('c')).slice(1).map(({ state, worker_id }) => `${state} ${worker_id}`);
    await expect.poll(owners, WAIT).toEqual([a.id, a.id, b.id, b.id].map((id) => `RUNNING ${id}`));
    expect(linesOf(file).filter((line) => /[01]$/.test(line))).toHaveLength(2);

    expect((await a.call('POST', '/connectors/c/tasks/3/restart')).status).toBe(204);
    await expect.poll(() => linesOf(file).filter((line) => line === 'start 3'), WAIT).toHaveLength(3);
    await b.call('PUT', '/connectors/c/pause');
    await a.untilStates('c', ...Array(5).fill('PAUSED'));
    await b.call('PUT', '/connectors/c/resume');
    await b.call('PATCH', '/connectors/c/config', { 'tasks.max': 3 });
    await a.untilStates('c', ...Array(4).fill('RUNNING'));

    await a.close();
    await expect.poll(owners, WAIT).toEqual(Array(3).fill(`RUNNING ${b.id}`));
    await b.call('PUT', '/connectors/c/stop');
    expect((await b.call('DELETE', '/connectors/c/offsets')).status).toBe(200);
    expect(linesOf(file).length % 2).toBe(0);
    expectNoOverlap(file, 4);
  });

  it('restarts only what has failed, and leaves other connectors alone', async () => {
    const { file, config, start } = newGroup();
    const api = await start();
    fs.writeFileSync(`${file}-bad.fail`, '');
    await api.put('good', config);
    await api.put('bad', { ...config, file: `${file}-bad` });
    await api.untilStates('bad', 'RUNNING', 'FAILED');
    await api.untilStates('good', 'RUNNING', 'RUNNING');
    expect(await api.get('/connectors/bad/tasks/0/status')).toMatchObject({ id: 0, trace: 'told to fail' });
    fs.rmSync(`${file}-bad.fail`);
    const restart = (name: string) => api.call('POST', `/connectors/${name}/restart?includeTasks=true&onlyFailed=true`);
    expect((await restart('good')).body).toMatchObject({ tasks: [{ state: 'RUNNING' }] });
    expect(await restart('bad')).toMatchObject({ status: 202, body: { tasks: [{ state: 'RESTARTING' }] } });
    await api.untilStates('bad', 'RUNNING', 'RUNNING');
    expect(linesOf(file)).toEqual(['start 0']);
  });

  it('fences the producers of removed tasks before the remaining task starts', async () => {
    const { group, config, start } = newGroup({ 'exactly.once.source.support': 'enabled' });
    const api = await start();
    await api.put('c', { ...config, 'tasks.max': 2 });
    await api.untilStates('c', 'RUNNING', 'RUNNING', 'RUNNING');
    const zombie = new Producer(cluster, { transactionalId: `${group}-c-1` });
    onTestFinished(() => zombie.close({ timeoutMs: 0 }));
    await zombie.initTransactions();
    await api.call('PUT', '/connectors/c/stop');
    await api.untilStates('c', 'STOPPED');
    await expect(zombie.transaction((sender) => sender.send({ topic: 'zombie', value: 'x' }))).rejects.toThrow(
      'Another producer has taken over',
    );
    await api.call('PUT', '/connectors/c/resume');
    await api.untilStates('c', 'RUNNING', 'RUNNING', 'RUNNING');
  });

  it('does not start an exactly-once task on a worker that has not noticed its eviction', async () => {
    const { group, file, config, start } = newGroup({
      'exactly.once.source.support': 'enabled',
      'heartbeat.interval.ms': '500000',
      'session.timeout.ms': '600000',
    });
    const evicted = await start();
    await evicted.call('POST', '/connectors', { name: 'c', config, initial_state: 'PAUSED' });
    await evicted.untilStates('c', 'PAUSED', 'PAUSED');
    await removeMembers(cluster, new Coordinators(cluster), group);
    const successor = await start();
    await successor.call('PUT', '/connectors/c/resume');
    await expect
      .poll(() => successor.jobs('c'), WAIT)
      .toMatchObject(Array(2).fill({ state: 'RUNNING', worker_id: successor.id }));
    await evicted.close();
    expect(linesOf(file)).toEqual(['start 0']);
  });

  it('keeps the tasks running if a config is unchanged, and commits them after every config record', async () => {
    const { group, file, config, start } = newGroup();
    const api = await start();
    await api.put('c', config);
    await api.untilStates('c', 'RUNNING', 'RUNNING');
    await api.put('c', config);
    await api.call('PUT', '/connectors/c/pause');
    await api.untilStates('c', 'PAUSED', 'PAUSED');
    expect(linesOf(file)).toEqual(['start 0']);

    // Java's worker stores an unchanged config again.
    await append(`${group}-configs`, 'connector-c', { properties: { ...config, name: 'c' } });
    const compactedKeys = async () => {
      const place = { topic: `${group}-configs`, partition: 0 };
      const records = await Array.fromAsync(readRange(cluster, place, 0, await boundOf(cluster, place, 'stable')));
      const keys = records.flat().map(({ key }) => String(key));
      return keys.filter((key, at) => keys.lastIndexOf(key) === at).slice(-3);
    };
    await expect.poll(compactedKeys, WAIT).toEqual(['connector-c', 'task-c-0', 'commit-c']);
  });

  it('shows a failure on a worker of the same name, and after a delayed status of a previous owner', async () => {
    const { group, file, config, start } = newGroup({ 'rest.advertised.port': '8083' });
    const a = await start();
    fs.writeFileSync(`${file}.fail`, '');
    await a.put('c', config);
    await a.untilStates('c', 'RUNNING', 'FAILED');
    const b = await start();
    await b.untilStates('c', 'RUNNING', 'FAILED');
    await append(`${group}-status`, 'status-task-c-0', { state: 'RUNNING', worker_id: 'previous:1', generation: 0 });
    await b.untilStates('c', 'RUNNING', 'FAILED');
  });

  it('writes the status of a running task again if it has been removed', async () => {
    const { group, config, start } = newGroup({ 'status.storage.partitions': '1' });
    const api = await start();
    await api.put('c', config);
    await api.untilStates('c', 'RUNNING', 'RUNNING');
    await append(`${group}-status`, 'status-task-c-0', null);
    const storedStatus = async () => {
      const place = { topic: `${group}-status`, partition: 0 };
      const records = await Array.fromAsync(readRange(cluster, place, 0, await boundOf(cluster, place, 'stable')));
      return String(records.flat().findLast(({ key }) => String(key) === 'status-task-c-0')?.value);
    };
    await expect.poll(storedStatus, WAIT).toContain('"RUNNING"');
  });

  it('reports a stored connector whose class it lacks, and skips invalid records', async () => {
    const { group, start } = newGroup();
    const api = await start();
    const producer = new Producer(cluster);
    const properties = { name: 's3', 'connector.class': 'com.example.S3Sink' };
    await producer.sendAll(`${group}-configs`, [
      { key: 'connector-broken', value: '{"password": hunter2' },
      { key: 'connector-s3', value: JSON.stringify({ properties }) },
    ]);
    await producer.close();
    await api.untilStates('s3', 'FAILED');
    expect(await api.get('/connectors?expand=status')).toMatchObject({
      s3: { status: { type: 'unknown', connector: { trace: expect.stringContaining("Java's Kafka Connect") } } },
    });
    expect(api.log.join('')).toContain('it is not JSON');
    expect(api.log.join('')).not.toContain('hunter2');
  });

  it('stops its tasks while the broker is away, and resumes afterwards', async () => {
    const options = {
      port: await freePort(),
      dataDirectory: temporaryFolder(),
      properties: { 'group.min.session.timeout.ms': 1 },
    };
    let own = await startBroker(options);
    onTestFinished(() => own.stop());
    const { file, config, start } = newGroup({
      'bootstrap.servers': own.bootstrapServers,
      'session.timeout.ms': '2000',
    });
    const api = await start();
    await api.put('c', config);
    await api.untilStates('c', 'RUNNING', 'RUNNING');
    await own.stop();
    await api.untilStates('c', 'UNASSIGNED', 'UNASSIGNED');
    await expect.poll(() => linesOf(file).at(-1), WAIT).toBe('stop 0');
    expect(await api.call('GET', '/health')).toMatchObject({ status: 500, body: { status: 'unhealthy' } });
    own = await startBroker(options);
    await expect.poll(() => linesOf(file).at(-1), WAIT).toBe('start 0');
    await api.untilStates('c', 'RUNNING', 'RUNNING');
    expectNoOverlap(file, 1);
  });
});

describe('the start', () => {
  it('runs beside an embedded broker', async () => {
    expect(await restApi(broker.connectUrl as string).get('/')).toMatchObject({ kafka_cluster_id: broker.clusterId });
  });

  it('fails if the group has other members', async () => {
    const { group, start } = newGroup();
    await createTopics(cluster, [{ name: group }]);
    const consumer = new Consumer(cluster, { groupId: group });
    onTestFinished(() => consumer.abort());
    consumer.subscribe([group]);
    while (consumer.assignment.length === 0) await consumer.poll(20);
    await expect(start()).rejects.toThrow(`the group ${group} has members that are not kts workers`);
  });

  it.each([
    [{ partitions: 2, configs: { 'cleanup.policy': 'compact' } }, 'has 2 partitions, but needs exactly one'],
    [{ configs: { 'cleanup.policy': 'compact,delete' } }, 'has cleanup.policy=compact,delete'],
  ])('fails with the config topic %o', async (topic, message) => {
    const { group, start } = newGroup();
    await createTopics(cluster, [{ name: `${group}-configs`, ...topic }]);
    await expect(start()).rejects.toThrow(message);
  });

  it.each([
    [{ 'status.storage.replication.factor': '3' }, /cannot create the topic \S+-status/],
    [
      { 'value.converter': 'com.example.Converter' },
      "invalid value.converter: kts has no converter 'com.example.Converter'",
    ],
  ])('fails with %o', async (overrides, message) => {
    await expect(newGroup(overrides).start()).rejects.toThrow(message);
  });

  it('serves TLS, and requires a client certificate', async () => {
    const file = (name: string) => path.resolve(import.meta.dirname, '../../../support/certificates', name);
    const pem = (name: string) => fs.readFileSync(file(name), 'utf8');
    const { url } = await newGroup({
      listeners: 'HTTPS://localhost:0',
      'listeners.https.ssl.keystore.type': 'PEM',
      'listeners.https.ssl.keystore.key': pem('node.key'),
      'listeners.https.ssl.keystore.certificate.chain': pem('node.pem'),
      'listeners.https.ssl.truststore.type': 'PEM',
      'listeners.https.ssl.truststore.location': file('authority.pem'),
      'listeners.https.ssl.client.auth': 'required',
    }).start();
    const get = (own: object) =>
      httpRequest(
        { url, timeoutMs: WAIT.timeout, tls: { ca: [pem('authority.pem')], ...own } },
        { method: 'GET', headers: {}, body: '' },
      );
    expect((await get({ cert: [pem('client.pem')], key: [pem('client.key')] })).status).toBe(200);
    await expect(get({})).rejects.toThrow();
  });
});
