import { userInfo } from 'node:os';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { Diagnoser } from '../../../src/addons/diagnosis/diagnoser.ts';
import { parseFindingId } from '../../../src/addons/diagnosis/headlines.ts';
import { SnapshotBuilder } from '../../../src/admin/cluster/snapshot.ts';
import { diagnosisLines } from '../../../src/commands/cluster/diagnosis-text.ts';
import { type Client, connect, diagnoseCluster } from '../../../src/entry/client.ts';
import { startCluster } from '../../../src/entry/testing.ts';
import { runTool } from '../../support/run-tool.ts';

const GROUPS = ['bill*', 'bill%2A', 'billing'];
let cluster: Awaited<ReturnType<typeof startCluster>>;
let client: Client;

const run = (line: string) =>
  runTool([...line.split(' '), '--bootstrap-server', cluster.bootstrapServers], { env: { USER: '', USERNAME: '' } });
const kts = (line: string) => run(`cluster ${line}`);
const silence = (line: string) => kts(`silence --duration 1h --reason r ${line}`);
const diagnose = () => diagnoseCluster(client.admin, { durationMs: 0 });

beforeAll(async () => {
  cluster = await startCluster({ brokers: 3, topics: { orders: {} }, timeoutMs: 60_000 });
  client = connect({ bootstrapServers: cluster.bootstrapServers, logger: null });
  await run('topics --create --topic __kts-silences --replica-assignment 3 --config cleanup.policy=compact');
  for (const group of GROUPS)
    await client.admin.alterGroupOffsets(group, [{ topic: 'orders', partition: 0, offset: 1_000 }]);
});

afterAll(async () => {
  await client?.close();
  await cluster?.stop();
});

it.each([
  ['--broker 9', /no broker '9'.*ids are 1, 2, 3/],
  ['--finding consumer-stuck:ordrs:billing', /no topic 'ordrs'.*did you mean orders/],
  ['--finding consumer-stuck:orders:biling', /no group 'biling'.*did you mean billing/],
  ['--finding *:biling', /matches no finding/],
  ['--finding consumer-stuck:orders', /matches no finding/],
  ['--finding consumer-stuck:orders:billing', /^$/],
  ['--finding *:billing', /^$/],
  ['--broker 2', /^$/],
])('checks the target of %s', async (line, warning) => {
  expect(await silence(`${line} --dry-run`)).toMatchObject({ exitCode: 0, stderr: expect.stringMatching(warning) });
});

it('explains wrong arguments', async () => {
  expect((await silence('--finding consumer-stuk')).stderr).toContain('did you mean consumer-stuck?');
  expect((await silence('--broker two')).stderr).toContain('use a node id');
  for (const line of ['unsilence', 'unsilence a --broker 2']) expect((await kts(line)).stderr).toContain('one of --id');
});

it.each(['', '--id ', '--finding '])(
  "says that a summary covers later topics, and ends it by '%sID'",
  async (option) => {
    expect((await silence('--finding single-replica')).stdout).toContain('also covers topics that are affected later');
    expect((await kts(`unsilence ${option}single-replica`)).stdout).toBe('Ended the silence single-replica.\n');
  },
);

it("plans maintenance in the user's name, and ends it by its broker", async () => {
  const { stdout } = await silence(`--broker 2 --start ${new Date(Date.now() + 86_400_000).toISOString()}`);
  expect(stdout).toMatch(/^Planned maintenance of broker 2 from .* until .*Silence id: maintenance:2@/);
  expect((await kts('silences')).stdout).toContain(`\t${userInfo().username}\t`);
  await silence('--broker 2');
  expect((await kts('unsilence --broker 2')).stderr).toContain('2 maintenance periods');
  await kts('unsilence maintenance:2');
  expect((await kts('unsilence maintenance:2')).stderr).toContain('did you mean maintenance:2@');
  expect((await kts('unsilence --broker 2')).stdout).toContain('Ended the silence maintenance:2@');
});

it.each(GROUPS)('silences only the group %s by the id of its finding', async (group) => {
  const id = (await diagnose()).findings.find((one) => 'group' in one && one.group === group)?.id ?? '';
  expect(parseFindingId(id).group).toBe(group);
  expect((await silence(`--finding ${id} --include-critical`)).stderr).toBe('');
  expect((await diagnose()).silenced).toMatchObject([{ group }]);
  await kts(`unsilence ${id}`);
});

it('still reports warnings with --notices-only', async () => {
  expect((await silence('--finding * --notices-only')).stdout).toContain('Warnings and critical findings are still');
  expect((await kts('silences')).stdout).toContain('*\tnotice\t');
  expect((await silence('--broker 2 --notices-only')).stderr).toContain('a silence of notices cannot');
  await kts('unsilence *');
});

it('prints the id of a notice', async () => {
  const diagnosis = await diagnose();
  const findings = diagnosis.findings.map((one) => ({ ...one, severity: 'notice' as const }));
  expect(diagnosisLines({ ...diagnosis, findings }, [])).toContain('  Finding id: offset-past-end:orders:billing');
});

it('keeps the known silences while their topic is offline, and otherwise reports every finding', async () => {
  await silence('--finding *:billing --include-critical');
  expect((await kts('doctor --duration 0')).stdout).toContain(
    'Finding id: offset-past-end:orders:billing\n  Silence id: *:billing',
  );
  const running = new Diagnoser(client.admin.cluster, { lookupWaitMs: 60_000 });
  const builder = new SnapshotBuilder(client.admin.cluster, [], 60_000);
  const sample = async () => {
    const snapshot = await builder.build({ topics: [], groups: [] });
    running.add(snapshot);
    return running.diagnose(snapshot);
  };
  await sample();
  await cluster.stopBroker(3);
  const skipped = expect.arrayContaining([{ check: 'silences', reason: 'failed' }]);
  await expect.poll(sample, { timeout: 60_000 }).toMatchObject({ skipped, silences: [{ id: '*:billing' }] });
  expect(await diagnose()).toMatchObject({ skipped, silenced: [], silences: [] });
  for (const result of await Promise.all([silence('--broker 3'), kts('silences'), kts('unsilence *:billing')])) {
    expect(result).toMatchObject({ stdout: '', stderr: expect.stringMatching(/__kts-silences.* offline/) });
  }
});
