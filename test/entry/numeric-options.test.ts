/** Every numeric option of the library accepts a large value of the kind that real programs pass. */

import fs from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { exportsOf } from '../../scripts/reference/declarations.ts';
import * as kts from '../../src/entry/client.ts';
import { SchemaRegistry } from '../../src/entry/schemas.ts';
import { freePort } from '../support/free-port.ts';

const [MINUTE, HOUR, DAY] = [60_000, 3_600_000, 86_400_000];
const [MIB, GIB] = [2 ** 20, 2 ** 30];
const NOW_MS = 1_800_000_000_000;

const directory = fs.mkdtempSync(path.join(tmpdir(), 'kts-options-'));
afterAll(() => fs.rmSync(directory, { recursive: true }));

/** The calls check their options first, and then fail because the client is closed. */
const closed = kts.connect({ logger: null });
await closed.close();
const { admin } = closed;
const bootstrapServers = `127.0.0.1:${await freePort()}`;
const PLAN = { partitions: [], moves: [] };
const url = 'http://registry.invalid';

async function withClient(options: object, use: (client: kts.Client) => unknown = () => {}): Promise<void> {
  await using client = kts.connect({ ...options, logger: null });
  await use(client);
}
const worker = (options: object) =>
  withClient({}, (client) => client.worker({ groupId: 'g', topics: ['t'], handler() {}, ...options }));

const FETCH = {
  maxPollRecords: 50_000,
  maxPollIntervalMs: DAY,
  fetchMinBytes: MIB,
  fetchMaxBytes: GIB,
  fetchMaxWaitMs: 10_000,
};

