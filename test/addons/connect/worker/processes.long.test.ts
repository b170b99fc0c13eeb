/** The commands and scripts that start a worker, as processes. */
import fs from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Broker, startBroker } from '../../../../src/entry/broker.ts';
import {
  KTS,
  linesOf,
  quickWorker,
  SLOW_MACHINE,
  spawnWorker,
  startTestWorker,
  temporaryFolder,
  WAIT,
  writeProperties,
} from '../../../support/connect-worker.ts';
import { freePort } from '../../../support/free-port.ts';
import { runTool } from '../../../support/run-tool.ts';

const STRINGS = 'org.apache.kafka.connect.storage.StringConverter';
const STRAY_PLUGIN = `export default {
  className: 'Stray', type: 'sink', config: [],
  async start({ password }) {
    setTimeout(() => { throw new Error('thrown ' + password); });
    Promise.reject(new Error('rejected ' + password));
    return { put: async () => {}, stop: async () => {} };
  },
};`;

let broker: Broker;
beforeAll(async () => {
  broker = await startBroker({ properties: { 'group.min.session.timeout.ms': 1 } });
});
afterAll(() => broker.stop());

it("takes over the tasks of a killed worker, which has read the image's variables", async () => {
  const [input, output] = ['in', 'out'].map((name) => path.join(temporaryFolder(), name)) as [string, string];
  const properties = quickWorker(broker.bootstrapServers, 'killed');
  const variables = Object.entries({ ...properties, 'session.timeout.ms': '2000' }).map(([key, value]) => {
    return [`CONNECT_${key.replaceAll('.', '_').toUpperCase()}`, value];
  });
  const first = await spawnWorker(process.execPath, [KTS, 'server-start'], {
    KTS_CONTAINER: '1',
    ...Object.fromEntries(variables),
  });
  fs.writeFileSync(input, 'before\n');
  await first.put('in', { 'connector.class': 'FileStreamSource', file: input, topic: 'killed' });
  await first.put('out', {
    'connector.class': 'FileStreamSink',
    file: output,
    topics: 'killed',
    'consumer.override.session.timeout.ms': 2000,
    'consumer.override.heartbeat.interval.ms': 100,
  });
  await expect.poll(() => linesOf(output), WAIT).toContain('before');
  await first.stop('SIGKILL');
  fs.appendFileSync(input, 'after\n');
  const second = await startTestWorker(properties);
  await expect.poll(() => linesOf(output), WAIT).toContain('after');
  await expect
    .poll(() => second.jobs('in'), WAIT)
    .toMatchObject(Array(2).fill({ state: 'RUNNING', worker_id: second.id }));
});

it('runs connectors from files in standalone mode, and resumes from its offset file', async () => {
  const folder = temporaryFolder();
  const file = (name: string) => path.join(folder, name);
  const worker = writeProperties(file('worker.properties'), {
    'bootstrap.servers': broker.bootstrapServers,
    listeners: 'http://127.0.0.1:0',
    'key.converter': STRINGS,
    'value.converter': STRINGS,
    'offset.storage.file.filename': file('offsets'),
    ...SLOW_MACHINE,
  });
  const source = { name: 'in', 'connector.class': 'FileStreamSource', file: file('in'), topic: 'standalone' };
  const sink = {
    name: 'out',
    config: { 'connector.class': 'FileStreamSink', file: file('out'), topics: 'standalone' },
  };
  fs.writeFileSync(file('sink.json'), JSON.stringify(sink));
  const args = [
    KTS,
    'connect-standalone',
    worker,
    writeProperties(file('source.properties'), source),
    file('sink.json'),
  ];
  for (const lines of [['a'], ['a', 'b']]) {
    fs.appendFileSync(file('in'), `${lines.at(-1)}\n`);
    const running = await spawnWorker(process.execPath, args, { KTS_STRICT: '1' });
    await expect.poll(() => linesOf(file('out')), WAIT).toEqual(lines);
    await expect.poll(running.output, WAIT).toContain('Kafka Connect started');
    await running.stop();
  }
  writeProperties(file('source.properties'), { ...source, 'connector.class': 'com.example.Source' });
  expect(await runTool(args.slice(1), { mode: 'strict' })).toMatchObject({
    exitCode: 1,
    stderr: expect.stringMatching(/^connect-standalone: cannot create the connector in: .*com\.example\.Source.*\n$/),
  });
});

it('runs beside a node, and survives a plugin that throws from a timer', async () => {
  const folder = temporaryFolder();
  fs.writeFileSync(path.join(folder, 'stray.mjs'), STRAY_PLUGIN);
  const args = [KTS, 'server-start', '--connect', '--port', String(await freePort()), '--data-dir', temporaryFolder()];
  const node = await spawnWorker(process.execPath, args, { CONNECT_REST_PORT: '0', CONNECT_PLUGIN_PATH: folder });
  await node.put('stray', { 'connector.class': 'Stray', topics: 'stray', password: 'hunter2' });
  await expect.poll(node.output, WAIT).toMatch(/uncaught error in Stray.*: thrown \[hidden\]/);
  expect(node.output()).toMatch(/uncaught error in Stray.*: rejected \[hidden\]/);
  await node.untilStates('stray', 'RUNNING', 'RUNNING');
  expect(node.output()).not.toContain('hunter2');
  expect(await node.stop()).toBe(0);
});

it.each([
  [['connect', '--users', ''], '--users must not be empty'],
  [['connect', '--override', 'offset.storage.file.filename=x'], 'use kts connect-standalone'],
  [['connect-distributed'], 'missing properties file'],
  [['server-start', '--supervised', '--connect'], '--supervised cannot run Kafka Connect'],
])('rejects %j', async (args, message) => {
  expect(await runTool(args)).toMatchObject({ exitCode: 2, stderr: expect.stringContaining(message) });
});
