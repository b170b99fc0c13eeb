/**
 * Runs the same agents on Apache Flume and on kts's `flume-ng` shim, and compares the records byte by byte. Then both
 * take turns with one position file. KTS_TEST_SEED selects the generated logs.
 */
import { execFile, execFileSync, spawn } from 'node:child_process';
import dgram from 'node:dgram';
import { once } from 'node:events';
import fs from 'node:fs';
import net from 'node:net';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it, onTestFailed, vi } from 'vitest';
import { fetchFlume } from '../../../scripts/foreign-programs.ts';
import { Seeded } from '../../../src/base/seeded.ts';
import { startBroker } from '../../../src/entry/broker.ts';
import { connect } from '../../../src/entry/client.ts';
import { freePortsInARow } from '../../support/free-port.ts';
import { KTS_SOURCE } from '../../support/kts-source.ts';
import { KAFKA_JARS } from './support/tools.ts';

const KTS = path.resolve(import.meta.dirname, '../../../bin/kts.js');
const AGENTS = path.join(import.meta.dirname, 'flume/agents.conf');
const SEED = process.env['KTS_TEST_SEED'] ?? '1';
const WAIT = { timeout: 180_000, interval: 100 };
/** The timestamp of input records: the same in both runs, and too recent for retention to delete. */
const START_MS = Date.now();

type Program = 'Flume' | 'kts';

let java: string[];
let scratch: string;
/** Both programs use this path, because it appears in headers. */
let directory: string;
let firstPort: number;

function write(name: string, content: string | Buffer): string {
  const file = path.join(directory, name);
  fs.mkdirSync(path.dirname(file), { recursive: true });
  fs.appendFileSync(file, content);
  return file;
}

/** Starts a broker and an empty directory, and collects the records of the topics as text. */
async function startCluster(topics: readonly string[], partitions: number) {
  fs.rmSync(directory, { recursive: true, force: true });
  const broker = await startBroker({ properties: { 'group.initial.rebalance.delay.ms': '0' } });
  const client = connect({ bootstrapServers: broker.bootstrapServers, logger: null });
  await client.createTopics(topics.map((name) => ({ name, partitions })));
  const consumer = client.consumer({ offsetReset: 'earliest', readCommitted: true });
  const places = topics.flatMap((topic) =>
    Array.from({ length: partitions }, (_, partition) => ({ topic, partition })),
  );
  consumer.assign(places);
  const endMarkers = new Set<string>();
  const records: { place: string; text: string }[] = [];
  async function poll(timeoutMs: number): Promise<void> {
    for (const { topic, partition, key, value, headers } of await consumer.poll(timeoutMs)) {
      if (value === null) {
        endMarkers.add(`${topic}-${partition}`);
        continue;
      }
      // Flume spreads records without a key over the partitions at random, unless the sink names one.
      const place = key === null && topic !== 'errors' ? topic : `${topic}-${partition}`;
      const parts = [key, value, ...headers.map((header) => `${header.key}=${header.value}`)];
      records.push({
        place,
        text: JSON.stringify(parts.map((part) => (Buffer.isBuffer(part) ? part.toString('latin1') : part))),
      });
    }
  }
  return {
    client,
    records,
    servers: broker.bootstrapServers,
    async waitFor(count: number): Promise<void> {
      await vi.waitFor(
        async () => {
          await poll(200);
          expect(records.length).toBeGreaterThanOrEqual(count);
        },
        { ...WAIT, interval: 1 },
      );
    },
    /** Reads any surplus records. The agent must have stopped. */
    async readToEnd(): Promise<void> {
      const producer = client.producer();
      await Promise.all(places.map((place) => producer.send({ ...place, value: null })));
      while (endMarkers.size < places.length) await poll(200);
    },
    [Symbol.asyncDispose]: () => client.close().then(() => broker.stop()),
  };
}

/** Runs an agent for as long as `use` takes. */
async function withAgent<T>(program: Program, name: string, servers: string, use: () => Promise<T>): Promise<T> {
  const ports = Object.fromEntries([0, 1, 2, 3, 4].map((index) => [`PORT${index}`, String(firstPort + index)]));
  const options = ['-n', name, '-f', AGENTS];
  const child = spawn(
    program === 'kts' ? path.join(scratch, 'flume-ng') : 'java',
    program === 'kts' ? ['agent', ...options] : [...java, 'org.apache.flume.node.Application', ...options],
    { env: { ...process.env, ...ports, DIR: directory, BROKERS: servers }, stdio: ['ignore', 'pipe', 'pipe'] },
  );
  const log: Buffer[] = [];
  for (const output of [child.stdout, child.stderr]) output.on('data', (bytes: Buffer) => log.push(bytes));
  onTestFailed(() => console.error(`The log of ${program} ends with:\n${log.join('').slice(-4_000)}`));
  const exited = once(child, 'exit');
  const result = await use().finally(() => child.kill('SIGTERM'));
  expect((await exited)[0], `the exit code of ${program}`).toBe(143);
  return result;
}

