/** What a new user meets: short forms, mistyped names, internal topics, and the choice of the cluster. */
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { shellWords } from '../../src/base/shell-words.ts';
import ConsoleConsumer from '../../src/commands/console-consumer/command.ts';
import { runCommand } from '../../src/commands/run-command.ts';
import { startCluster } from '../../src/entry/testing.ts';
import { commandContext, runTool, type ToolOptions } from '../support/run-tool.ts';

const cluster = await startCluster({ topics: { orders: { partitions: 1, records: ['a', 'b', 'c'] } } });
const home = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-first-hour-'));
const env = { KTS_BOOTSTRAP_SERVER: cluster.bootstrapServers, XDG_CONFIG_HOME: home, XDG_DATA_HOME: home };
const terminal = { columns: 80, rows: 24 };
const kts = (line: string, options: ToolOptions = {}) => runTool(shellWords(line), { env, ...options });
await kts('console-consumer -t orders -g billing -n 1 --from-beginning');

afterAll(async () => {
  await cluster.stop();
  fs.rmSync(home, { recursive: true });
});

describe('short forms', () => {
  it.each([
    ['topics list', 'topics --list'],
    ['topics -ojson ls', 'topics --list --output json'],
    ['topics describe orders', 'topics --describe --topic orders'],
    ['consumer-groups describe -g billing --offsets', 'consumer-groups --describe --group billing --offsets'],
    ['configs describe -t orders', 'configs --describe --topic orders'],
    ['dead-letters list -t orders', 'dead-letters --list orders'],
    ['log-dirs describe orders', 'log-dirs --describe orders'],
    ['dead-letters list orders', 'dead-letters --list orders'],
    [
      'console-consumer orders -p 0 -n2 --offset 1',
      'console-consumer orders --partition 0 --max-messages 2 --offset 1',
    ],
  ])('%s means %s', async (short, long) => {
    const expected = await kts(long);
    expect(expected.exitCode).toBe(0);
    expect(await kts(short)).toEqual(expected);
  });

  it('takes the name of an action for a topic if an action option is given', async () => {
    expect((await kts('topics delete --create')).stdout).toBe('Created topic delete.\n');
  });

  it('suggests the action where its name could also be a topic', async () => {
    expect(await kts('dead-letters list')).toMatchObject({
      exitCode: 3,
      stderr: expect.stringContaining('--list?'),
    });
  });
});

describe('a mistyped name', () => {
  it('is reported when it creates a topic, and only then', async () => {
    const stderr = "kts: the topic 'ordres' did not exist and was created; did you mean orders?\n";
    expect(await kts('console-producer ordres', { stdin: 'x\n' })).toMatchObject({ exitCode: 0, stderr });
    expect(await kts('console-producer ordres', { stdin: 'x\n' })).toMatchObject({ exitCode: 0, stderr: '' });
  });

  it('is reported when it creates a group, and only then', async () => {
    const reset = (more = '') => kts(`consumer-groups reset-offsets biling -t orders --to-earliest ${more}`);
    expect((await reset()).stderr).toContain("no group 'biling', so the reset would create it; did you mean billing?");
    expect(await reset('--execute')).toMatchObject({ exitCode: 0, stderr: expect.stringContaining('creates it') });
    expect((await reset('--execute')).stderr).toBe('');
  });
});

describe('a topic that is slow to appear', () => {
  const hide = (topic: string) => cluster.addFault({ api: 'Metadata', topic, error: 'UNKNOWN_TOPIC_OR_PARTITION' });

  it('is awaited beyond the first wait', async () => {
    const hidden = await hide('slow');
    const configRead = await cluster.addFault({ api: 'DescribeConfigs', delayMs: 1 });
    const producing = kts('console-producer slow', { stdin: 'x\n' });
    await configRead.wait();
    await Promise.all([hidden.remove(), configRead.remove()]);
    expect((await producing).exitCode).toBe(0);
  });

  it('ends in a timeout, not in a claim that the topic is missing', async () => {
    const hidden = await hide('slower');
    const run = await kts('console-producer slower --command-property default.api.timeout.ms=1000', { stdin: 'x\n' });
    await hidden.remove();
    expect(run).toMatchObject({ exitCode: 5, stderr: expect.stringMatching(/timed out after .* the topic 'slower'/) });
  });
});

it('does not call a partition empty if its records are older than the time of a reset', async () => {
  const { stderr } = await kts('consumer-groups reset-offsets billing -t orders --to-datetime 2999-01-01T00:00Z');
  expect(stderr).toContain('orders-0 has no record at or after that time');
  expect(stderr).not.toContain('empty');
});

it('says on a terminal that the consumer waits for new records', async () => {
  let stop = () => {};
  const context = commandContext({ env, terminal, onStart: (given) => (stop = () => given('SIGTERM')) });
  const consuming = runCommand(ConsoleConsumer, ['orders'], context);
  await vi.waitFor(() => expect(context.output.errors).toMatch(/waiting for new records.*--from-beginning/), 20_000);
  stop();
  await consuming;
});

it.each(['topics describe', 'log-dirs', 'get-offsets'])('%s summarizes internal topics on a terminal', async (line) => {
  const summary = /^Internal topics: __consumer_offsets \(\d+ partition/m;
  const { stdout } = await kts(line, { terminal });
  expect(stdout).toMatch(summary);
  expect(stdout.match(/__consumer_offsets/g)).toHaveLength(1);
  for (const run of [kts(line), kts(`${line} __consumer_offsets`, { terminal }), kts(`${line} -o csv`, { terminal })]) {
    expect((await run).stdout).toContain('__consumer_offsets');
    expect((await run).stdout).not.toMatch(summary);
  }
});

describe('cluster status', () => {
  const directory = path.join(home, 'kts', 'cluster');
  const status = (variable: string | undefined, more = '') =>
    kts(`cluster status ${more}`, { terminal, env: { ...env, KTS_BOOTSTRAP_SERVER: variable } });

  it('shows the selected cluster, and the stopped local one only if that is selected or nothing is', async () => {
    fs.mkdirSync(path.join(directory, 'node-1'), { recursive: true });
    const properties = [
      'node.id=1',
      'process.roles=broker,controller',
      'listeners=PLAINTEXT://127.0.0.1:1,CONTROLLER://127.0.0.1:2',
    ];
    fs.writeFileSync(path.join(directory, 'node-1', 'server.properties'), properties.join('\n'));
    expect(await status(cluster.bootstrapServers)).toMatchObject({
      stdout: expect.stringMatching(/ready/),
      stderr: `kts: using ${cluster.bootstrapServers} from KTS_BOOTSTRAP_SERVER\n`,
    });
    const local = {
      stdout: expect.stringMatching(/stopped/),
      stderr: `kts: using the local cluster in ${directory}\n`,
    };
    expect(await status(undefined)).toMatchObject(local);
    expect(await status('localhost:1')).toMatchObject(local);
    expect(await status(cluster.bootstrapServers, `--dir ${directory}`)).toMatchObject({ ...local, stderr: '' });
    // Another broker has taken the address of the stopped node.
    const file = path.join(directory, 'node-1', 'server.properties');
    fs.writeFileSync(file, properties.join('\n').replace('127.0.0.1:1', cluster.bootstrapServers));
    expect((await status(cluster.bootstrapServers)).stdout).toContain('ready');
  });
});
