/** The life cycle of a local cluster of real processes: create, inspect, kill, restart and remove. */

import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import process from 'node:process';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import { KTS_SOURCE } from '../../support/kts-source.ts';
import { runTool } from '../../support/run-tool.ts';

const KTS = resolve(import.meta.dirname, '../../../bin/kts.js');
const run = promisify(execFile);
let home: string;

interface ProcessResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

async function cluster(...args: readonly string[]): Promise<ProcessResult> {
  const env = { ...process.env, KTS_SOURCE, XDG_DATA_HOME: home, XDG_CONFIG_HOME: home };
  try {
    const { stdout, stderr } = await run(process.execPath, [KTS, 'cluster', ...args], { env });
    return { code: 0, stdout, stderr };
  } catch (error) {
    const { code, stdout, stderr } = error as ProcessResult;
    return { code, stdout, stderr };
  }
}

beforeAll(() => {
  home = mkdtempSync(join(tmpdir(), 'kts-cluster-'));
});

afterAll(async () => {
  await cluster('stop', '--kill');
  rmSync(home, { recursive: true, force: true });
});

describe.skipIf(process.platform === 'win32')('kts cluster', () => {
  it('reports that no cluster exists', async () => {
    expect(await cluster('status', '--dir', home)).toMatchObject({
      code: 3,
      stderr: expect.stringContaining('there is no cluster in'),
    });
  });

  it.each<[readonly string[], string, number?]>([
    [['--nodes', '0'], '--nodes must be 1 or greater'],
    [['--roles', 'broker,broker'], '--roles includes no controller'],
    [['--roles', 'both,boss'], "invalid role 'boss'"],
    [['--timeout', 'soon'], "invalid --timeout 'soon'"],
    [['--override', 'num.partitions=many'], 'Invalid value many for configuration num.partitions'],
    [['--node-id', '7'], 'there is no node 7', 3],
  ])('rejects %j and creates nothing', async (args, text, code = 2) => {
    expect(await cluster('start', ...args, '--dir', join(home, 'kts/cluster'))).toMatchObject({
      code,
      stderr: expect.stringContaining(text),
    });
    expect(readdirSync(home)).toEqual([]);
  });

  it('previews a start and a removal', async () => {
    const directory = join(home, 'preview');
    const preview = async (...args: string[]) =>
      (await runTool(['cluster', ...args, '--dry-run', '--dir', directory])).stdout;
    expect(await preview('start', '--nodes', '1')).toBe('Would create node 1.\nWould start node 1.\n');
    expect(readdirSync(home)).toEqual([]);
    mkdirSync(join(directory, 'node-1'), { recursive: true });
    writeFileSync(join(directory, 'node-1', 'server.properties'), 'node.id=1\nprocess.roles=broker\n');
    expect(await preview('stop', '--remove')).toBe('Would delete node 1 and its data.\n');
    expect(readdirSync(directory)).toEqual(['node-1']);
    rmSync(directory, { recursive: true });
  });

  it('leaves no partial cluster when a node cannot be created', async () => {
    const directory = join(home, 'part');
    mkdirSync(join(directory, 'node-2'), { recursive: true });
    writeFileSync(join(directory, 'node-2', 'data'), 'a file in the place of the directory');
    expect(await cluster('start', '--nodes', '3', '--dir', directory)).toMatchObject({ code: 1, stdout: '' });
    const files = readdirSync(directory, { recursive: true });
    expect(files.sort()).toEqual(['.lock', 'node-1', 'node-2', join('node-2', 'data')]);
    rmSync(directory, { recursive: true });
  });

  it('keeps the nodes that a concurrent start has created', async () => {
    const directory = join(home, 'meanwhile');
    const identity = join(directory, 'node-1', 'data', 'meta.properties');
    const { sockets } = nodeRuntime;
    const listen: typeof sockets.listen = (...given) => {
      mkdirSync(dirname(identity), { recursive: true });
      writeFileSync(identity, 'version=1\ncluster.id=other\nnode.id=1\n');
      writeFileSync(join(directory, 'node-1', 'server.properties'), 'node.id=1\nprocess.roles=broker\n');
      return sockets.listen(...given);
    };
    const runtime = { ...nodeRuntime, sockets: { ...sockets, listen } };
    const { exitCode, stderr } = await runTool(['cluster', 'start', '--nodes', '1', '--dir', directory], { runtime });
    expect([exitCode, stderr]).toEqual([4, expect.stringContaining('already exists in')]);
    expect(readFileSync(identity, 'utf8')).toContain('cluster.id=other');
    rmSync(directory, { recursive: true });
  });

  it('creates a cluster and shows the status of each node', async () => {
    // With --dir the cluster leaves port 9092 free, on which other tests expect no broker.
    const args = ['start', '--nodes', '1', '--override', 'num.partitions=4', '--dir', join(home, 'kts/cluster')];
    // A concurrent second start finds the nodes of the first.
    const [started, beside] = await Promise.all([cluster(...args), cluster(...args)]);
    expect(started).toMatchObject({ code: 0, stderr: '' });
    expect(beside).toEqual(started);
    const [head, line] = started.stdout.trimEnd().split('\n');
    expect(head?.split(/ +/)).toEqual(['NODE', 'ROLES', 'PID', 'STATE', 'QUORUM', 'LEADS', 'BROKER', 'CONTROLLER']);
    expect(line).toMatch(/^1 +broker,controller +\d+ +ready +leader +0 +127\.0\.0\.1:\d+ +127\.0\.0\.1:\d+$/);
    // The values of --override may be passwords.
    expect(statSync(join(home, 'kts/cluster/node-1/server.properties')).mode & 0o777).toBe(0o600);
    const again = JSON.parse((await cluster('status', '--output', 'json')).stdout);
    expect(again.nodes).toMatchObject([
      { nodeId: 1, state: 'ready', quorum: 'leader', roles: ['broker', 'controller'] },
    ]);
  });

  it('rejects options that differ from the existing cluster', async () => {
    expect(await cluster('start', '--nodes', '2')).toMatchObject({ code: 4 });
    expect(await cluster('start', '--override', 'num.partitions=5')).toMatchObject({ code: 4 });
    expect(await cluster('stop', '--node-id', '7')).toMatchObject({
      code: 3,
      stderr: expect.stringContaining('node 7'),
    });
  });

  it('kills a node and restarts it', async () => {
    expect((await cluster('stop', '--node-id', '1', '--kill')).stdout).toBe('node 1 was killed\n');
    const down = await cluster('status');
    expect(down.stdout).toMatch(/^1 +broker,controller +- +stopped +- +- /m);
    // The command that created the cluster also restarts it.
    const again = await cluster('start', '--nodes', '1', '--override', 'num.partitions=4');
    expect(again.stdout).toMatch(/^1 .* ready /m);
  });

  it('stops the cluster, and deletes it with --remove', async () => {
    expect((await cluster('stop')).stdout).toBe('node 1 has stopped\n');
    expect(await cluster('stop')).toMatchObject({ code: 0, stdout: '', stderr: 'kts: nothing was running\n' });
    await cluster('stop', '--remove');
    expect(readdirSync(join(home, 'kts', 'cluster'))).toEqual([]);
  });
});
