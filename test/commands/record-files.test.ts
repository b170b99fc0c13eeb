/** `export` and `import` against the embedded broker: what leaves a topic comes back to one, and nothing is lost quietly. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Broker, startBroker } from '../../src/entry/broker.ts';
import { type Client, connect } from '../../src/entry/client.ts';
import { runTool, type ToolOptions } from '../support/run-tool.ts';

let broker: Broker;
let client: Client;
let env: Record<string, string>;
let folder: string;

const kts = (words: readonly string[], options: ToolOptions = {}) => runTool(words, { env, ...options });
/** The records without what the new topic decides. */
const records = (stdout: string) =>
  stdout
    .trimEnd()
    .split('\n')
    .map((line) => ({ ...JSON.parse(line), topic: undefined, offset: undefined }))
    .map((record) => JSON.stringify(record))
    .sort();

beforeAll(async () => {
  broker = await startBroker();
  env = { KTS_BOOTSTRAP_SERVER: broker.bootstrapServers };
  client = connect({ bootstrapServers: broker.bootstrapServers });
  folder = mkdtempSync(join(tmpdir(), 'kts-files-'));
  await kts(['topics', '--create', 'orders', '--partitions', '3']);
  await kts(['topics', '--create', 'payments']);
  await using producer = client.producer();
  const bytes = Buffer.from([0xff, 0, 0x80]);
  await producer.sendAll('orders', [
    ...Array.from({ length: 30 }, (_, i) => ({ partition: i % 3, key: `k${i}`, value: `v${i}`, timestamp: 1_000 + i })),
    { partition: 1, key: bytes, value: null, headers: [{ key: 'h', value: bytes }], timestamp: 7 },
  ]);
  await producer.sendAll('payments', [{ value: 'paid' }]);
});

afterAll(async () => {
  await client?.close();
  await broker?.stop();
  if (folder !== undefined) rmSync(folder, { recursive: true, force: true });
});

describe('what was exported', () => {
  it.each(['plain.json', 'packed.json.gz', 'packed.json.zst'])('comes back from %s as it was', async (name) => {
    const file = join(folder, name);
    const written = await kts(['export', 'orders', '--file', file]);
    expect(written).toMatchObject({ exitCode: 0, stdout: '' });
    expect(written.stderr).toContain(`kts: 31 records of orders in ${file} (`);
    const copy = `copy-${name.replaceAll('.', '-')}`;
    const read = await kts(['import', '--topic', copy, '--partitions', '3', file]);
    expect(read).toMatchObject({ exitCode: 0, stdout: '' });
    expect(read.stderr).toBe(`kts: created topic ${copy} with 3 partitions\nkts: stored 31 records in ${copy}\n`);
    expect(records((await kts(['export', copy])).stdout)).toEqual(records((await kts(['export', 'orders'])).stdout));
  });

  it('may be of several topics, which are found again', async () => {
    const { stdout } = await kts(['export', 'orders', 'payments']);
    const run = await kts(['import'], { stdin: stdout });
    expect(run.stderr).toBe('kts: stored 32 records in orders (31), payments (1)\n');
    expect((await kts(['grep', '-c', 'paid', 'payments'])).stdout).toBe('2\n');
  });

  it('replaces a file only when all of it is there', async () => {
    const file = join(folder, 'kept.json.gz');
    await kts(['export', 'payments', '--file', file]);
    expect(gunzipSync(readFileSync(file)).toString()).toContain('"paid"');
    expect((await kts(['export', 'nowhere', '--file', file])).exitCode).toBe(3);
    expect(readdirSync(folder).filter((name) => name.endsWith('.part'))).toEqual([]);
    expect((await kts(['export', 'payments', '--file', join(folder, 'no', 'place')])).stderr).toContain(
      'cannot be written',
    );
  });
});

it('the file never takes the place of a device, a pipe or a directory', async () => {
  const pipe = join(folder, 'pipe');
  execFileSync('mkfifo', [pipe]);
  for (const path of [pipe, folder]) {
    const run = await kts(['export', 'payments', '--file', path]);
    expect(run).toMatchObject({ exitCode: 2, stderr: expect.stringContaining(`${path} is `) });
  }
  expect(statSync(pipe).isFIFO()).toBe(true);
  rmSync(pipe);
});

