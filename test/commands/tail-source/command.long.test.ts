/** `tail-source` and `tailFiles` with real files and an embedded broker. */
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { gzipSync, zstdCompressSync } from 'node:zlib';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { type Broker, startBroker } from '../../../src/entry/broker.ts';
import { connect, tailFiles } from '../../../src/entry/client.ts';
import { runTool } from '../../support/run-tool.ts';

const root = fs.realpathSync(fs.mkdtempSync(path.join(os.tmpdir(), 'kts-tail-')));
const WAIT = { timeout: 100_000, interval: 20 };
let broker: Broker;
let topics = 0;

beforeAll(async () => {
  broker = await startBroker();
});

afterAll(async () => {
  await broker.stop();
  fs.rmSync(root, { recursive: true });
});

async function setUp(configs: Record<string, string> = {}, at = broker, partitions = 1) {
  const topic = `logs-${++topics}`;
  const directory = path.join(root, topic);
  const [log, positionFile] = [path.join(directory, 'app.log'), path.join(directory, 'positions.json')];
  const servers = ['--bootstrap-server', at.bootstrapServers];
  fs.mkdirSync(directory);
  await using admin = connect({ bootstrapServers: at.bootstrapServers, logger: null });
  await admin.createTopics([{ name: topic, partitions, configs }]);
  const run = (...more: string[]) =>
    runTool([
      'tail-source',
      ...servers,
      '--topic',
      topic,
      '--position-file',
      positionFile,
      `${directory}/*.log`,
      ...more,
    ]);
  /** Returns all committed records. A tombstone marks their end. */
  const records = async () => {
    await using reader = connect({ bootstrapServers: at.bootstrapServers, logger: null });
    const { offset } = await reader.producer().send({ topic, value: null });
    const consumer = reader.consumer({ offsetReset: 'earliest', readCommitted: true });
    consumer.assign([{ topic, partition: 0 }]);
    const all = [];
    while (all.at(-1)?.offset !== offset) all.push(...(await consumer.poll(100)));
    return all.filter(({ value }) => value !== null);
  };
  const lines = async (encoding: BufferEncoding = 'utf8') =>
    (await records()).map(({ value }) => value?.toString(encoding));
  const options = { client: { 'bootstrap.servers': at.bootstrapServers }, files: [log], topic, positionFile };
  const append = (content: string | Buffer) => fs.appendFileSync(log, content);
  return {
    log,
    positionFile,
    run,
    once: (...more: string[]) => run('--once', ...more),
    records,
    lines,
    options,
    append,
  };
}

it('keeps bytes, and holds back a partial line', async () => {
  const { append, once, lines } = await setUp();
  append(Buffer.from('\xef\xbb\xbfa \r\n\n\xff\xd6\npar', 'latin1'));
  expect((await once()).stderr).toContain('offset 11: the last line has no line ending yet');
  append('tial\n');
  expect((await once()).exitCode).toBe(0);
  expect(await lines('latin1')).toEqual(['\xef\xbb\xbfa ', '', '\xff\xd6', 'partial']);
});

it('finds what was rotated while it was stopped', async () => {
  const { log, append, once, lines } = await setUp();
  fs.writeFileSync(`${log}.9`, 'old\n');
  append('1\n');
  await once();
  append('2\n');
  fs.writeFileSync(`${log}.3.gz`, gzipSync(fs.readFileSync(log)));
  fs.writeFileSync(`${log}.2.zst`, zstdCompressSync('3\n'));
  fs.writeFileSync(log, '4\n');
  await once();
  append('5\nunfinished');
  fs.renameSync(log, path.join(path.dirname(log), 'other-name'));
  append('6\n');
  await once();
  expect(await lines()).toEqual(['1', '2', '3', '4', '5', 'unfinished', '6']);
});

