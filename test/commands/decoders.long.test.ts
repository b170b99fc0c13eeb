/** The commands that read records with a chosen decoder, or with a filter that cannot order some of them. */
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Broker, startBroker } from '../../src/entry/broker.ts';
import { connect, serdes } from '../../src/entry/client.ts';
import { runTool } from '../support/run-tool.ts';

let broker: Broker;

const kts = (...args: string[]) => runTool(args, { env: { KTS_BOOTSTRAP_SERVER: broker.bootstrapServers } });
const sql = (query: string, ...args: string[]) => kts('sql', query, '--output', 'csv', ...args);
const long = (number: bigint) => serdes.long.serialize('', number);

beforeAll(async () => {
  broker = await startBroker();
  await using client = connect({ bootstrapServers: broker.bootstrapServers });
  const producer = client.producer();
  await producer.sendAll('counts', [
    { key: long(1n), value: long(5n) },
    { key: long(2n), value: long(9_007_199_254_740_993n) },
    { key: long(1n), value: long(10n) },
  ]);
  const event = (level: string) => JSON.stringify({ host: 'a', message: JSON.stringify({ level, ms: 7 }) });
  await producer.sendAll('events', [{ value: gzipSync(event('error')) }, { value: event('info') }]);
  await producer.sendAll('misfits', [{ value: long(1n) }, { value: 'n/a' }, { value: 'none' }]);
  const calls = [950, '', 5, 'n/a', 990].map((ms, id) => ({
    value: JSON.stringify({ id: id === 2 ? 'guest' : id, ms }),
  }));
  await producer.sendAll('calls', calls);
});

afterAll(() => broker?.stop());

describe('decoders', () => {
  const longs = ['--key-decoder', 'int64', '--value-decoder', 'int64'];

  it('let a query add up Long keys and values exactly', async () => {
    const { stdout, exitCode } = await sql('select sum(key), sum(value) from latest(counts)', ...longs);
    expect([stdout.split(/\r?\n/)[1], exitCode]).toEqual(['3,9007199254741003', 0]);
  });

  it('unpack gzipped values and JSON in strings, beside plain values', async () => {
    const { stdout, exitCode } = await sql('select sum(message.ms) from events', '--value-decoder', 'nested-json');
    expect([stdout.split(/\r?\n/)[1], exitCode]).toEqual(['14', 0]);
    const found = await kts('grep', '-c', '--value-decoder', 'gzip', '--where', 'value.host = a', 'events');
    expect([found.stdout, found.exitCode]).toEqual(['2\n', 0]);
  });

  it('are suggested for gzipped values', async () => {
    expect((await kts('grep', '--where', 'value.host = a', 'events')).stderr).toContain('--value-decoder gzip');
  });

  it('are suggested by a query that cannot read some fields', async () => {
    expect(await sql('select count(host) from events')).toMatchObject({
      stderr: expect.stringMatching(/1 record, first at events:0:0.*--value-decoder gzip/),
      exitCode: 6,
    });
    expect((await sql('select message.ms from events')).stderr).toContain('--value-decoder nested-json');
    expect((await sql('select sum(value) from counts')).stderr).toContain('--value-decoder int64');
  });

  it('let a query rank Long values', async () => {
    const { stdout } = await sql('select value from counts order by value desc', ...longs);
    expect(stdout.split(/\s+/).slice(1, 4)).toEqual(['9007199254740993', '10', '5']);
  });

  it('give an export its columns', async () => {
    const { stdout } = await kts('export', 'events', '--format', 'csv', '--value-decoder', 'nested-json');
    expect(stdout).toMatch(/host,message\.level,message\.ms\r?\n.*,a,error,7\r?\n.*,a,info,7\r?\n$/);
  });

  it('change the JSON lines of an export only with --decode', async () => {
    expect((await kts('export', 'counts', ...longs)).stderr).toContain('--key-decoder requires --decode');
    expect((await kts('export', 'counts', '--decode', ...longs)).stdout).toContain('"key":"1","value":"5"');
  });

  it('work in the console consumer', async () => {
    const { stdout } = await kts('console-consumer', 'counts', '--from', 'earliest', '--to', 'latest', ...longs);
    expect(stdout).toBe('5\n9007199254740993\n10\n');
  });

  it('count the values that do not fit', async () => {
    const { stderr, exitCode } = await sql('select value from misfits', '--value-decoder', 'int64');
    expect(stderr).toContain('2 records read as stored, because the decoder does not fit; the first is misfits:0:1');
    expect(exitCode).toBe(6);
  });
});

describe('a filter on untidy records', () => {
  const slow = ['--where', 'value.ms > 900'];
  const SKIPPED =
    'kts: 2 records skipped, because the filter cannot order a value; the first is calls:0:1: cannot compare value.ms "" with 900\n';

  it('finds equal and unequal values among those of other types', async () => {
    expect(await kts('grep', '-c', '--where', 'value.id = 4', 'calls')).toMatchObject({ stdout: '1\n', exitCode: 0 });
    expect(await kts('grep', '-c', '--where', 'value.id != 4', 'calls')).toMatchObject({ stdout: '4\n', exitCode: 0 });
  });

  it.each([
    [
      ['grep', '--values'],
      ['950', '990'],
    ],
    [['grep', '--values', '-v'], ['5']],
    [
      ['tail', '--values'],
      ['950', '990'],
    ],
    [
      ['console-consumer', '--from', 'earliest', '--to', 'latest'],
      ['950', '990'],
    ],
    [
      ['export', '--format', 'csv'],
      ['950', '990'],
    ],
  ])('skips and counts what it cannot order in %j', async (command, values) => {
    const { stdout, stderr, exitCode } = await kts(...command, 'calls', ...slow);
    expect(stdout.match(/\d+(?=\}?\r?$)/gm)).toEqual(values);
    expect(stderr).toContain(SKIPPED);
    expect(exitCode).toBe(6);
  });

  it('finishes a copy, which then copies nothing twice', async () => {
    const first = await kts('copy', 'calls', 'slow', ...slow);
    expect(first.stderr).toContain(SKIPPED);
    expect(first.stderr).toContain('if you change the filter or its decoding, copy to a new topic');
    expect(first.stderr).not.toMatch(/try\(|resume/);
    expect([first.exitCode, (await kts('copy', 'calls', 'slow', ...slow)).exitCode]).toEqual([6, 0]);
    expect((await kts('grep', '-c', 'ms', 'slow')).stdout).toBe('2\n');
  });
});
