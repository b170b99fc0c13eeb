/** `consumer-groups --delete` by pattern and age, `transactions delete` and `cluster memory`. */
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { deleteIdle, type IdlePreview, previewIdle } from '../../src/admin/idle-state.ts';
import { connect } from '../../src/entry/client.ts';
import { startCluster } from '../../src/entry/testing.ts';
import { nodeRuntime } from '../../src/runtime/node/node-runtime.ts';
import { runTool, type ToolOptions } from '../support/run-tool.ts';

type Cluster = Awaited<ReturnType<typeof startCluster>>;

const TERMINAL = { columns: 100, rows: 24 };
let open: Cluster;
let secured: Cluster;

const connectTo = (cluster: Cluster) => connect({ ...cluster.clientSettings().kts, logger: null });
const run = (line: string, options: ToolOptions = {}) =>
  runTool([...line.split(' '), '--bootstrap-server', open.bootstrapServers], options);
const runAs = (user: string, line: string) =>
  runTool([
    ...line.split(' '),
    ...Object.entries(secured.clientSettings(user).java).flatMap(([key, value]) =>
      key === 'bootstrap.servers' ? ['--bootstrap-server', value] : ['--command-property', `${key}=${value}`],
    ),
  ]);
const numbered = (prefix: string, count: number) => Array.from({ length: count }, (_, index) => `${prefix}${index}`);

async function useGroups(ids: readonly string[], cluster = open): Promise<void> {
  await using client = connectTo(cluster);
  for (const id of ids) await client.admin.alterGroupOffsets(id, [{ topic: 'orders', partition: 0, offset: 0 }]);
}

async function useTransactionalIds(ids: readonly string[], cluster = open): Promise<void> {
  await using client = connectTo(cluster);
  for (const transactionalId of ids) await client.producer({ transactionalId }).initTransactions();
}

async function groupsLike(prefix: string, cluster = open): Promise<string[]> {
  await using client = connectTo(cluster);
  const ids = (await client.admin.listGroups()).map(({ id }) => id);
  return ids.filter((id) => id.startsWith(prefix)).sort();
}

async function withFault(rule: Parameters<Cluster['addFault']>[0]): Promise<void> {
  const fault = await open.addFault(rule);
  onTestFinished(async () => void (await fault.remove()));
}

beforeAll(async () => {
  open = await startCluster({ brokers: 2, topics: { orders: {} }, timeoutMs: 60_000 });
  secured = await startCluster({
    sasl: 'plain',
    users: ['team'],
    topics: { orders: {} },
    acls: [
      { user: 'team', cluster: true, operations: ['DescribeConfigs'] },
      { user: 'team', group: 'job-own', operations: ['Delete'] },
      { user: 'team', group: 'job-seen', operations: ['Describe'] },
      { user: 'team', transactionalId: 'job-own', operations: ['Write'] },
      { user: 'team', transactionalId: 'job-seen', operations: ['Describe'] },
    ],
    timeoutMs: 60_000,
  });
}, 120_000);

afterAll(() => Promise.all([open?.stop(), secured?.stop()]));

