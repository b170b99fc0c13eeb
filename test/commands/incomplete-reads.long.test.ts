/** Reads on a healthy broker that lose records to a deletion, or stop at an open transaction. */
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { startDashboard } from '../../src/addons/dashboard/server/dashboard.ts';
import { RecordBrowser } from '../../src/admin/records/browser.ts';
import { LogBoundsLookup } from '../../src/admin/records/log-bounds.ts';
import type { StopReason } from '../../src/cli/command.ts';
import { type Broker, startBroker } from '../../src/entry/broker.ts';
import { type Client, connect } from '../../src/entry/client.ts';
import { nodeRuntime } from '../../src/runtime/node/node-runtime.ts';
import { runTool, type ToolOptions } from '../support/run-tool.ts';

let broker: Broker;
let client: Client;

const kts = (line: string, options: ToolOptions = {}) =>
  runTool(line.split(' '), { env: { KTS_BOOTSTRAP_SERVER: broker.bootstrapServers }, ...options });

/** Appends one batch per record. Each value starts with its number. */
async function write(topic: string, first: number, end: number, length = 0): Promise<void> {
  await using producer = client.producer({ lingerMs: 0 });
  for (let i = first; i < end; i++) await producer.send({ topic, value: `${i}`.padEnd(length) });
}

async function create(topic: string, length = 0): Promise<void> {
  await client.createTopics([{ name: topic, partitions: 1 }]);
  await write(topic, 0, 10, length);
}

beforeAll(async () => {
  const properties = { 'transaction.state.log.num.partitions': 1, 'offsets.topic.num.partitions': 1 };
  broker = await startBroker({ properties });
  client = connect({ bootstrapServers: broker.bootstrapServers });
});

afterEach(() => vi.restoreAllMocks());

afterAll(async () => {
  await client?.close({ timeoutMs: 0 });
  await broker?.stop();
});

describe('records that are deleted during a read', () => {
  /** Deletes the records before `end` in the last step of planning a range, when its offsets have been looked up. */
  function deleteAfterPlan(topic: string, end: number): void {
    vi.spyOn(LogBoundsLookup.prototype, 'awaitTransactions').mockImplementationOnce(async () => {
      await kts(`delete-records ${topic}:0:${end}`);
      return new Map();
    });
  }

  it.each([
    ['export TOPIC', 4],
    ['export TOPIC', 10],
    ['grep -c . TOPIC', 4],
    ['tail TOPIC', 4],
    ['sql select*from"TOPIC"', 4],
    ['console-consumer TOPIC --from earliest --to latest', 4],
    ['copy TOPIC TOPIC-target', 4],
    ['copy TOPIC TOPIC-target', 10],
  ])('are named by %s, up to offset %i', async (line, end) => {
    const topic = `${line.split(' ')[0]}-${end}`;
    await create(topic);
    deleteAfterPlan(topic, end);
    const { exitCode, stderr } = await kts(line.replaceAll('TOPIC', topic));
    expect(stderr).toContain(`records of ${topic}-0 (offsets 0 to ${end - 1}) were not read: they were deleted`);
    expect(stderr).not.toContain('resume');
    expect(exitCode).toBe(6);
  });

  it('do not keep an export from replacing its file, because no later export can read them', async () => {
    const directory = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-export-'));
    onTestFinished(() => fs.rmSync(directory, { recursive: true }));
    const file = path.join(directory, 'backup.jsonl');
    await create('backup');
    deleteAfterPlan('backup', 4);
    expect((await kts(`export backup --file ${file}`)).exitCode).toBe(6);
    expect(fs.readFileSync(file, 'utf8').match(/\n/g)).toHaveLength(6);
  });

  it('are named by a copy that resumes after them', async () => {
    await create('nightly');
    await kts('copy nightly archive --to 2');
    await kts('delete-records nightly:0:5');
    const { exitCode, stderr } = await kts('copy nightly archive');
    expect(stderr).toContain('up to 3 records deleted from the source since the earlier copy');
    expect(exitCode).toBe(6);
  });

  it('fail a download only if they leave a hole in it, and are not repeated by the live view', async () => {
    const clusters = [{ name: 'c', settings: { bootstrapServers: broker.bootstrapServers } }];
    const dashboard = await startDashboard({ runtime: nodeRuntime, port: 0, clusters });
    onTestFinished(() => dashboard.close());
    const request = (route: string, init?: RequestInit) =>
      fetch(`${dashboard.url}/api/clusters/c/topics/${route}`, init);
    const download = async (topic: string) => (await request(`${topic}/messages/export`)).text();

    await create('expiring');
    deleteAfterPlan('expiring', 4);
    expect((await download('expiring')).match(/\n/g)).toHaveLength(6);

    // A download is read in parts of 4 MiB.
    await create('large', 900_000);
    const { read } = RecordBrowser.prototype;
    vi.spyOn(RecordBrowser.prototype, 'read').mockImplementation(async function (this: RecordBrowser, range, options) {
      if (range.starts.some(({ offset }) => offset > 0)) await kts('delete-records large:0:9');
      return read.call(this, range, options);
    });
    await expect(download('large')).rejects.toThrow();
    vi.restoreAllMocks();

    await create('live');
    deleteAfterPlan('live', 4);
    const body = JSON.stringify({ positions: [{ partition: 0, offset: 0 }] });
    const init = { method: 'POST', headers: { 'content-type': 'application/json' }, body };
    expect(await (await request('live/messages/tail', init)).json()).toMatchObject({
      gaps: [{ reason: 'records-deleted' }],
      positions: [{ partition: 0, offset: 10 }],
    });
  });
});