describe('import', () => {
  it('names the lines that are no records, stores the others, and ends with 6', async () => {
    const stdin = '{"value":"a"}\n\n{"value":\n{"value":"b"}\n{"vaule":"c"}\n{"value":"d"}';
    const run = await kts(['import', '--topic', 'payments'], { stdin });
    expect(run.exitCode).toBe(6);
    expect(run.stderr.split('\n').slice(0, -1)).toEqual([
      expect.stringMatching(/^kts: standard input, line 3 is not JSON: /),
      'kts: standard input, line 5 has no "value"',
      'kts: stored 3 records in payments',
      'kts: 2 lines were no records',
      '     the lines are named above; the others are stored',
    ]);
  });

  it('counts what the brokers refuse', async () => {
    await kts(['topics', '--create', 'small', '--config', 'max.message.bytes=200']);
    const stdin = `{"value":"a"}\n{"value":"${'x'.repeat(999)}"}\n`;
    const run = await kts(['import', '--topic', 'small'], { stdin });
    expect(run.exitCode).toBe(6);
    expect(run.stderr).toContain('kts: standard input, line 2 was not stored: ');
    expect(run.stderr).toContain('kts: 1 record was not acknowledged\n');
  });

  it('refuses only the lines whose topic cannot be', async () => {
    const stdin = '{"topic":"bad/name","value":"a"}\n{"topic":"payments","value":"b"}\n';
    const run = await kts(['import'], { stdin });
    expect(run.exitCode).toBe(6);
    expect(run.stderr).toMatch(/line 1 was not stored: .*bad\/name/);
    expect(run.stderr).toContain('kts: stored 1 record in payments\n');
    const all = await kts(['import', '--topic', 'bad/name'], { stdin });
    expect(all).toMatchObject({ exitCode: 4, stderr: expect.stringContaining("'bad/name'") });
  });

  it('ends with 6 when a damaged file was stored in part', async () => {
    const file = join(folder, 'cut.json.gz');
    const whole = gzipSync(Array.from({ length: 999 }, (_, i) => `{"value":"${i}"}\n`).join(''));
    writeFileSync(file, whole.subarray(0, -12));
    const run = await kts(['import', '--topic', 'payments', file]);
    expect(run).toMatchObject({ exitCode: 6, stderr: expect.stringContaining('is compressed and damaged') });
  });

  it('stops with the file in hand, and says where', async () => {
    const files = ['first.json', 'second.json'].map((name) => join(folder, name));
    for (const file of files) writeFileSync(file, '{"value":"a"}\n');
    let isOver = false;
    const onStart = (stop: (why: 'SIGINT') => void) => {
      stop('SIGINT');
      if (!isOver) setImmediate(onStart, stop);
    };
    const run = await kts(['import', '--topic', 'stopped', ...files], { onStart });
    expect(run.exitCode).toBe(130);
    expect(run.stderr).not.toContain('second.json');
    const empty = await kts(['import', '--topic', 'stopped'], { onStart, isInputOpen: true });
    isOver = true;
    expect(empty.stderr).toContain('stopped before the first line of standard input');
  });

  it('stops early at a file of another kind', async () => {
    const file = join(folder, 'other.csv');
    writeFileSync(file, 'id;name\n'.repeat(1000));
    const run = await kts(['import', '--topic', 'payments', file]);
    expect(run).toMatchObject({ exitCode: 2 });
    expect(run.stderr).toContain('these are no records');
  });

  it('says when a partition is not there', async () => {
    const stdin = '{"value":"a","partition":5,"key":"k"}\n{"value":"a","partition":6,"key":"k"}\n';
    const run = await kts(['import', '--topic', 'payments'], { stdin });
    expect(run.exitCode).toBe(0);
    expect(run.stderr).toContain('payments has no partition 5: such records go where their keys send them');
    expect(run.stderr.match(/no partition/g)).toHaveLength(1);
  });

  it.each([
    [['import', 'nowhere.json'], 3, 'there is no file nowhere.json'],
    [['import', '.'], 2, 'is a directory'],
    [['import', '--partitions', '0'], 2, '--partitions takes a number from 1 on'],
  ])('refuses %j', async (words, exitCode, text) => {
    const run = await kts(words);
    expect(run.exitCode).toBe(exitCode);
    expect(run.stderr).toContain(text);
  });
});
