/** The smaller admin tools in default mode. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Home } from '../server/node-harness.ts';
import { runTool } from '../support/run-tool.ts';

const home = new Home();
let bootstrap: string;

beforeAll(async () => {
  const { node } = await home.start();
  bootstrap = `127.0.0.1:${node.listeners.find(({ name }) => name === 'PLAINTEXT')?.port}`;
  await own(['topics', '--create', 'invoices', '--partitions', '2']);
  await own(['console-producer', 'invoices', '--reader-property', 'parse.key=true'], 'a\t1\na\t2\na\t3\na\t4\n');
});

afterAll(() => home.remove());

const own = (words: readonly string[], stdin = '') => runTool([...words, '--bootstrap-server', bootstrap], { stdin });

describe('delete-records', () => {
  it('accepts the output of get-offsets, and deletes nothing in a dry run', async () => {
    const { stdout: ends } = await own(['get-offsets', 'invoices']);
    const full = ends.includes(':0:4') ? 0 : 1;
    const words = ['delete-records', '--offset-json-file', '-'];
    const rehearsal = await own([...words, '--dry-run'], ends);
    expect(rehearsal.stdout).toContain(`Would delete the records of invoices-${full} before offset 4.\n`);
    expect((await own(['get-offsets', 'invoices', '--time', 'earliest'])).stdout).toBe('invoices:0:0\ninvoices:1:0\n');
    expect((await own(words, ends)).exitCode).toBe(0);
    expect((await own(['get-offsets', 'invoices', '--time', 'earliest'])).stdout).toBe(ends);
  });

  it('reports failed deletions on stderr and in its exit code', async () => {
    const { stdout, stderr, exitCode } = await own(['delete-records', 'invoices:0:0', 'invoices:7:1']);
    expect({ exitCode, stdout }).toMatchObject({ exitCode: 6, stdout: expect.not.stringContaining('invoices-7') });
    expect(stderr).toContain('kts: invoices-7: ');
    expect((await own(['delete-records', 'invoices'])).exitCode).toBe(2);
  });
});

describe('log-dirs', () => {
  it('does not require --describe, and names what does not exist', async () => {
    const [directory] = JSON.parse((await own(['log-dirs', 'invoices', '--output', 'json'])).stdout);
    expect(directory.replicas.map(({ partition }: { partition: number }) => partition).sort()).toEqual([0, 1]);
    expect(directory.totalBytes).toBeGreaterThan(directory.usableBytes);
    expect(await own(['log-dirs', '--broker-list', '9'])).toMatchObject({
      exitCode: 3,
      stderr: expect.stringContaining('there is no broker 9'),
    });
    expect(await own(['log-dirs', 'invoice'])).toMatchObject({
      exitCode: 3,
      stdout: '',
      stderr: "kts: there is no topic 'invoice'\n     did you mean invoices?\n",
    });
  });
});

describe('groups', () => {
  it('lists groups of every type', async () => {
    const offsets = ['--group', 'billing', '--topic', 'invoices', '--to-earliest', '--execute'];
    await own(['consumer-groups', '--reset-offsets', ...offsets]);
    expect(JSON.parse((await own(['groups', '--output', 'json'])).stdout)).toEqual([
      { group: 'billing', type: 'Classic', protocol: null, state: 'Empty' },
    ]);
    expect((await own(['groups', '--share'])).stdout).not.toContain('billing');
    const { exitCode, stderr } = await own(['groups', '--group-type', 'shared']);
    expect({ exitCode, stderr }).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining("invalid group type 'shared'"),
    });
  });
});

describe('transactions', () => {
  it('reports an unknown transactional id', async () => {
    expect((await own(['transactions', 'list', '--output', 'json'])).stdout).toBe('[]\n');
    const { exitCode, stderr } = await own(['transactions', 'describe', '--transactional-id', 'a']);
    expect({ exitCode, stderr }).toMatchObject({
      exitCode: 3,
      stderr: expect.stringContaining("no transactional id 'a'"),
    });
  });

  it('lists the producers of a partition, and finds no hanging transaction', async () => {
    const words = ['--topic', 'invoices', '--partition', '0'];
    const producers = await own(['transactions', 'describe-producers', ...words, '--output', 'json']);
    expect(JSON.parse(producers.stdout)).toBeInstanceOf(Array);
    expect((await own(['transactions', 'find-hanging', ...words, '--output', 'json'])).stdout).toBe('[]\n');
    expect((await own(['transactions', 'abort', ...words, '--start-offset', '3'])).exitCode).toBe(3);
    const elsewhere = await own(['transactions', 'describe-producers', ...words, '--broker-id', '7']);
    expect(elsewhere.stderr).toContain('there is no broker 7');
    const mistyped = await own(['transactions', 'find-hanging', '--topic', 'invoice', '--output', 'json']);
    expect(mistyped).toMatchObject({ exitCode: 3, stderr: expect.stringContaining("there is no topic 'invoice'") });
  });
});

describe('client-metrics', () => {
  it('creates, describes and deletes a subscription named by a positional argument', async () => {
    const settings = ['--interval', '10000', '--match', 'client_id=billing.*'];
    expect((await own(['client-metrics', '--alter', 'billing', ...settings])).exitCode).toBe(0);
    expect(JSON.parse((await own(['client-metrics', '--list', '--output', 'json'])).stdout)).toEqual([
      { name: 'billing', 'interval.ms': '10000', match: 'client_id=billing.*', metrics: '' },
    ]);
    expect((await own(['client-metrics', '--delete', 'billing', '--dry-run'])).stdout).toBe('Would delete billing.\n');
    expect((await own(['client-metrics', '--delete', 'billing'])).exitCode).toBe(0);
    expect((await own(['client-metrics', '--delete', 'billing'])).exitCode).toBe(3);
  });
});

describe('share-groups', () => {
  it('names an unknown group', async () => {
    expect(await own(['share-groups', '--list'])).toMatchObject({ exitCode: 0, stdout: '' });
    const { exitCode, stderr } = await own(['share-groups', '--describe', 'jobs']);
    expect(exitCode).toBe(3);
    expect(stderr).toContain("kts: there is no share group 'jobs'");
  });
});

describe('streams-application-reset', () => {
  it('resets an application and deletes its internal topics', async () => {
    for (const topic of ['clicks', 'app-counts-changelog', 'app-notes']) await own(['topics', '--create', topic]);
    await own(['console-producer', 'clicks'], 'a\nb\nc\n');
    const words = ['streams-application-reset', 'app', '--input-topics', 'clicks', '--to-offset', '2'];
    const rehearsal = await own([...words, '--dry-run']);
    expect(rehearsal.stdout).toContain('Topic: clicks Partition: 0 Offset: 2\n');
    expect((await own(['consumer-groups', '--describe', 'app'])).exitCode).toBe(3);
    expect((await own(words)).stdout).toContain('Deleting inferred internal topics [app-counts-changelog]\n');
    expect((await own(['consumer-groups', '--describe', 'app'])).stdout).toMatch(/^app +clicks +0 +2 +3 +1 /m);
    const left = (await own(['topics', '--list'])).stdout;
    expect(left).toContain('app-notes');
    expect(left).not.toContain('app-counts-changelog');
  });

  it('applies only the file rows for the application and its input topics', async () => {
    const words = ['streams-application-reset', 'app', '--input-topics', 'clicks', '--dry-run', '--from-file', '-'];
    const mixed = await own(words, 'other,clicks,0,1\napp,clicks,0,3\n');
    expect(mixed.stdout.match(/^Topic: .*/gm)).toEqual(['Topic: clicks Partition: 0 Offset: 3']);
    expect(await own(words, 'clicks,0,3\ninvoices,0,0\n')).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining('invoices-0, which does not belong to an input topic'),
    });
  });

  it('keeps the topics of another application whose id has the same prefix', async () => {
    const [mine, others] = ['pay-v2-changelog', 'pay-v2-sums-changelog'];
    for (const topic of [mine, others]) await own(['topics', '--create', topic]);
    const offsets = ['--group', 'pay-v2', '--topic', 'invoices', '--to-earliest', '--execute'];
    await own(['consumer-groups', '--reset-offsets', ...offsets]);
    const { stdout } = await own(['streams-application-reset', 'pay']);
    expect(stdout).toContain(`Keeping topics of other applications; use --internal-topics to delete them [${others}]`);
    expect(stdout).toContain(`Deleting inferred internal topics [${mine}]\n`);
    const left = (await own(['topics', '--list'])).stdout;
    expect([left.includes(mine), left.includes(others)]).toEqual([false, true]);
    const named = await own(['streams-application-reset', 'pay', '--internal-topics', others]);
    expect(named.stdout).toContain(`Deleting specified internal topics [${others}]\n`);
  });
});

describe('replica-verification', () => {
  it('compares the existing records once', async () => {
    const { stdout, exitCode } = await own(['replica-verification', '--topics-include', 'clicks', '--once']);
    expect({ exitCode, stdout }).toMatchObject({
      exitCode: 0,
      stdout: expect.stringMatching(/: compared 1 partition\n$/),
    });
  });
});

describe('streams-groups', () => {
  it('reports an unknown group in one line', async () => {
    expect(await own(['streams-groups', '--list'])).toMatchObject({ exitCode: 0, stdout: '' });
    const { exitCode, stderr } = await own(['streams-groups', '--describe', 'app', '--members']);
    expect(exitCode).toBe(3);
    expect(stderr).toMatch(/^kts: there is no streams group 'app'/);
  });
});
