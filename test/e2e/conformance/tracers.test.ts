/** OpenTelemetry, dd-trace and Sentry trace the built package. They report to a loopback mock, and to nothing else. */
import { execFile } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { NPM_BEFORE } from '../../../scripts/foreign-programs.ts';
import { type Broker, connect, startBroker } from '../../../src/entry/index.ts';
import { QUICK_BROKER } from '../../addons/kafkajs/support/libraries.ts';
import { startSpanCollector } from './support/span-collector.ts';

const ROOT = path.resolve(import.meta.dirname, '../../..');
const run = promisify(execFile);

const PACKAGES = {
  '@opentelemetry/api': '1.10.0',
  '@opentelemetry/context-async-hooks': '3.1.2',
  '@opentelemetry/core': '3.2.0',
  '@opentelemetry/instrumentation': '0.302.0',
  '@opentelemetry/instrumentation-kafkajs': '0.33.0',
  '@opentelemetry/sdk-trace': '3.1.2',
  '@sentry/node': '11.27.0',
  'dd-trace': '6.24.0',
};

/** The features of dd-trace that send anything but spans. */
const DATADOG_OFF = [
  ...['INSTRUMENTATION_TELEMETRY', 'REMOTE_CONFIGURATION', 'CRASHTRACKING', 'RUNTIME_METRICS', 'PROFILING'],
  ...['FEATURE_FLAGS', 'AGENTLESS', 'TRACE_GIT_METADATA', 'METRICS_OTEL', 'LOGS_OTEL'],
].map((name) => [`DD_${name}_ENABLED`, 'false']);

let broker: Broker;
let folder: string;
let topics = 0;

function write(file: string, text: string): void {
  fs.writeFileSync(path.join(folder, file), text);
}

beforeAll(async () => {
  folder = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-tracers-'));
  write('package.json', JSON.stringify({ dependencies: PACKAGES }));
  await run(
    'npm',
    ['install', '--ignore-scripts', '--legacy-peer-deps', '--no-audit', '--loglevel=error', NPM_BEFORE],
    {
      cwd: folder,
    },
  );
  fs.symlinkSync(ROOT, path.join(folder, 'node_modules/kts'));
  fs.cpSync(path.join(import.meta.dirname, 'tracers'), folder, { recursive: true });
  const sources = {
    real: 'node_modules/kafkajs',
    alias: 'examples/kafkajs-alias',
  };
  for (const [name, source] of Object.entries(sources)) {
    fs.cpSync(path.join(ROOT, source), path.join(folder, name, 'node_modules/kafkajs'), { recursive: true });
    write(`${name}/main.cjs`, "require('../services.cjs')(require('kafkajs'));");
    write(`${name}/main.mjs`, "import { Kafka } from 'kafkajs'; import run from '../services.cjs'; run({ Kafka });");
  }
  for (const name of ['client', 'kafkajs']) write(`${name}.cjs`, `require('./services.cjs')(require('kts/${name}'));`);
  broker = await startBroker({ properties: QUICK_BROKER });
});

afterAll(async () => {
  await broker?.stop();
  fs.rmSync(folder, { recursive: true, force: true });
});

/** Runs a service, and returns each span's path from its root, and its Kafka attributes. */
async function traced(tracer: string, main: string, service: string, hasBridge = false) {
  const topic = `topic-${topics++}`;
  await using client = connect({ bootstrapServers: broker.bootstrapServers });
  await client.createTopics([{ name: topic, partitions: 1 }]);
  await using collector = await startSpanCollector();
  const env = {
    ...Object.fromEntries(DATADOG_OFF),
    DD_TRACE_AGENT_URL: `http://127.0.0.1:${collector.port}`,
    DD_DOGSTATSD_PORT: String(collector.port),
    MOCK: `127.0.0.1:${collector.port}`,
    BROKER: broker.bootstrapServers,
    TOPIC: topic,
    SERVICE: service,
    BRIDGE: hasBridge ? '1' : '',
  };
  await run(process.execPath, ['--import', `./${tracer}.mjs`, main], { cwd: folder, env, timeout: 120_000 });
  const pathOf = (id: string | undefined): string[] => {
    const span = collector.spans.find((one) => one.id === id);
    return span === undefined ? [] : [...pathOf(span.parentId), span.name];
  };
  const spans = collector.spans.map(({ id, traceId, attributes }) => ({
    spansInTrace: collector.spans.filter((one) => one.traceId === traceId).length,
    path: pathOf(id).join(' > '),
    ...Object.fromEntries(Object.entries(attributes).filter(([name]) => /^(kafka|messaging)\./.test(name))),
  }));
  spans.sort((a, b) => a.path.localeCompare(b.path));
  return JSON.parse(JSON.stringify(spans).replaceAll(topic, 'T')) as typeof spans;
}