/** By interface, the values and a call that takes them. */
const CASES: Record<string, readonly [values: object, call: (values: object) => unknown]> = {
  ClientSettings: [
    {
      ...{ requestTimeoutMs: HOUR, apiTimeoutMs: DAY, bootstrapTimeoutMs: DAY, retries: 1e6 },
      ...{ connectTimeoutMs: MINUTE, connectTimeoutMaxMs: HOUR, connectionsMaxIdleMs: 30 * DAY, metadataMaxAgeMs: DAY },
      ...{ reconnectBackoffMs: MINUTE, reconnectBackoffMaxMs: HOUR, retryBackoffMs: MINUTE, retryBackoffMaxMs: HOUR },
    },
    withClient,
  ],
  ProducerSettings: [
    {
      ...{
        compression: 'zstd',
        compressionLevel: 19,
        batchBytes: 16 * MIB,
        distantBatchBytes: 16 * MIB,
        bufferBytes: 4 * GIB,
        lingerMs: MINUTE,
      },
      ...{ maxRequestBytes: 100 * MIB, maxInFlight: 5, deliveryTimeoutMs: 30 * DAY, requestTimeoutMs: HOUR },
      ...{ retries: Number.MAX_SAFE_INTEGER, maxBlockMs: 30 * DAY, metadataMaxIdleMs: DAY },
      ...{ availabilityTimeoutMs: MINUTE, transactionTimeoutMs: HOUR },
    },
    (values) => withClient({}, (client) => client.producer(values)),
  ],
  ConsumerSettings: [
    {
      ...{ ...FETCH, partitionMaxBytes: 100 * MIB, sessionTimeoutMs: 30 * MINUTE, heartbeatIntervalMs: MINUTE },
      ...{ rebalanceTimeoutMs: HOUR, autoCommitIntervalMs: HOUR, distantFetchBytes: GIB },
    },
    (values) => withClient({}, (client) => client.consumer({ groupId: 'g', groupProtocol: 'classic', ...values })),
  ],
  ShareConsumerSettings: [
    FETCH,
    (values) => withClient({}, (client) => client.shareConsumer({ groupId: 'g', ...values })),
  ],
  WorkerSettings: [
    {
      ...{ concurrency: 10_000, maxAttempts: 1_000, backoffMs: MINUTE, maxBackoffMs: DAY, commitIntervalMs: MINUTE },
      ...{
        retryTopicDelaysMs: [HOUR, DAY, 7 * DAY],
        handlerTimeoutMs: DAY,
        abortTimeoutMs: HOUR,
        drainTimeoutMs: HOUR,
      },
      ...{ maxBufferedRecords: 1e6, maxBufferedBytes: 4 * GIB },
    },
    worker,
  ],
  BatchWorkerOptions: [
    { batchSize: 10_000, batchWaitMs: HOUR },
    (values) => worker({ handler: undefined, batchHandler() {}, ...values }),
  ],
  CircuitBreakerOptions: [{ failures: 1_000, maxOutageMs: 30 * DAY }, (circuitBreaker) => worker({ circuitBreaker })],
  RunOptions: [
    { timeoutMs: HOUR },
    (values) => withClient({}, (client) => Promise.all([client.runUntilSignal(values), client.close()])),
  ],
  StateOptions: [{ idleMs: 30 * DAY }, (values) => worker({ state: {}, ...values })],
  WindowOptions: [
    { graceMs: 365 * DAY },
    (values) => kts.tumblingWindows({ sizeMs: 365 * DAY, graceMs: 0, reduce: Math.max, ...values }),
  ],
  BackupOptions: [{ fullEveryMs: 30 * DAY }, (values) => kts.backUp(admin, { directory, ...values })],
  PruneOptions: [{ keep: 1_000 }, (values) => kts.pruneBackups({ directory, keep: 1, ...values })],
  RestoreOptions: [
    { backup: 100_000, untilMs: NOW_MS, replicationFactor: 3 },
    (values) => kts.restoreBackup(admin, { directory, ...values }),
  ],
  TieredRestoreOptions: [
    { uploadedBeforeMs: NOW_MS, partitions: 10_000, replicationFactor: 3 },
    (values) => kts.restoreTieredTopics(admin, { store: directory, ...values }),
  ],
  StartMirrorOptions: [
    { replicationFactor: 3, commitIntervalMs: 5_000 },
    (values) => kts.startMirror(admin, admin, values),
  ],
  CutOverMirrorOptions: [{ quietMs: HOUR, timeoutMs: DAY }, (values) => kts.cutOverMirror(admin, values)],
  TailFilesOptions: [
    { idleTimeoutMs: 30 * DAY, batchSize: 100_000, multilineTimeoutMs: MINUTE, maxLineBytes: 16 * MIB },
    async (values) => {
      const files = { files: [{ glob: `${directory}/*.log` }], positionFile: `${directory}/positions.json` };
      await kts
        .tailFiles({ client: { 'bootstrap.servers': bootstrapServers }, topic: 't', ...files, ...values })
        .stop();
    },
  ],
  DiagnoseOptions: [{ durationMs: HOUR }, (values) => kts.diagnoseCluster(admin, values)],
  SilenceOptions: [
    { broker: 7_010_001, startMs: NOW_MS, durationMs: 30 * DAY },
    (values) => kts.addSilence(admin, { reason: 'upgrade', author: 'ops', durationMs: 1, ...values }),
  ],
  QueryTopicsOptions: [
    { maxRows: 1e7, maxRecords: 5e9, timeoutMs: DAY },
    (values) => kts.queryTopics(admin, 'select count(*) from t', values),
  ],
  BalanceRunOptions: [{ throttle: 3 * GIB }, (values) => kts.executeBalance(admin, PLAN as never, values)],
  ReassignOptions: [
    { timeoutMs: HOUR, throttle: 3 * GIB, directoryThrottle: 3 * GIB },
    (values) => kts.reassignPartitions(admin, PLAN, values),
  ],
  NewToken: [{ maxLifetimeMs: 90 * DAY }, (values) => kts.createDelegationToken(admin, values)],
  ConnectorAdminOptions: [{ timeoutMs: HOUR }, (values) => kts.createConnectorAdmin({ url, ...values })],
  RegistryClientOptions: [
    { timeoutMs: HOUR, maxRetries: 100, retriesWaitMs: MINUTE, retriesMaxWaitMs: HOUR },
    (values) => new SchemaRegistry({ url, ...values }),
  ],
};

/** `CollectorOptions` is part of `TailFilesOptions`, and a connector's wait takes its timeout unchecked. */
const WITHOUT_CASE = ['CollectorOptions', 'ConnectorWaitOptions'];

it.each(Object.entries(CASES))('accepts realistic %s', async (_, [values, call]) => {
  const failure = await (async () => void (await call(values)))().catch((error: Error) => error.message);
  expect(failure ?? '').not.toMatch(new RegExp(`\\b(?:must|invalid|unknown|${Object.keys(values).join('|')})\\b`));
});

it('has a value for every numeric option', () => {
  const declarations = ['client', 'schemas'].flatMap((entry) =>
    exportsOf(path.join(import.meta.dirname, `../../src/entry/${entry}.ts`)),
  );
  const missing = declarations
    .filter(({ name }) => /(?:Options|Settings)$/.test(name) && !WITHOUT_CASE.includes(name))
    .flatMap(({ name, members }) =>
      members
        .filter(
          (member) => /^number(?: \| undefined)?$/.test(member.type) && !(member.name in (CASES[name]?.[0] ?? {})),
        )
        .map((member) => `${name}.${member.name}`),
    );
  expect(missing).toEqual([]);
});
