/** Java's Connect worker and kts take turns with one group, and respond alike to the same REST requests. */
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { expect, it, onTestFailed, onTestFinished, vi } from 'vitest';
import { withWorkerDefaults } from '../../../src/addons/connect/worker/config.ts';
import { isObject } from '../../../src/base/is-object.ts';
import { startBroker } from '../../../src/entry/broker.ts';
import {
  KTS,
  linesOf,
  quickWorker,
  restApi,
  SLOW_MACHINE,
  spawnWorker,
  startTestWorker,
  temporaryFolder,
  WAIT,
  writeProperties,
} from '../../support/connect-worker.ts';
import { KTS_SOURCE } from '../../support/kts-source.ts';
import { SIGNAL_SOURCE, signalSourcePath } from '../../support/signal-source.ts';
import { startJavaConnect } from './support/java-connect.ts';
import { KAFKA_JARS } from './support/tools.ts';

type Api = ReturnType<typeof restApi>;

const SOURCE = 'org.apache.kafka.connect.file.FileStreamSourceConnector';
/** CONNECT_EXACTLY_ONCE=1 runs both workers with exactly-once support. */
const EXTRA = { 'exactly.once.source.support': process.env['CONNECT_EXACTLY_ONCE'] ? 'enabled' : 'disabled' };

/** Replaces the values that name a worker or a release, and removes what kts adds to the file source's offset. */
function normalized(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(normalized);
  if (!isObject(value)) return value;
  const isOwn = (key: string) => ['worker_id', 'version', 'commit'].includes(key);
  return Object.fromEntries(
    Object.entries(value)
      .filter(([key]) => key !== 'kts_files_v1')
      .map(([key, item]) => [key, isOwn(key) ? typeof item : normalized(item)]),
  );
}

/** Sends the requests, and returns the responses by request. It leaves no connector behind. */
async function tour(api: Api, file: string): Promise<Record<string, unknown>> {
  const responses: Record<string, unknown> = {};
  const send = async (method: string, route: string, body?: unknown, pick = (all: unknown) => all) => {
    let response = await api.call(method, route, body);
    // Java's worker rejects changes during a rebalance.
    const isBusy = () =>
      /rebalance|stale config|zombie sink/i.test(JSON.stringify(response.body ?? '')) && response.status >= 409;
    await expect
      .poll(async () => {
        if (isBusy()) response = await api.call(method, route, body);
        return isBusy();
      }, WAIT)
      .toBe(false);
    responses[`${Object.keys(responses).length} ${method} ${route}`] = [
      response.status,
      normalized(pick(response.body)),
    ];
  };
  const config = { 'connector.class': 'FileStreamSource', file, topic: 'tour' };
  const offsets = [{ partition: { filename: file }, offset: { position: 1 } }];
  for (const route of ['/', '/health', '/nowhere', '/connector-plugins/Nothing/config']) await send('GET', route);
  for (const part of ['', '/config', '/status', '/tasks', '/tasks/0/status', '/topics', '/offsets']) {
    await send('GET', `/connectors/none${part}`);
  }
  for (const part of ['pause', 'resume', 'stop', 'topics/reset']) await send('PUT', `/connectors/none/${part}`);
  for (const part of ['restart', 'restart?includeTasks=true', 'tasks/0/restart'])
    await send('POST', `/connectors/none/${part}`);
  await send('DELETE', '/connectors/none');
  await send('PATCH', '/connectors/none/config', {});
  await send('DELETE', '/connectors');
  await send('PUT', '/connectors/t/config', { ...config, name: 'other' });
  await send('PUT', '/connectors/t/config', { 'connector.class': 'FileStreamSource', file });
  await send('PUT', '/connector-plugins/FileStreamSink/config/validate', config);
  await send(
    'PUT',
    '/connector-plugins/FileStreamSource/config/validate',
    { ...config, name: 't', 'tasks.max': 'x' },
    (all) => {
      const { configs, ...rest } = all as { configs: { definition: object; value: { name: string } }[] };
      const key = configs.find(({ value }) => value.name === 'topic');
      // Older workers call the field order_in_group `order`, so kts has both.
      const definition = Object.keys(key?.definition ?? {})
        .filter((name) => name !== 'order')
        .sort();
      return { fields: Object.keys(rest), definition, value: key?.value };
    },
  );
  await send('GET', '/connector-plugins', undefined, (all) =>
    (all as { class: string }[]).find((one) => one.class === SOURCE),
  );

  await send('POST', '/connectors', { name: 't', config });
  await send('POST', '/connectors', { name: 't', config });
  await api.untilStates('t', 'RUNNING', 'RUNNING');
  await expect.poll(() => api.get('/connectors/t/offsets'), WAIT).toMatchObject({ offsets: [{}] });
  await expect.poll(() => api.get('/connectors/t/topics'), WAIT).toEqual({ t: { topics: ['tour'] } });
  for (const part of ['', '/config', '/status', '/tasks', '/tasks/0/status', '/tasks/1/status', '/offsets']) {
    await send('GET', `/connectors/t${part}`);
  }
  await send('GET', '/connectors?expand=status&expand=info', undefined, (all) => (all as { t: object }).t);
  await send('PUT', '/connectors/t/config', config);
  await send('PATCH', '/connectors/t/offsets', { offsets });
  await send('POST', '/connectors/t/tasks/1/restart');
  await send('POST', '/connectors/t/tasks/0/restart');
  await send('POST', '/connectors/t/restart');
  await api.untilStates('t', 'RUNNING', 'RUNNING');
  await send('POST', '/connectors/t/restart?includeTasks=true');
  await send('PUT', '/connectors/t/pause');
  await api.untilStates('t', 'PAUSED', 'PAUSED');
  await send('PUT', '/connectors/t/stop');
  await api.untilStates('t', 'STOPPED');
  await send('PATCH', '/connectors/t/config', { topic: 'patched' });
  await send('PATCH', '/connectors/t/offsets', { offsets: [] });
  await send('PATCH', '/connectors/t/offsets', { offsets });
  await send('GET', '/connectors/t/offsets');
  await send('DELETE', '/connectors/t/offsets');
  // Java's worker lists the partition with a null offset until it has read its own tombstone.
  await expect.poll(() => api.get('/connectors/t/offsets'), WAIT).toEqual({ offsets: [] });
  await send('DELETE', '/connectors/t');
  return responses;
}