describe('consumer-groups --delete', () => {
  it('deletes by pattern on all brokers, but only with --force in a script', async () => {
    await useGroups([...numbered('report.', 12), 'reports']);
    const dryRun = await run('consumer-groups --delete report.* --dry-run');
    expect(dryRun.stdout).toMatch(/^Would delete 12 groups:\n(?: {2}report\.\d+\n){12}$/);
    expect(await run('consumer-groups --delete report.*')).toMatchObject({
      exitCode: 2,
      stderr: expect.stringMatching(/Selected 12 groups.*nothing was changed.*--force/s),
    });
    expect(await groupsLike('report')).toHaveLength(13);
    const { stdout, exitCode } = await run('consumer-groups --delete report.* --force --json');
    expect([exitCode, JSON.parse(stdout)]).toMatchObject([0, { dryRun: false, count: 12, deniedCount: 0 }]);
    expect(await groupsLike('report')).toEqual(['reports']);
  });

  it('asks on a terminal, and escapes the names', async () => {
    await useGroups(['asked-\u001b[2J']);
    const declined = await run('consumer-groups --delete asked-*', { terminal: TERMINAL, stdin: 'n\n' });
    expect(declined.stderr).toMatch(/asked-\\x1b\[2J\n.*Delete 1 group\? .*cancelled/s);
    expect(await groupsLike('asked')).toHaveLength(1);
    await run('consumer-groups --delete asked-*', { terminal: TERMINAL, stdin: 'y\n' });
    expect(await groupsLike('asked')).toEqual([]);
  });

  it('keeps a group with members', async () => {
    await useGroups(['busy-idle']);
    await using client = connectTo(open);
    await client.producer().send({ topic: 'orders', value: 'x' });
    await using consumer = client.consumer({ groupId: 'busy-live', offsetReset: 'earliest' });
    consumer.subscribe(['orders']);
    while ((await consumer.poll(100)).length === 0);
    expect((await run('consumer-groups --delete busy-* --force')).stdout).toBe('Deleted 1 group:\n  busy-idle\n');
    expect(await groupsLike('busy')).toEqual(['busy-live']);
  });

  it("measures the age with the broker's clock, and says that a pattern selects nothing", async () => {
    await useGroups(['young-1']);
    const clock = { ...nodeRuntime.clock, nowMs: () => Date.now() + 7 * 86_400_000 };
    const runtime = { ...nodeRuntime, clock };
    expect(await run('consumer-groups --delete young-* --older-than 1d --force', { runtime })).toMatchObject({
      exitCode: 3,
      stderr: expect.stringContaining(
        "'young-*' selects no group without members that has been idle for more than 1 d",
      ),
    });
    expect(await run('consumer-groups --delete young-* absent-* --force')).toMatchObject({
      exitCode: 6,
      stdout: 'Deleted 1 group:\n  young-1\n',
      stderr: "kts: 'absent-*' selects no group without members\n",
    });
  });

  it('keeps the groups that are used or created after the preview', async () => {
    await useGroups(['late-old', 'late-used']);
    await using client = connectTo(open);
    const { cluster } = client.admin;
    const preview = await previewIdle(cluster, { kind: 'groups', names: [], patterns: ['late-*'], olderThanMs: 0 });
    await useGroups(['late-used', 'late-new']);
    expect(await deleteIdle(cluster, preview as IdlePreview)).toEqual({ count: 1, sample: ['late-old'], gaps: [] });
  });

  it('takes the id of an existing group, --group and strict mode literally', async () => {
    await useGroups(['star*', 'star1']);
    expect((await run('consumer-groups --delete star*')).stdout).toContain("('star*') was successful");
    expect((await run('consumer-groups --delete --group star* --force')).exitCode).toBe(3);
    await run('consumer-groups --delete --group star*', { mode: 'strict' });
    expect(await groupsLike('star')).toEqual(['star1']);
  });

  it('previews, but does not delete, over a read-only connection', async () => {
    await useGroups(['kept-1']);
    const line = 'consumer-groups --delete kept-* --command-property kts.read.only=true';
    expect((await run(`${line} --dry-run`)).exitCode).toBe(0);
    expect((await run(`${line} --force`)).stderr).toContain('read-only');
    expect(await groupsLike('kept')).toEqual(['kept-1']);
  });
});

describe('transactions delete', () => {
  it('deletes by name and pattern, and leaves an open transaction intact', async () => {
    await useTransactionalIds(numbered('sink-', 4));
    await using client = connectTo(open);
    const producer = client.producer({ transactionalId: 'sink-open' });
    await producer.transaction(async () => {
      await producer.send({ topic: 'orders', value: 'x' });
      expect((await run('transactions delete sink-0 --force')).stdout).toBe('Deleted 1 transactional id:\n  sink-0\n');
      expect((await run('transactions delete sink-open --force')).exitCode).toBe(3);
      expect((await run('transactions delete sink-* --older-than 0 --force')).stdout).toContain('Deleted 3 ');
    });
    expect((await run('transactions list')).stdout.match(/sink-\w+/g)).toEqual(['sink-open']);
  });

  it.each([
    ['transactions delete', 'missing transactional id'],
    ['transactions delete sink-* --force', 'requires --older-than'],
    ['transactions delete sink-* --older-than 5', "invalid --older-than '5'"],
  ])('rejects %s', async (line, message) => {
    expect(await run(line)).toMatchObject({ exitCode: 2, stderr: expect.stringContaining(message) });
  });
});

it.each([
  ['consumer-groups --delete', useGroups, 'Delete'],
  ['transactions delete', useTransactionalIds, 'Write'],
])('%s authorizes each id, and does not reveal hidden ones', async (command, use, permission) => {
  await use(['job-own', 'job-seen', 'job-hidden'], secured);
  expect(await runAs('team', `${command} job-* --older-than 0 --force`)).toMatchObject({
    exitCode: 6,
    stdout: expect.stringMatching(/^Deleted 1 .*:\n {2}job-own\n$/),
    stderr: expect.stringMatching(`^kts: 1 .* cannot be deleted: the ${permission} permission is denied\n$`),
  });
  expect((await runAs('team', `${command} job-* --older-than 0 --force`)).exitCode).toBe(4);
  expect((await runAs('team', `${command} job-hid* --older-than 0 --force`)).exitCode).toBe(3);
});

it('names the way out on brokers without the API, and selects groups from their list', async () => {
  await useGroups(['listed-1', 'listed-2', 'listed']);
  await withFault({ api: 'DeleteIdleState', error: 'UNSUPPORTED_VERSION' });
  const refused = (hint: string) => ({ exitCode: 4, stderr: expect.stringContaining(hint) });
  expect(await run('transactions delete x')).toMatchObject(refused('transactional.id.expiration.ms'));
  expect(await run('consumer-groups --delete listed-* --older-than 1d')).toMatchObject(
    refused('leave out --older-than'),
  );
  expect(await run('consumer-groups --delete listed-*')).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining('listed-2'),
  });
  expect(await run('consumer-groups --delete listed-* --state empty --force')).toMatchObject({ exitCode: 0 });
  expect(await groupsLike('listed')).toEqual(['listed']);
  expect(await run('consumer-groups --delete --state Stable')).toMatchObject({ exitCode: 2 });
});

