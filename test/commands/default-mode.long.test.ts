/** Default mode against the embedded broker: the basic workflow, error messages and distinct exit codes. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Broker, startBroker } from '../../src/entry/broker.ts';
import { connect } from '../../src/entry/client.ts';
import { runTool, type ToolOptions } from '../support/run-tool.ts';

let broker: Broker;
let env: Record<string, string>;

beforeAll(async () => {
  broker = await startBroker();
  env = { KTS_BOOTSTRAP_SERVER: broker.bootstrapServers };
});

afterAll(async () => {
  await broker?.stop();
});

const kts = (line: string, options: ToolOptions = {}) => runTool(line.split(' '), { env, ...options });

describe('the basic workflow', () => {
  it('creates a topic, produces, consumes and describes the group', async () => {
    expect(await kts('topics --create orders --partitions 3')).toMatchObject({
      stdout: 'Created topic orders.\n',
      exitCode: 0,
    });
    expect(await kts('console-producer --topic orders', { stdin: 'a\nb\r\nc' })).toMatchObject({
      stdout: '',
      stderr: '',
      exitCode: 0,
    });
    const read = await kts('console-consumer orders --from-beginning --max-messages 3');
    expect(read.stdout.split('\n').sort()).toEqual(['', 'a', 'b', 'c']);
    expect(read).toMatchObject({ stderr: 'Processed a total of 3 messages\n', exitCode: 0 });
    const grouped = await kts('console-consumer orders --from-beginning --max-messages 2 --group g');
    expect(grouped.stdout.split('\n')).toHaveLength(3);
    const described = await kts('consumer-groups --describe g');
    expect(described.stdout).toMatch(/^\nGROUP +TOPIC +PARTITION +CURRENT-OFFSET +LOG-END-OFFSET +LAG/);
    expect((await kts('consumer-groups --list')).stdout).toBe('g\n');
    const rest = await kts('console-consumer orders --group g --max-messages 1');
    expect(grouped.stdout + rest.stdout).toHaveLength(read.stdout.length);
  });

  it('keeps every byte of a value', async () => {
    const bytes = Buffer.from([0xff, 0xfe, 0x00, 0xc3, 0x28, 0x0a, 0x80, 0x0a]);
    await kts('topics --create bytes');
    await kts('console-producer bytes', { stdin: bytes });
    const read = await kts('console-consumer bytes --from-beginning --max-messages 2');
    expect(read.stdoutBytes.equals(bytes)).toBe(true);
  });

  it.each(['none', 'gzip', 'snappy', 'lz4', 'zstd'])('compresses with %s', async (codec) => {
    await kts(`topics --create z-${codec}`);
    const lines = Array.from({ length: 5000 }, (_, i) => `line ${i} of many that look alike`).join('\n');
    const sent = await kts(`console-producer z-${codec} --compression-codec ${codec}`, { stdin: `${lines}\n` });
    expect(sent).toMatchObject({ stderr: '', exitCode: 0 });
    const read = await kts(`console-consumer z-${codec} --from-beginning --max-messages 5000`);
    expect(read.stdout).toBe(`${lines}\n`);
  });

  it('prints records once and in order for every batch size', async () => {
    await kts('topics --create many');
    const lines = Array.from({ length: 30_000 }, (_, i) => `${i}${'x'.repeat(i % 90)}`).join('\n');
    await kts('console-producer many --batch-size 1000 --max-memory-bytes 20000', { stdin: lines });
    const read = await kts('console-consumer many --from-beginning --max-messages 30000');
    expect(read.stdout).toBe(`${lines}\n`);
  });
});

describe('a failure', () => {
  it.each([
    ['topics --describe --topic ordres', 3, "there is no topic 'ordres'", 'did you mean orders?'],
    ['topics --describe --topic pay.*', 3, "no topic matches the regex 'pay.*'", 'for a wildcard'],
    ['topics --create orders', 4, "Topic 'orders' already exists.", '--if-not-exists'],
    ['topics --frob', 2, 'unknown option --frob', 'kts topics --help'],
    ['topics --lst', 2, 'unknown option --lst', 'did you mean: kts topics --list'],
    ['topics --partitions 3', 2, 'topics needs an action', '--create, --alter'],
    ['topics --create x --partitions many', 2, "--partitions must be a number, not 'many'", 'kts topics --help'],
    ['console-consumer nope --from-beginning', 3, "there is no topic 'nope'", ''],
    ['console-consumer orders! --from-beginning', 3, "there is no topic 'orders!'", 'did you mean orders?'],
    ['console-consumer orders --partition 9 --offset 0', 3, 'orders has no partition 9', '0 to 2'],
    ['consumer-groups --describe --group nope', 3, "there is no group 'nope'", ''],
    ['consumer-groups --delete --group nope', 3, "group 'nope' was not deleted", ''],
    ['topics --list --bootstrap-server localhost', 2, "'localhost' is not an address", 'HOST:PORT'],
    ['topics --list --command-config /absent/file', 3, 'there is no file /absent/file', ''],
  ])('%s', async (line, exitCode, cause, wayOut) => {
    const run = await kts(line);
    expect(run).toMatchObject({ stdout: '', exitCode });
    const [first, second, ...more] = run.stderr.replace('Processed a total of 0 messages\n', '').split('\n');
    expect(first).toContain(cause);
    expect(second).toContain(wayOut);
    expect(more.join('')).toBe('');
  });

  it('names the unreachable address', async () => {
    const run = await kts('topics --list --bootstrap-server 127.0.0.1:1');
    expect(run).toMatchObject({ stdout: '', exitCode: 5 });
    expect(run.stderr).toMatch(/no broker responds at 127\.0\.0\.1:1: connection refused/);
  });

  it('suggests the correct formatter property for a misspelled one', async () => {
    const words = '--from-beginning --timeout-ms 1 --formatter-property print.keys=true';
    expect((await kts(`console-consumer orders ${words}`)).stderr).toContain('did you mean print.key?');
  });

  it('reports how many records were not delivered', async () => {
    await kts('topics --create small --config max.message.bytes=200');
    const stdin = `short\n${'x'.repeat(500)}\nalso short\n`;
    const run = await kts('console-producer small', { stdin });
    expect(run).toMatchObject({ stdout: '', exitCode: 6 });
    expect(run.stderr).toContain('1 record was not delivered');
    const read = await kts('console-consumer small --from-beginning --max-messages 2');
    expect(read.stdout).toBe('short\nalso short\n');
  });
});

describe('topics with similar names', () => {
  it('are not matched by the exact name of another topic', async () => {
    for (const name of ['v1.a', 'v1-a', 'v1-b']) await kts(`topics --create ${name}`);
    expect((await kts('get-offsets v1.a')).stdout).toBe('v1.a:0:0\n');
    expect((await kts('topics --delete v1.a,v1-b --dry-run')).stdout).toBe(
      'Would delete topic v1-b.\nWould delete topic v1.a.\n',
    );
    expect(await kts('topics --delete v1.a')).toMatchObject({ exitCode: 0 });
    expect((await kts('topics --list')).stdout).toContain('v1-a\n');
    expect(await kts('topics --delete --topic v1.a')).toMatchObject({ exitCode: 3 });
  });

  it('cannot be selected by a prefix at the delete prompt', async () => {
    const terminal = { columns: 80, rows: 24 };
    const asked = await kts('topics --delete', { terminal, stdin: 'v1-\n99\nv1-b\ny\n' });
    expect(asked.stderr.match(/Topic to delete/g)).toHaveLength(3);
    expect((await kts('topics --list')).stdout).toContain('v1-a\n');
    expect((await kts('topics --list')).stdout).not.toContain('v1-b');
  });

  it('are each reported if they could not be changed', async () => {
    await kts('topics --create v1-c --partitions 3');
    const run = await kts('topics --alter v1-* --partitions 2 --force');
    expect(run).toMatchObject({ exitCode: 6, stderr: expect.stringContaining('topic v1-c was not altered: ') });
    expect((await kts('topics --describe v1-a')).stdout).toContain('PartitionCount: 2');
    await kts('topics --delete v1-* --force');
  });
});

it('does not warn about node keys in the --command-config file', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'kts-client-'));
  try {
    const properties = { node: 'process.roles=broker\nnode.id=1\nlog.dirs=a\n', client: 'node.id=1\n' };
    for (const [name, text] of Object.entries(properties)) writeFileSync(join(directory, name), text);
    const told = async (name: string) => (await kts(`topics --list --command-config ${join(directory, name)}`)).stderr;
    expect(await told('node')).toBe('');
    expect(await told('client')).toContain('unknown configuration node.id is ignored');
  } finally {
    rmSync(directory, { recursive: true });
  }
});

describe('ready', () => {
  it('prints nothing when a broker responds', async () => {
    expect(await kts('ready --timeout 5s')).toEqual({
      stdout: '',
      stdoutBytes: Buffer.alloc(0),
      stderr: '',
      exitCode: 0,
    });
  });

  it('fails when the timeout expires', async () => {
    const run = await kts('ready --timeout 300ms --bootstrap-server 127.0.0.1:1');
    expect(run.exitCode).toBe(5);
  });

  it('explains the unit of a bare number', async () => {
    const run = await kts('ready --timeout 5 --bootstrap-server 127.0.0.1:1');
    expect(run).toMatchObject({
      exitCode: 5,
      stderr: expect.stringContaining('--timeout 5 means 5 ms; write 5s for seconds'),
    });
  });

  it('waits for the requested number of brokers', async () => {
    expect(await kts('ready --timeout 5s --brokers 1')).toMatchObject({ stderr: '', exitCode: 0 });
    // On a busy machine the timeout may expire before the first response.
    await expect
      .poll(() => kts('ready --timeout 300ms --brokers 2'))
      .toMatchObject({ exitCode: 5, stderr: expect.stringContaining('only 1 of 2 brokers were ready within 300ms') });
  });
});

describe('Ctrl-C', () => {
  it('stops a waiting consumer, which prints its total', async () => {
    let stop: (why: 'SIGINT') => void = () => undefined;
    const running = kts('console-consumer orders', {
      onStart: (stopIt) => {
        stop = stopIt;
      },
    });
    // Repeat the signal, because the command may not have registered its handler yet.
    const pressing = setInterval(() => stop('SIGINT'), 300);
    expect(await running).toMatchObject({ stderr: 'Processed a total of 0 messages\n', exitCode: 130 });
    clearInterval(pressing);
  });
});

describe('a consumer group of the client library', () => {
  it('assigns the partitions, and reassigns them when a member leaves', async () => {
    await kts('topics --create shared --partitions 4');
    await using client = connect({ bootstrapServers: broker.bootstrapServers });
    const settings = { groupId: 'team', offsetReset: 'earliest', heartbeatIntervalMs: 100 } as const;
    const [first, second] = [client.consumer(settings), client.consumer(settings)];
    first.subscribe(['shared']);
    second.subscribe(['shared']);
    const open = new Set([first, second]);
    const until = async (done: () => boolean) => {
      while (!done()) await Promise.all([...open].map((one) => one.poll(50)));
    };
    await until(() => first.assignment.length === 2 && second.assignment.length === 2);
    open.delete(second);
    await second.close();
    await until(() => first.assignment.length === 4);
    await first.close();
  });
});

it('deletes the other groups if one group is denied, and names that group', async () => {
  await using secured = await startBroker({
    properties: {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'allow.everyone.if.no.acl.found': true,
    },
  });
  const run = (line: string) => kts(line, { env: { KTS_BOOTSTRAP_SERVER: secured.bootstrapServers } });
  await run('acls --add --deny-principal User:ANONYMOUS --operation All --group denied');
  await run('topics --create orders');
  await run('consumer-groups --reset-offsets --group allowed --topic orders --to-earliest --execute');
  expect(await run('consumer-groups --delete --group denied --group allowed')).toMatchObject({
    stdout: expect.stringContaining("('allowed') was successful"),
    stderr: expect.stringContaining("group 'denied' was not deleted: Group authorization failed"),
    exitCode: 6,
  });
});