// Skipped without Java, which scripts/conformance-programs.ts reports.
it.skipIf(KAFKA_JARS === undefined)(
  "hands file connectors to Java's worker and takes them back, without a gap or a duplicate",
  async () => {
    const broker = await startBroker();
    onTestFinished(() => broker.stop());
    const folder = temporaryFolder();
    const [input, output, other] = ['in', 'out', 'other'].map((name) => path.join(folder, name)) as [
      string,
      string,
      string,
    ];
    const properties = {
      ...quickWorker(broker.bootstrapServers, 'connect'),
      ...SLOW_MACHINE,
      ...EXTRA,
      'plugin.path': signalSourcePath(),
    };
    const file = path.join(folder, 'worker.properties');
    writeProperties(file, Object.fromEntries(withWorkerDefaults(new Map(Object.entries(properties)))));
    execFileSync(process.execPath, [KTS, 'shims', folder], { env: { KTS_SOURCE } });
    const lines: string[] = [];
    const copy = async (line: string) => {
      lines.push(line);
      fs.appendFileSync(input, `${line}\n`);
      await expect.poll(() => linesOf(output), WAIT).toEqual(lines);
    };
    fs.writeFileSync(other, 'x\n');
    const idle = { 'connector.class': 'FileStreamSource', file: other, topic: 'idle' };

    const first = await spawnWorker(path.join(folder, 'connect-distributed.sh'), [file]);
    const ktsResponses = await tour(first, other);
    await first.put('in', { 'connector.class': 'FileStreamSource', file: input, topic: 'lines' });
    await first.put('out', { 'connector.class': 'FileStreamSink', file: output, topics: 'lines' });
    await first.call('POST', '/connectors', { name: 'stopped', config: idle, initial_state: 'STOPPED' });
    await copy('from kts, with ü');
    // This leaves warnings and signals in the internal topics, which Java's worker then reads.
    await first.put('db', SIGNAL_SOURCE);
    await first.untilStates('db', 'RUNNING', 'RUNNING');
    await first.call('POST', '/connectors/db/tasks/0/signals', { type: 'execute-snapshot' });
    await expect.poll(() => first.get('/connectors/db/tasks/0/status'), WAIT).toHaveProperty('snapshot');
    await first.call('DELETE', '/connectors/db');
    await first.stop();

    const worker = await startJavaConnect(broker.bootstrapServers, [], {
      'scheduled.rebalance.max.delay.ms': '0',
      'session.timeout.ms': '60000',
      ...SLOW_MACHINE,
      ...EXTRA,
    });
    onTestFinished(() => worker.stop('SIGKILL'));
    onTestFailed(() => console.log(worker.output().slice(-5000)));
    const java = restApi(worker.url);
    await copy('from Java');
    expect(worker.output()).not.toMatch(/Failed to deserialize|Invalid task status/);
    await java.untilStates('stopped', 'STOPPED');
    await expect(startTestWorker(properties)).rejects.toThrow("such as Java's Connect workers");
    expect.soft(ktsResponses).toEqual(await tour(java, other));
    const paused = { name: 'paused', config: idle, initial_state: 'PAUSED' };
    await expect.poll(async () => (await java.call('POST', '/connectors', paused)).status, WAIT).toBe(201);
    await java.untilStates('paused', 'PAUSED');
    await worker.stop();

    // Java's worker does not wait for the response to its LeaveGroup request.
    const second = await vi.waitFor(() => startTestWorker(properties), { ...WAIT, interval: 1_000 });
    await copy('from kts again');
    await second.untilStates('paused', 'PAUSED', 'PAUSED');
    await second.untilStates('stopped', 'STOPPED');
    expect(await second.get('/connectors')).toEqual(['in', 'out', 'stopped', 'paused']);
    expect(second.log.filter((line) => /WARN|ERROR/.test(line))).toEqual([]);
  },
  600_000,
);