it('waits for a broker that needs longer than the request timeout to read its ids', async () => {
  await withFault({ api: 'DeleteIdleState', delayMs: 1500 });
  await using client = connect({ ...open.clientSettings().kts, logger: null, requestTimeoutMs: 500 });
  const preview = await previewIdle(client.admin.cluster, {
    kind: 'groups',
    names: [],
    patterns: ['*'],
    olderThanMs: 0,
  });
  expect(preview?.gaps).toEqual([]);
});

describe('a list that is too long for a broker', () => {
  it('fails for transactions, and names cluster memory', async () => {
    await withFault({ api: 'ListTransactions', error: 'POLICY_VIOLATION' });
    expect(await run('transactions list')).toMatchObject({
      exitCode: 4,
      stderr: expect.stringMatching(/^kts: a broker has too many transactions to list; kts cluster memory .*\n$/),
    });
  });

  it.each(['consumer-groups --list', 'groups', 'lag'])('still gives %s the groups with members', async (line) => {
    await useGroups(['left']);
    await using client = connectTo(open);
    await client.producer().send({ topic: 'orders', value: 'x' });
    await using consumer = client.consumer({ groupId: 'reading', offsetReset: 'earliest' });
    consumer.subscribe(['orders']);
    while ((await consumer.poll(100)).length === 0);
    for (const broker of [1, 2]) await withFault({ api: 'ListGroups', error: 'POLICY_VIOLATION', broker, times: 1 });
    const { stdout, stderr } = await run(line);
    expect(stdout).toContain('reading');
    expect(stdout).not.toContain('left');
    expect(stderr).toContain('too many empty groups to list them; kts cluster memory');
  });
});

describe('cluster memory', () => {
  it("shows each broker's pool, and the commonest idle names with their commands", async () => {
    await useGroups(numbered('leak-', 6));
    await useTransactionalIds(numbered('flink-0-', 5));
    const { stdout, exitCode } = await run('cluster memory');
    expect(exitCode).toBe(0);
    expect(stdout.match(/^ *\d +pool +.*iB +ok$/gm)).toHaveLength(2);
    expect(stdout).toMatch(/groups +leak-\* +6\n/);
    expect(stdout).toContain(
      `kts transactions delete 'flink-*-*' --older-than 1d --bootstrap-server ${open.bootstrapServers}\n`,
    );
    const { idle } = JSON.parse((await run('cluster memory --json')).stdout);
    const command = `kts consumer-groups --delete 'leak-*' --older-than 1d --bootstrap-server ${open.bootstrapServers}`;
    expect(idle).toContainEqual({ kind: 'groups', shape: 'leak-*', count: 6, command });
  });

  it('hides the owners and the names that the user may not describe', async () => {
    await useGroups(numbered('secret-', 3), secured);
    const { stdout, exitCode } = await runAs('team', 'cluster memory');
    expect([exitCode, stdout]).toEqual([0, expect.stringContaining('only with the Describe permission')]);
    expect(stdout).not.toContain('secret');
  });
});