/** kafkajs knows the cluster id only after its first send. */
const likeEach = (spans: readonly object[]) => spans.map((span) => expect.objectContaining(span));

const BUILT_IN = 'request > send T > process T';

describe.each([
  ['opentelemetry', 'request > send T > process T'],
  ['dd-trace', 'request > kafka.produce T > kafka.consume T'],
  ['sentry', 'request > send T > process T'],
])('%s', (tracer, handler) => {
  it.each(['main.cjs', 'main.mjs'])('gives the alias the spans of kafkajs in %s', async (main) => {
    const spans = await traced(tracer, `alias/${main}`, 'message');
    expect(spans.at(-1)?.path).toBe(`${handler} > query`);
    expect(spans).toEqual(likeEach(await traced(tracer, `real/${main}`, 'message')));
  });

  it('gives the alias the spans of kafkajs for transactions and batches', async () => {
    const expected = await traced(tracer, 'real/main.cjs', 'batch');
    expect(await traced(tracer, 'alias/main.cjs', 'batch')).toEqual(likeEach(expected));
  });

  it.each([
    ['alias/main.cjs', 'worker', handler],
    ['kafkajs.cjs', 'worker', BUILT_IN],
    ['kafkajs.cjs', 'message', BUILT_IN],
    ['client.cjs', 'client', BUILT_IN],
  ])("receives each span once as OpenTelemetry's provider: %s, %s", async (main, service, parent) => {
    const paths = (await traced(tracer, main, service, true)).map((span) => span.path);
    const output = service === 'message' ? [] : [`${parent} > send output`];
    expect(paths.slice(2)).toEqual([parent, `${parent} > query`, ...output]);
  });

  it('starts a trace for each record without a context', async () => {
    const expected = ['poll T', 'process T', 'process T'].map((name) => ({ path: name, spansInTrace: 1 }));
    expect(await traced(tracer, 'client.cjs', 'untraced', true)).toMatchObject(expected);
  });
});

describe('the alias', () => {
  // Under another name, the instrumentation does not find the package.
  it.each(['kafkajs', 'renamed'])("gives each span once behind a program's own wrappers, as %s", async (name) => {
    fs.cpSync(path.join(ROOT, 'examples/kafkajs-alias'), path.join(folder, 'wrapped/node_modules', name), {
      recursive: true,
    });
    write(
      'wrapped/main.cjs',
      `const { Kafka } = require('${name}');
      for (const kind of ['producer', 'consumer']) {
        const create = Kafka.prototype[kind];
        Kafka.prototype[kind] = function (options) { return create.call(this, options); };
      }
      require('../services.cjs')({ Kafka });`,
    );
    const spans = await traced('opentelemetry', 'wrapped/main.cjs', 'message');
    expect(spans.slice(2).map((span) => span.path)).toEqual([BUILT_IN, `${BUILT_IN} > query`]);
  });

  it('returns a stub of kts/kafkajs unchanged', async () => {
    const program = `require('kts/kafkajs').Kafka.prototype.producer = () => ({ send: () => 'stubbed' });
      new (require('kafkajs').Kafka)({ brokers: [] }).producer().send()`;
    expect((await run(process.execPath, ['-p', program], { cwd: path.join(folder, 'alias') })).stdout).toBe(
      'stubbed\n',
    );
  });
});