it("shares Flume's position file, and reads again only with a new one and --from-beginning", async () => {
  const { log, positionFile, append, once, run, lines } = await setUp();
  const flumeAt = (pos: number) => `[{"inode":${fs.statSync(log).ino},"pos":${pos},"file":"${log}"}]`;
  append('1\n2\n');
  fs.writeFileSync(positionFile, flumeAt(2));
  expect((await run('--dry-run')).stdout).toBe(`${log}: from offset 2, 2 bytes to send\n`);
  await once();
  expect(fs.readFileSync(positionFile, 'utf8')).toBe(flumeAt(4));
  append('3\n4\n');
  fs.writeFileSync(positionFile, flumeAt(6));
  await once();
  for (const length of [20, 0]) {
    fs.truncateSync(positionFile, length);
    await once();
  }
  fs.rmSync(positionFile);
  await once();
  expect(await lines()).toEqual(['2', '4']);
  fs.rmSync(positionFile);
  await once('--from-beginning');
  await once('--from-beginning');
  expect(await lines()).toEqual(['2', '4', '1', '2', '3', '4']);
});

it('skips existing lines only on the first start', async () => {
  const { log, append, once, lines } = await setUp();
  append('old\nhal');
  await once('--from-end');
  append('f\n');
  fs.renameSync(log, `${log}.1`);
  append('new\n');
  await once('--from-end');
  expect(await lines()).toEqual(['half', 'new']);
});

it.each(['split', 'truncate', 'skip'])('reports long lines and applies --long-lines %s', async (policy) => {
  const { log, append, once, lines } = await setUp({ 'max.message.bytes': '300000' });
  const long = ['é'.repeat(200_000), '中'.repeat(1_000_000)];
  append(`a\n${long[0]}\n${long[1]}\nb\n`);
  const { stderr } = await once('--long-lines', policy);
  expect(stderr).toContain(`${log}, offset 2: a line of 400000 bytes exceeds`);
  expect(stderr).toContain(`${log}, offset 400003: a line of more than`);
  const [first, ...pieces] = await lines();
  expect([first, pieces.pop()]).toEqual(['a', 'b']);
  if (policy === 'split') expect(pieces.join('') === long.join('')).toBe(true);
  else expect(pieces.map((piece) => [...new Set(piece)].join(''))).toEqual(policy === 'skip' ? [] : ['é', '中']);
});

it.each([
  ['gbk', Buffer.from('3120d6d00d0a206174200a3220cec40a', 'hex')],
  ['utf-16le', Buffer.from('\ufeff1 中\r\n at \n2 文\n', 'utf16le')],
])('converts %s, joins lines, and adds keys and headers', async (encoding, content) => {
  const { append, once, records } = await setUp();
  append(content);
  await once('--encoding', encoding, '--multiline-start', '^\\d', '--key-regex', '^(\\d) ', '--header', 'from={file}');
  expect((await records()).map(({ key, value, headers }) => `${key}|${value}|${headers[0]?.value}`)).toEqual([
    '1|1 中\r\n at |app.log',
    '2|2 文|app.log',
  ]);
});

it("reads container logs with the runtime's headers, and leaves out excluded files", async () => {
  const { log, append, once, records } = await setUp();
  const time = '2026-01-31T10:00:00Z';
  fs.writeFileSync(log.replace('app.log', 'debug.log'), `${time} stdout F excluded\n`);
  for (const more of [[], ['--header', 'from={file}']]) {
    append(`${time} stderr P a\n${time} stderr F b\n`);
    await once('--container-logs', '--exclude', 'debug.*', ...more);
  }
  expect((await records()).map(({ value, headers }) => `${value} ${headers.map((header) => header.value)}`)).toEqual([
    `ab stderr,${time}`,
    `ab stderr,${time},app.log`,
  ]);
  expect(await once('--exclude', '*')).toMatchObject({
    exitCode: 3,
    stderr: expect.stringContaining('--exclude leaves'),
  });
});

it('follows a file through its deletion, and locks the position file', async () => {
  const { log, append, once, lines, options } = await setUp();
  append('1\n');
  const collector = tailFiles(options);
  await vi.waitUntil(() => collector.status().lines === 1, WAIT);
  expect(await once()).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('another collector is using') });
  append('2\n');
  fs.rmSync(log);
  append('3\n');
  await vi.waitUntil(() => collector.status().lines === 3, WAIT);
  await collector.stop();
  expect(await lines()).toEqual(['1', '2', '3']);
});

