/**
 * The life cycle of a two-host cluster of real processes. A fake ssh runs each script locally, with that host's home
 * directory.
 */
import { execFile } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import process from 'node:process';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { freePort } from '../support/free-port.ts';
import { KTS_SOURCE } from '../support/kts-source.ts';

const KTS = resolve(import.meta.dirname, '../../bin/kts.js');
const run = promisify(execFile);

const FAKE_SSH = `#!/bin/sh
while [ "$1" != -- ]; do
  [ "$1" = -l ] && user=$2
  shift
done
host=$2
[ "$host" = gone ] && { echo "ssh: connect to host gone port 22: No route to host" >&2; exit 255; }
[ "$host" = closed ] && { echo "$user@closed: Permission denied (publickey)." >&2; exit 255; }
shift 2
echo "Welcome to $host"
HOME="$HOSTS/$host" exec "$@"
`;

interface ProcessResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

let home: string;
let env: NodeJS.ProcessEnv;

async function cluster(...args: readonly string[]): Promise<ProcessResult> {
  try {
    const { stdout, stderr } = await run(process.execPath, [KTS, 'cluster', ...args], { env });
    return { code: 0, stdout, stderr };
  } catch (error) {
    const { code, stdout, stderr } = error as ProcessResult;
    return { code, stdout, stderr };
  }
}

beforeAll(async () => {
  home = mkdtempSync(join(tmpdir(), 'kts-fleet-'));
  for (const directory of ['bin', 'hosts/h1', 'hosts/h2']) mkdirSync(join(home, directory), { recursive: true });
  writeFileSync(join(home, 'bin/ssh'), FAKE_SSH);
  chmodSync(join(home, 'bin/ssh'), 0o755);
  const { KTS_CLUSTER_FILE: _, ...rest } = process.env;
  env = {
    ...rest,
    KTS_SOURCE,
    HOME: home,
    HOSTS: join(home, 'hosts'),
    PATH: `${join(home, 'bin')}:${process.env['PATH']}`,
    XDG_DATA_HOME: join(home, 'data'),
    XDG_CONFIG_HOME: join(home, 'config'),
  };
});

afterAll(async () => {
  await cluster('stop', '--kill', '--file', join(home, 'two.conf'));
  rmSync(home, { recursive: true, force: true });
});