/** Waits for the port to open, sends the text, and returns the response. */
async function exchange(port: number, text: string): Promise<string> {
  const socket = await vi.waitFor(async () => {
    const attempt = net.connect(port, '127.0.0.1');
    await once(attempt, 'connect');
    return attempt;
  }, WAIT);
  return Buffer.concat(await socket.end(text).toArray()).toString();
}

/** Writes lines of arbitrary bytes, also behind a symbolic link. Returns the number of records that they become. */
function writeRawLogs(random: Seeded): number {
  const pieces = ['\r', '\0', ' ', '中', '😀', '\ufeff', 'text', 'x'.repeat(9_000)].map((text) => Buffer.from(text));
  const piece = () =>
    random.chance(0.2) ? Buffer.from(random.bytes(3).filter((byte) => byte !== 10)) : random.pick(pieces);
  const names = ['logs/app-a.log', 'logs/app.8443.log', 'target/0.log'];
  for (const name of names) write(name, `\ufeff${name}\r\n`);
  for (let count = 0; count < 500; count++) {
    write(random.pick(names), Buffer.concat([...Array.from({ length: random.int(6) }, piece), Buffer.from('\n')]));
  }
  for (const name of names) write(name, 'partial');
  fs.symlinkSync('../target/0.log', path.join(directory, 'logs/app-link.log'));
  write('logs/app.log.bak', 'not matched\n');
  return names.length + 500;
}

/** Writes lines for the interceptors and the selector. Returns the number of records that they become. */
function writeAccessLog(random: Seeded): number {
  let records = 0;
  for (let count = 0; count < 500; count++) {
    const [level, action] = [random.pick(['INFO', 'ERROR', 'WARN']), random.pick(['Health', 'order', '$1 \\ pay'])];
    const time = `2024-05-${10 + random.int(19)} 07:08:${10 + random.int(50)} ${random.pick(['+0800', '-0330'])}`;
    const digits = String(random.next()).repeat(1 + random.int(3));
    write('logs/access.log', `[${time}] ${level} user=u${random.int(20)} ${action} ${digits} 茶\n`);
    // The filter drops health checks, and the selector copies two levels to a second channel.
    if (action !== 'Health') records += level === 'WARN' ? 1 : 2;
  }
  return records;
}

async function runFiles(program: Program): Promise<string[]> {
  await using cluster = await startCluster(['raw', 'events', 'copies', 'shop-2024', 'errors'], 3);
  const random = new Seeded(SEED);
  const count = writeRawLogs(random) + writeAccessLog(random);
  await withAgent(program, 'files', cluster.servers, () => cluster.waitFor(count));
  await cluster.readToEnd();
  return cluster.records
    .sort(
      (a, b) =>
        a.place.localeCompare(b.place) || (a.place === 'raw' ? Number(a.text > b.text) - Number(a.text < b.text) : 0),
    )
    .map(({ place, text }) => `${place} ${text}`);
}

