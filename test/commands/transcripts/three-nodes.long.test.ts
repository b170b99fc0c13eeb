/**
 * Replays the recorded three-node runs in strict mode against three real processes: with all nodes up, with node 3
 * killed, and with node 3 restarted. Covers the tools that inspect and move replicas.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import process from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { connect } from '../../../src/entry/client.ts';
import { TestCluster } from '../../e2e/cluster/support/nodes.ts';
import { KTS_SOURCE } from '../../support/kts-source.ts';
import { untilMetadataApplied } from '../../support/metadata-barrier.ts';
import { runTool } from '../../support/run-tool.ts';
import { readTranscript, type Substitutions, type TranscriptCase } from '../../support/transcripts.ts';
import { replay } from './replay.ts';

const TOOLS = new Set(['topics', 'leader-election', 'reassign-partitions']);

/** Runs that are not replayed, with the reason. */
const ELSEWHERE: Readonly<Record<string, string>> = {
  'reassign-legacy-zookeeper': "Kafka's message followed by a hint: test/cli/parser/legacy-options.test.ts",
  'back-election-all': 'which partitions need an election depends on the run; tested below',
  'back-describe-rf3': 'the placement of the added partition and the ISR order are random',
  'back-describe-after-election': 'the ISR order is random',
  'down-under-replicated': 'replica placement is random',
  'down-bootstrap-dead-node': 'no group has created __consumer_offsets here',
};

let cluster: TestCluster;
let scratch: string;
let values: Substitutions;

beforeAll(async () => {
  process.env['KTS_SOURCE'] = KTS_SOURCE;
  scratch = mkdtempSync(join(tmpdir(), 'kts-three-'));
  cluster = await TestCluster.make({
    nodes: [1, 2, 3].map((id) => ({ id, engine: 'kts' as const, dataDirectory: join(scratch, `c${id}`) })),
    properties: { 'broker.heartbeat.interval.ms': '200' },
  });
  for (const node of cluster.nodes) cluster.writeProperties(node, { 'broker.rack': `r${node.id}` });
  await cluster.startAll();
  const named = cluster.nodes.flatMap(({ id, brokerAddress, controllerAddress }) => [
    [`BOOTSTRAP${id}`, brokerAddress],
    [`CONTROLLER${id}`, controllerAddress],
  ]);
  values = { ...Object.fromEntries(named), DATA: scratch, DIR: join(scratch, 'files'), JSON: '{…}' };
}, 60_000);

afterAll(async () => {
  await cluster?.close();
  if (scratch !== undefined) rmSync(scratch, { recursive: true, force: true });
});

/** Runs a command in default mode. */
async function runKts(...words: string[]): Promise<string> {
  const run = await runTool([...words, '--bootstrap-server', cluster.node(1).brokerAddress]);
  if (run.exitCode !== 0) throw new Error(`${words.join(' ')}: ${run.stderr}`);
  return run.stdout;
}

async function until(condition: () => Promise<boolean>): Promise<void> {
  while (!(await condition())) await sleep(50);
}

async function untilBrokersAgree(): Promise<void> {
  await using client = connect({ bootstrapServers: cluster.node(1).brokerAddress });
  await untilMetadataApplied(client.admin, cluster.bootstrap());
}

/** Recreates the state that each recorded run waited for. */
async function setUp({ id, argv }: TranscriptCase): Promise<void> {
  const node = cluster.node(3);
  const noneMoves = async () => (await runKts('reassign-partitions', '--list')).startsWith('No partition');
  if (id === 'down-describe-rf3') {
    await node.kill();
    const isLeft = async () => !/Isr: [\d,]*3/.test(await runKts('topics', '--describe', '--topic', 'r3|r1|m3'));
    await until(isLeft);
  } else if (id === 'back-unavailable') {
    node.start();
    await node.untilReady();
    await until(async () => (await runKts('topics', '--describe', '--under-replicated-partitions')) === '');
  } else if (argv[0] === 'reassign-partitions' || argv.includes('--describe')) await until(noneMoves);
  await untilBrokersAgree();
}