it('commits nothing of a transaction in which the route throws', async () => {
  const { append, once, lines, options } = await setUp();
  append('1\n2\n');
  const route = (line: Buffer) => ({ value: String(line) === '2' ? JSON.parse('{') : line });
  await expect(tailFiles({ ...options, route }).done).rejects.toThrow('app.log, offset 2: the line cannot be routed');
  await once();
  expect(await lines()).toEqual(['1', '2']);
});

it.each([
  ['--transactional-id', '*', 'denies transactions'],
  ['--topic', '_kts-tail-positions', 'create, read and write the topic _kts-tail-positions'],
])('delivers at least once if an ACL denies %s %s', async (option, name, reason) => {
  const authorizer = { 'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer' };
  await using strict = await startBroker({ properties: { ...authorizer, 'allow.everyone.if.no.acl.found': 'true' } });
  const deny = ['--add', '--deny-principal', 'User:ANONYMOUS', '--operation', 'Write', option, name];
  await runTool(['acls', '--bootstrap-server', strict.bootstrapServers, ...deny]);
  const { append, once, lines } = await setUp({}, strict);
  append('1\n');
  expect((await once('--delivery', 'exactly-once')).exitCode).toBe(4);
  expect((await once()).stderr).toMatch(new RegExp(`${reason}.*delivering at least once`));
  await once();
  expect(await lines()).toEqual(['1']);
});

it('delivers at least once if the cluster has too few brokers for a transaction coordinator', async () => {
  await using small = await startBroker({ properties: { 'transaction.state.log.replication.factor': '3' } });
  const { append, once, lines } = await setUp({}, small);
  append('1\n');
  const { stderr } = await once('--command-property', 'max.block.ms=2000');
  expect(stderr).toMatch(/no transaction coordinator.*delivering at least once/);
  expect(await lines()).toEqual(['1']);
});

it('uses one partition per file, and all partitions with --spread', async () => {
  for (const more of [[], ['--spread']]) {
    const { append, once, options } = await setUp({}, broker, 3);
    append(`${'x'.repeat(99)}\n`.repeat(1_000));
    await once('--command-property', 'batch.size=1000', ...more);
    const offsets = ['get-offsets', '--bootstrap-server', broker.bootstrapServers, '--topic', options.topic];
    const { stdout } = await runTool(offsets);
    expect(stdout.match(/:[1-9]\d*$/gm)).toHaveLength(more.length === 0 ? 1 : 3);
  }
});

it.each([
  [['--encoding', 'klingon'], 2, "unknown encoding 'klingon'"],
  [['--multiline-start', '('], 2, "invalid regex '('"],
  [['--long-lines', 'drop'], 2, 'use split, truncate or skip'],
  [['--exclude', '[9-0]'], 2, "invalid glob '[9-0]'"],
  [['--container-logs', '--encoding', 'gbk'], 2, 'cannot be combined'],
  [[root], 2, 'is a directory'],
  [[], 3, 'no file was found'],
])('rejects %j', async (argv, exitCode, message) => {
  const { once } = await setUp();
  expect(await once(...argv)).toMatchObject({ exitCode, stderr: expect.stringContaining(message) });
});

it.each([
  ['replaced after it was sent', 'a\n', 'app.log', 0],
  ['deleted with unsent bytes', 'a\nb', 'next.log', 6],
  ['deleted after it was sent', 'a\n', 'next.log', 0],
])('tells by the exit code of --once whether lines are lost in a log that was %s', async (_, text, next, exitCode) => {
  const { log, append, once, lines } = await setUp();
  append(text);
  await once();
  fs.rmSync(log);
  fs.writeFileSync(path.join(path.dirname(log), next), 'c\n');
  expect(await once()).toMatchObject({ exitCode, stderr: expect.stringContaining('truncated or deleted') });
  expect(await once()).toMatchObject({ exitCode: 0 });
  expect(await lines()).toEqual(['a', 'c']);
});