/** Sends to the network sources, and returns their responses. */
async function sendToPorts(): Promise<string[]> {
  for (const index of [1, 2, 3]) await exchange(firstPort + index, '');
  const responses = [await exchange(firstPort, 'hello\r\n\n茶茶茶茶茶茶\n123456789012345\n')];
  responses.push(await exchange(firstPort, '1234567890123456\n'));
  const events = [
    { headers: { topic: 'http', key: 'k', n: 1 }, body: '茶' },
    { headers: { topic: 'http' }, body: '' },
  ];
  for (const body of [JSON.stringify(events), '{"body":']) {
    responses.push(`http ${(await fetch(`http://127.0.0.1:${firstPort + 1}`, { method: 'POST', body })).status}`);
  }
  const lines = write('avro.txt', `${'short\n'.repeat(11)}${'long'.repeat(500)}\n`);
  const avroClient = ['org.apache.flume.client.avro.AvroCLIClient', '-H', '127.0.0.1', '-p', String(firstPort + 2)];
  await promisify(execFile)('java', [
    ...java,
    ...avroClient,
    '-F',
    lines,
    '-R',
    write('avro.headers', 'topic=avro\na=b\n'),
  ]);
  // The unparsable messages come first, because Flume gives them the priority of the previous message.
  const messages = [
    '<13>bare',
    'no priority',
    '<34>Oct  1 22:14:15 web1 su: failed',
    '<165>1 2003-10-11T22:14:15.003Z db.example app - ID47 - text',
  ];
  await exchange(firstPort + 3, `${messages.join('\n')}\n`);
  const socket = dgram.createSocket('udp4');
  for (const message of messages)
    await new Promise((resolve) => socket.send(message, firstPort + 4, '127.0.0.1', resolve));
  socket.close();
  return responses;
}

async function runOthers(program: Program): Promise<string[]> {
  const counts = {
    relay: 5,
    exec: 5,
    spooled: 6,
    netcat: 4,
    http: 2,
    avro: 12,
    syslogtcp: 4,
    syslogudp: 4,
    input: 2,
    copied: 2,
  };
  await using cluster = await startCluster(Object.keys(counts), 1);
  write(
    'spool/spooled',
    Buffer.concat([Buffer.from([0xd6, 0xd0, 0xce, 0xc4]), Buffer.from('\r\n12345678\n123456789\nend')]),
  );
  write('spool/ignored.tmp', 'ignored\n');
  await cluster.client.producer().sendAll('input', [
    { key: 'k', value: 'first', timestamp: START_MS, headers: [{ key: 'trace-id', value: 't1' }] },
    { value: 'second', timestamp: START_MS + 1 },
  ]);
  const responses = await withAgent(program, 'others', cluster.servers, async () => {
    const received = await sendToPorts();
    await cluster.waitFor(Object.values(counts).reduce((sum, count) => sum + count));
    await vi.waitUntil(() => fs.existsSync(path.join(directory, 'spool/spooled.COMPLETED')), WAIT);
    return received;
  });
  await cluster.readToEnd();
  const records = cluster.records.sort(
    (a, b) => a.place.split('-')[0]?.localeCompare(b.place.split('-')[0] ?? '') ?? 0,
  );
  return [
    ...records.map(({ place, text }) => `${place} ${text}`),
    ...responses,
    ...fs.readdirSync(path.join(directory, 'spool')).sort(),
  ];
}

async function takeTurns(): Promise<void> {
  await using cluster = await startCluster(['takeover'], 1);
  let count = 0;
  // The file always ends within a line.
  const append = () => write('app.log', `${count++}\nline `);
  const log = write('app.log', 'line ');
  const position = () =>
    JSON.parse(fs.readFileSync(path.join(directory, 'flume/taildir_position.json'), 'utf8'))[0].pos;
  for (const program of ['Flume', 'kts', 'Flume', 'kts', 'Flume'] as const) {
    for (let index = 0; index < 500; index++) append();
    const writer = setInterval(append, 2);
    await withAgent(program, 'takeover', cluster.servers, async () => {
      await cluster.waitFor(count + 1_000);
      if (program === 'kts') return;
      // Flume repeats a batch that a stop interrupts, so only kts is stopped while lines arrive.
      clearInterval(writer);
      await vi.waitFor(() => expect(position()).toBe(fs.statSync(log).size - 'line '.length), WAIT);
    }).finally(() => clearInterval(writer));
  }
  await cluster.readToEnd();
  const expected = Array.from({ length: count }, (_, index) => JSON.stringify([null, `line ${index}`]));
  expect(cluster.records.map(({ text }) => text)).toEqual(expected);
}

// Kafka's jars show that Java and Maven are available.
describe.skipIf(KAFKA_JARS === undefined)('flume-ng and Apache Flume', () => {
  beforeAll(async () => {
    java = ['-Xmx200m', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-cp', path.join(fetchFlume(), '*')];
    scratch = fs.realpathSync(fs.mkdtempSync(path.join(os.tmpdir(), 'kts-flume-')));
    directory = path.join(scratch, 'run');
    firstPort = await freePortsInARow(5);
    execFileSync(process.execPath, [KTS, 'shims', scratch], { env: { KTS_SOURCE } });
  });

  afterAll(() => fs.rmSync(scratch, { recursive: true, force: true }));

  it(`write the same records from followed files with seed ${SEED}`, async () => {
    const expected = await runFiles('Flume');
    expect(await runFiles('kts')).toEqual(expected);
  });

  it('write the same records and responses from the other sources', async () => {
    const expected = await runOthers('Flume');
    expect(await runOthers('kts')).toEqual(expected);
  });

  it('take turns with one position file, and send each line once', takeTurns);
});