describe.skipIf(process.platform === 'win32')('kts cluster on several hosts', () => {
  it('plans a cluster from host names, using the paths that each host reports', async () => {
    const { code, stdout } = await cluster('init', 'h1', 'kafka@h2', '--run', KTS, '--ssh', '-p 2222', '--dry-run');
    expect(code).toBe(0);
    expect(stdout).toContain(`ssh=-p 2222\nrun=${KTS}\n`);
    expect(stdout).toContain(
      `node id=1 host=h1 roles=broker,controller port=9092 controller-port=9093 dir=${home}/hosts/h1/`,
    );
    expect(stdout).toContain(
      `node id=2 host=h2 roles=broker port=9092 dir=${home}/hosts/h2/kts-cluster/node-2 user=kafka\n`,
    );
    expect(existsSync(join(home, 'config'))).toBe(false);
  });

  it('names an unreachable host and suggests a fix', async () => {
    expect(await cluster('init', 'h1', 'gone', '--run', KTS)).toMatchObject({
      code: 5,
      stderr: expect.stringContaining('gone: cannot be reached: connect to host gone port 22: No route to host\n'),
    });
    expect(await cluster('init', 'me@closed', '--run', KTS)).toMatchObject({
      code: 5,
      stderr: expect.stringContaining('ssh-copy-id me@closed'),
    });
    expect(await cluster('init', 'h1', '--run', '/no/kts')).toMatchObject({ code: 3 });
    expect(existsSync(join(home, 'config'))).toBe(false);
  });

  it.each(['start', 'stop', 'restart', 'rolling-restart'])('previews no %s if no host is reachable', async (action) => {
    const file = join(home, 'gone.conf');
    writeFileSync(
      file,
      `address=127.0.0.1\nnode id=1 host=gone port=${await freePort()} controller-port=${await freePort()} dir=/kafka`,
    );
    const { code, stdout } = await cluster(action, '--file', file, '--dry-run');
    expect(stdout).toBe('');
    expect(code).toBeGreaterThan(2);
  });

  it('creates, starts, restarts and stops the nodes of an inventory', async () => {
    const file = join(home, 'two.conf');
    const ports = [await freePort(), await freePort(), await freePort()];
    const lines = [
      'cluster-id=4L6g3nShT-eMCtK--X86sw',
      `run=${KTS}`,
      'address=127.0.0.1',
      `node id=1 host=h1 port=${ports[0]} controller-port=${ports[1]} dir=${home}/hosts/h1/kafka`,
      `node id=2 host=h2 roles=broker port=${ports[2]} dir=${home}/hosts/h2/kafka`,
    ];
    writeFileSync(file, lines.join('\n'));
    const made = await cluster('init', '--file', file, '--override', 'num.partitions=4');
    expect(made.stderr).toBe('');
    expect(made.stdout.split('\n').sort()).toEqual([
      '',
      `h1: node 1 is ready in ${home}/hosts/h1/kafka`,
      `h2: node 2 is ready in ${home}/hosts/h2/kafka`,
      `start the cluster with: kts cluster start --file ${file}`,
    ]);
    expect(readFileSync(join(home, 'hosts/h2/kafka/server.properties'), 'utf8')).toContain('num.partitions=4\n');
    expect(statSync(join(home, 'hosts/h2/kafka/server.properties')).mode & 0o777).toBe(0o600);
    expect((await cluster('init', '--file', file)).stdout).toContain('h1: node 1 already exists');

    const started = await cluster('start', '--file', file);
    expect(started).toMatchObject({ code: 0, stderr: '' });
    expect(started.stdout).toMatch(/^h1: node 1 has started \(pid \d+\)\nh2: node 2 has started \(pid \d+\)\nNODE/);
    expect(started.stdout).toMatch(/^2 +broker +\d+ +ready/m);
    expect((await cluster('start', '--file', file)).stdout).toMatch(/^h1: node 1 is already running/);

    const preview = async (action: string) => (await cluster(action, '--file', file, '--dry-run')).stdout;
    expect(await preview('stop')).toBe('Would stop node 1 on h1.\nWould stop node 2 on h2.\n');
    expect(await preview('rolling-restart')).toBe('Would restart node 2 on h2.\nWould restart node 1 on h1.\n');
    expect(await preview('restart')).toBe('Would restart node 1 on h1.\nWould restart node 2 on h2.\n');
    const broken = join(home, 'broken.conf');
    writeFileSync(broken, lines.join('\n').replace('host=h2', 'host=gone'));
    expect(await cluster('restart', '--file', broken, '--dry-run')).toMatchObject({
      code: 5,
      stdout: 'Would stop node 1 on h1.\n',
    });
    expect(await cluster('exec', '--file', broken, '--dry-run', 'echo ran')).toMatchObject({
      code: 5,
      stdout: 'Would run on h1: echo ran\n',
    });
    const rolled = await cluster('rolling-restart', '--file', file);
    expect(rolled).toMatchObject({ code: 0, stderr: '' });
    expect(rolled.stdout.replace(/ \(.*\)/g, '').split('\n')).toEqual([
      ...[2, 1].flatMap((id) => [
        `h${id}: node ${id} has stopped`,
        `h${id}: node ${id} has started`,
        `h${id}: node ${id} is back, all replicas are in sync`,
      ]),
      '',
    ]);

    expect(await cluster('exec', '--file', file, 'cd; basename "$PWD"; exit 7')).toMatchObject({
      code: 7,
      stdout: expect.stringMatching(/^(?:h1: h1\nh2: h2|h2: h2\nh1: h1)\n$/),
    });
    expect((await cluster('exec', '--file', file, '--node-id', '2', 'echo', '-n', 'a  b')).stdout).toBe('h2: a  b\n');
    expect((await cluster('logs', '--file', file, '-n', '1')).stdout).toMatch(/^h[12]: \[.*\n.*h[12]: \[/);

    const stopped = await cluster('stop', '--file', file, '--output', 'json');
    expect(JSON.parse(stopped.stdout)).toMatchObject([
      { host: 'h2', id: 2, outcome: 'stopped', pid: expect.any(Number) },
      { host: 'h1', id: 1, outcome: 'stopped' },
    ]);
    expect((await cluster('stop', '--file', file)).stdout).toContain('h1: node 1 was not running\n');
    const checked = await cluster('doctor', '--file', file);
    expect(checked.code).toBe(1);
    expect(checked.stdout).toContain('h2: node 2: not running\n    kts cluster start --node-id 2\n');
  }, 120_000);

  it('requires a choice if both a local and a multi-host cluster exist', async () => {
    mkdirSync(join(home, 'config/kts'), { recursive: true });
    writeFileSync(join(home, 'config/kts/cluster.conf'), `node id=1 host=h1 dir=${home}/hosts/h1/none`);
    expect((await cluster('status')).stdout).toMatch(/^1 +broker,controller +- +stopped/m);
    mkdirSync(join(home, 'data/kts/cluster/node-1'), { recursive: true });
    writeFileSync(
      join(home, 'data/kts/cluster/node-1/server.properties'),
      'node.id=1\nprocess.roles=broker,controller\n',
    );
    expect(await cluster('stop')).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('found two clusters: one on h1, and one on this machine\n'),
    });
    expect((await cluster('exec', '--dir', join(home, 'data/kts/cluster'), 'echo here')).stdout).toBe(
      'localhost: here\n',
    );
    expect(await cluster('status', '--file', join(home, 'none.conf'))).toMatchObject({ code: 3 });
  });
});