const TRACE = /^\t|^Caused by: |^ at \[Source|^(?:[a-z]+\.)+[A-Z]\w+(?:Exception|Error): /;

/** Removes the stack traces that this tool prints on stdout, where kts prints one line. */
function withoutTraces(test: TranscriptCase): TranscriptCase {
  const failed = test.stdout.findIndex((line) => line.startsWith('Error: '));
  const said = failed < 0 ? test.stdout : test.stdout.slice(0, failed + 1);
  const rest = failed < 0 ? [] : test.stdout.slice(failed + 1).filter((line) => line !== '' && !TRACE.test(line));
  return {
    ...test,
    stdout: [...said, ...rest],
    stderr: test.stderr.filter((line) => !line.startsWith('\tSuppressed')),
  };
}

/** Checks only the form of a proposed plan, because its content is random. */
function withProposal(test: TranscriptCase): TranscriptCase {
  return { ...test, stdout: test.stdout.map((line) => (line === '<JSON>' ? '<PLAN>' : line)) };
}

const cases = readTranscript('cluster-3-nodes').filter(
  ({ id, argv }) => TOOLS.has(argv[0] as string) && ELSEWHERE[id] === undefined,
);

describe('three nodes', () => {
  it.each(cases.map((test) => [test.id, test] as const))('%s', async (_, test) => {
    await setUp(test);
    expect(await replay(withProposal(withoutTraces(test)), values)).toBeUndefined();
  });

  it('elects the preferred leader of every partition', async () => {
    await runKts('leader-election', '--all-topic-partitions');
    await untilBrokersAgree();
    expect(await runKts('leader-election', '--all-topic-partitions')).toBe('');
    expect(await runKts('topics', '--describe', '--topic', 'r3')).toMatch(/Partition: 2\tLeader: 3/);
  });

  it('replaces a dead broker under a throttle, in default mode', async () => {
    await runKts('topics', '--create', '--topic', 'left', '--replica-assignment', '1:3');
    await untilBrokersAgree();
    await cluster.node(3).kill();
    await until(async () => !/Isr: [\d,]*3/.test(await runKts('topics', '--describe', '--topic', 'left')));
    const server = ['--bootstrap-server', cluster.node(1).brokerAddress];
    const stdin = JSON.stringify({ partitions: [{ topic: 'left', partition: 0, replicas: [1, 2] }] });
    const plan = ['--reassignment-json-file', '-', ...server];
    const started = await runTool(['reassign-partitions', '--execute', '--throttle', '1000000', ...plan], { stdin });
    expect(started).toMatchObject({
      exitCode: 0,
      stderr: 'kts: broker 3 is unavailable, so no throttle was set there\n',
    });
    expect(started.stdout).toContain('Successfully started partition reassignment for left-0\n');
    await untilBrokersAgree();
    const look = () => runTool(['reassign-partitions', '--verify', '--output', 'json', ...plan], { stdin });
    await until(async () => JSON.parse((await look()).stdout).partitions[0].state === 'complete');
    expect(JSON.parse((await look()).stdout)).toMatchObject({ throttles: 'cleared' });
  });

  it('removes a controller from the voters and unregisters it', async () => {
    const replicas = (await runKts('metadata-quorum', 'describe', '--replication')).split('\n');
    const [id = '', directoryId = ''] = replicas.find((line) => line.startsWith('3'))?.split(/\s+/) ?? [];
    const words = ['remove-controller', '-i', id, '-d', directoryId, '--unregister'];
    const env = { KTS_BOOTSTRAP_SERVER: cluster.node(1).brokerAddress };
    const preview = async (...argv: string[]) =>
      JSON.parse((await runTool([...argv, '--dry-run', '--json'], { env })).stdout);
    expect(await preview('metadata-quorum', ...words)).toMatchObject({ dryRun: true, removed: { id: 3 } });
    for (const wrong of [words.with(2, '9'), words.with(2, '1')]) {
      const run = await runTool(['metadata-quorum', ...wrong, '--dry-run'], { env });
      expect(run).toMatchObject({ exitCode: 3, stdout: '', stderr: expect.stringContaining('no voter has') });
    }
    const add = ['metadata-quorum', '--command-config', cluster.node(2).file, 'add-controller', '--dry-run'];
    expect(await runTool(add, { env })).toMatchObject({
      exitCode: 4,
      stderr: expect.stringContaining('already a voter'),
    });
    // A fenced broker is still registered.
    expect(await preview('cluster', 'unregister', '--id', id)).toEqual({ dryRun: true, unregistered: 3 });
    const removed = `Removed KRaft controller 3 with directory id ${directoryId}\n`;
    expect(await runKts('metadata-quorum', ...words)).toBe(`${removed}Unregistered KRaft controller 3\n`);
    // The controller is no longer a voter.
    const tool = ['metadata-quorum', '--bootstrap-server', cluster.node(1).brokerAddress];
    const again = await runTool([...tool, ...words], { mode: 'strict' });
    expect(again).toMatchObject({ exitCode: 1, stdout: '' });
    expect(again.stderr).toMatch(/^Failed to remove KRaft voter 3: Cannot remove voter .* --id 3`\.\n$/);
  });
});