describe('a transaction that is open at offset 10 of 21', () => {
  const COMMITTED = '--isolation-level read_committed';

  async function hold(topic: string) {
    await create(topic);
    const producer = client.producer({ transactionalId: topic });
    await producer.initTransactions();
    producer.beginTransaction();
    await producer.send({ topic, value: '10' });
    await write(topic, 11, 21);
    return producer;
  }

  beforeAll(() => hold('held'));

  it.concurrent.for(['--to latest', '--timeout-ms 60000'])(
    'does not fail a consumer with %s that has its --max-messages',
    async (end, { expect }) => {
      const run = await kts(`console-consumer held --from earliest ${end} --max-messages 2 ${COMMITTED}`);
      expect(run).toMatchObject({ exitCode: 0, stdout: '0\n1\n' });
    },
  );

  it.concurrent('is reported only for the offsets that were asked for', async ({ expect }) => {
    const run = await kts('export held --from 15');
    expect(run).toMatchObject({ exitCode: 6, stderr: expect.stringContaining('held-0 (offsets 15 to 20)') });
  });

  it.concurrent('is reported in strict mode too, by a command that Kafka does not have', async ({ expect }) => {
    const run = await kts(`export held --bootstrap-server ${broker.bootstrapServers}`, { mode: 'strict' });
    expect(run).toMatchObject({ exitCode: 6, stderr: expect.stringContaining('held-0 (offsets 10 to 20)') });
  });

  it.concurrent('does not move the start of a command that follows', async ({ expect }) => {
    const producer = await hold('followed');
    // The last record of this topic is printed when the command has chosen its start offsets.
    await create('signal');
    await write('signal', 100, 110);
    let stop: (why: StopReason) => void = () => {};
    const { stdout, stderr } = await kts(`tail -f followed signal --from 19 --values ${COMMITTED}`, {
      onStart: (given) => {
        stop = given;
      },
      onOutput: (text) => {
        if (text.includes('109')) void producer.commitTransaction();
        if (text.includes('20')) stop('SIGINT');
      },
    });
    expect(stdout).toBe('109\n19\n20\n');
    expect(stderr).toMatch(/followed-0 .* reading continues when it has ended\n/);
  });
});

it('names the topic and the permission of a denied read, and leaves no file', async () => {
  const properties = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found': true,
  };
  await using secured = await startBroker({ properties });
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-denied-'));
  onTestFinished(() => fs.rmSync(folder, { recursive: true }));
  const run = (line: string) => kts(`${line} --bootstrap-server ${secured.bootstrapServers}`);
  await using writer = connect({ bootstrapServers: secured.bootstrapServers });
  await writer.createTopics([{ name: 'pay', partitions: 1 }]);
  await writer.producer().send({ topic: 'pay', value: '1' });
  await run('acls --add --allow-principal User:ANONYMOUS --operation Describe --topic pay');
  await expect.poll(async () => (await run('tail pay')).exitCode, { timeout: 30_000 }).toBe(4);
  for (const line of ['sql select*from"pay"', 'grep 1 pay', `export pay --file ${folder}/pay.jsonl`]) {
    expect((await run(line)).stderr).toContain("not authorized to read topic 'pay': the Read permission is missing");
  }
  expect(fs.readdirSync(folder)).toEqual([]);
});
