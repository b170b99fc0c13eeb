/** A read-only profile, which must keep every command and every client of a tunnel from changing the cluster. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { StopReason } from '../../../src/cli/command.ts';
import { type Broker, startBroker } from '../../../src/entry/broker.ts';
import { connect } from '../../../src/entry/client.ts';
import { APIS } from '../../../src/protocol/apis.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { metadataRequest, metadataResponse } from '../../../src/protocol/messages/metadata.ts';
import { isReadingApi } from '../../../src/protocol/reading-apis.ts';
import { freePortsInARow } from '../../support/free-port.ts';
import { RawConnection } from '../../support/raw-connection.ts';
import { runTool, type ToolOptions } from '../../support/run-tool.ts';
import { FAILED_CONNECTOR, startStubWorker } from '../../support/stub-worker.ts';

let broker: Broker;
const env = { XDG_CONFIG_HOME: mkdtempSync(join(tmpdir(), 'kts-read-only-')) };
const kts = (line: string, options: ToolOptions = {}) => runTool(line.split(' '), { env, stdin: 'x\n', ...options });
const state = async () => [
  (await kts('apply --export')).stdout,
  (await kts('get-offsets orders')).stdout,
  (await kts('consumer-groups --describe --all-groups')).stdout,
];
let before: string[];

beforeAll(async () => {
  broker = await startBroker({ schemaRegistry: true });
  await kts(`profile set admin -b ${broker.bootstrapServers}`);
  await kts('topics --create orders --profile admin');
  await kts('console-producer orders --profile admin', { stdin: 'a\nb\n' });
  await kts('consumer-groups --reset-offsets billing -t orders --to-offset 1 --execute --profile admin');
  await kts(`profile set prod -b ${broker.bootstrapServers} --schema-registry ${broker.schemaRegistryUrl} --read-only`);
  await kts('profile use prod');
  before = await state();
});

afterAll(async () => {
  await broker.stop();
  rmSync(env.XDG_CONFIG_HOME, { recursive: true });
});

it('allows no API that needs a permission to change something', () => {
  const reading = APIS.filter(({ key }) => isReadingApi(key, 99));
  const changing = reading.filter(({ authorization }) =>
    authorization.some((op) => /Write|Alter|Delete|Create/.test(op)),
  );
  // These two check such a permission only for an optional part, which is cleared or only reported.
  expect(changing.map(({ name }) => name)).toEqual(['Metadata', 'DescribeCluster']);
});

it.each([
  'topics --create other',
  'topics --delete orders',
  'topics --purge orders',
  'topics --alter orders --partitions 3',
  'configs --alter orders --add-config retention.bytes=100000000',
  'console-producer orders',
  'console-producer orders --request-required-acks 0',
  'generate orders -n 1',
  'console-consumer orders --group billing --max-messages 1',
  'consumer-groups --reset-offsets billing -t orders --to-earliest --execute',
  'consumer-groups --delete billing',
  'copy orders other --profile admin --to-profile prod',
  'copy orders other --to-bootstrap-server BROKER',
  'schemas compatibility --set NONE',
  'console-producer missing',
  'topics --delete orders -b BROKER',
  'topics --delete orders --command-property kts.read.only=false',
])('rejects %s', async (line) => {
  const run = await kts(line.replace('BROKER', broker.bootstrapServers));
  expect(run).toMatchObject({ exitCode: 4, stderr: expect.stringContaining("profile 'prod' is read-only") });
  expect(await state()).toEqual(before);
});

it('reads and previews', async () => {
  expect((await kts('console-consumer orders --from-beginning --max-messages 2')).stdout).toBe('a\nb\n');
  expect((await kts('tail orders --values')).stdout).toBe('a\nb\n');
  for (const line of ['topics --create other --dry-run', 'lag', 'schemas list', 'cluster status']) {
    expect(await kts(line), line).toMatchObject({ exitCode: 0 });
  }
});

it('makes a backup, and rejects a restore without suggesting to resume it', async () => {
  const folder = join(env.XDG_CONFIG_HOME, 'backups');
  expect(await kts(`backup create ${folder}`)).toMatchObject({ exitCode: 0 });
  const run = await kts(`restore ${folder} --prefix old-`);
  expect(run).toMatchObject({ exitCode: 4, stderr: expect.stringContaining('profile set prod --read-write') });
});

it('lets a copy write to this machine, if the profile reaches the same address on another one', async () => {
  const servers = broker.bootstrapServers;
  await kts(`profile set far -b ${servers} --via ssh://bastion.invalid --read-only`);
  const line = `copy orders copied -b ${servers} --to-bootstrap-server ${servers} --profile far --via none`;
  expect(await kts(line)).toMatchObject({ exitCode: 0 });
  await kts('topics --delete copied --profile admin');
  before = await state();
});

it('reads from Connect, and changes nothing there', async () => {
  const { url } = await startStubWorker(FAILED_CONNECTOR);
  expect((await kts(`connectors config db --connect-url ${url}`)).stderr).not.toContain('read-only');
  expect((await kts(`connectors delete db --force --connect-url ${url}`)).stderr).toContain(
    "cannot change connectors, because profile 'prod' is read-only",
  );
});

it('holds for the clients of a tunnel', async () => {
  const port = await freePortsInARow(2);
  const ready = Promise.withResolvers<unknown>();
  const started = Promise.withResolvers<(why: StopReason) => void>();
  const run = kts(`tunnel --port ${port} --share-login`, { onOutput: ready.resolve, onStart: started.resolve });
  await Promise.race([ready.promise, run]);
  {
    await using client = connect({ bootstrapServers: `127.0.0.1:${port}` });
    await expect(client.admin.deleteTopics(['orders'])).rejects.toThrow();
    const producer = client.producer({ idempotent: false, retries: 0 });
    await expect(producer.send({ topic: 'orders', value: 'c' })).rejects.toMatchObject({
      code: ErrorCode.TOPIC_AUTHORIZATION_FAILED,
    });
    const raw = await RawConnection.open(`127.0.0.1:${port}`);
    for (const version of [4, 12]) {
      const request = { topics: [{ name: 'missing' }], allowAutoTopicCreation: true };
      expect((await raw.send(metadataRequest, metadataResponse, version, request)).topics[0]?.errorCode).toBe(3);
    }
    raw.close();
    expect((await kts(`tail orders --values -b 127.0.0.1:${port}`)).stdout).toBe('a\nb\n');
  }
  (await started.promise)('SIGINT');
  expect((await run).stderr).toContain('the tunnel is read-only');
  expect(await state()).toEqual(before);
});

it('is lifted by --read-write', async () => {
  await kts('profile set prod --read-write');
  expect(await kts('topics --create other')).toMatchObject({ exitCode: 0 });
});
