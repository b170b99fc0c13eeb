/** Remote operations against hosts with unusual logins and tools. A fake ssh runs each script on this machine. */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import net from 'node:net';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { factsOf, tryAddresses } from '../../../../src/commands/cluster/fleet/host-facts.ts';
import { type FleetNode, parseFleet } from '../../../../src/commands/cluster/fleet/inventory.ts';
import { nodeRuntime } from '../../../../src/runtime/node/node-runtime.ts';
import { freePort } from '../../../support/free-port.ts';
import { runTool } from '../../../support/run-tool.ts';

const which = (name: string) => spawnSync('sh', ['-c', `command -v ${name}`], { encoding: 'utf8' }).stdout.trim();

const port = await freePort();
let home: string;
let env: Record<string, string>;
let child: ChildProcess | undefined;

function write(name: string, text: string): void {
  fs.mkdirSync(path.dirname(path.join(home, name)), { recursive: true });
  fs.writeFileSync(path.join(home, name), text, { mode: 0o755 });
}

/** `login` is the part of ssh that runs the remote command, which is in "$@". */
function useSsh(login: string): void {
  write('bin/ssh', `#!/bin/sh\nwhile [ "$1" != -- ]; do shift; done; shift 2\n${login}\n`);
}

const inventory = () => `node id=1 host=h1 address=127.0.0.1 port=${port} "dir=${home}/node 1"\n`;
const cluster = (...args: string[]) =>
  runTool(['cluster', args[0] as string, '--file', path.join(home, 'cluster.conf'), ...args.slice(1)], { env });

/** Starts a process that only has the command line of a node. */
async function startNode(file = path.join(home, 'node 1/server.properties')): Promise<ChildProcess> {
  const program = "console.log('ready'); setInterval(() => {}, 1000)";
  const started = spawn(process.execPath, ['-e', program, 'kafka.Kafka', file], { cwd: path.join(home, 'node 1') });
  child = started;
  await once(started.stdout, 'data');
  return started;
}

async function expectToStop(file?: string): Promise<void> {
  const { pid } = await startNode(file);
  const stdout = `h1: node 1 has stopped (pid ${pid})\n`;
  expect(await cluster('stop')).toMatchObject({ exitCode: 0, stdout, stderr: '' });
  expect((await cluster('stop')).stdout).toBe('h1: node 1 was not running\n');
}

beforeEach(() => {
  home = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-host-'));
  env = { HOME: home, PATH: `${home}/bin:${process.env['PATH']}` };
  write('cluster.conf', inventory());
  write('node 1/server.properties', `node.id=1\nlog.dirs=${home}/node 1\n`);
  useSsh('exec "$@"');
});

afterEach(() => {
  child?.kill('SIGKILL');
  fs.rmSync(home, { recursive: true, force: true });
});

describe.skipIf(process.platform === 'win32')('logins', () => {
  it.each([
    ['a missing file', '. "$HOME/.cargo/env"'],
    ['bash syntax', 'paths=(a b)'],
    ['strict shell options', 'set -eu'],
  ])('stops a node although the profile has %s', async (_, profile) => {
    write('.profile', `${profile}\n`);
    await expectToStop();
  });

  it('uses the environment that the profile sets', async () => {
    write('.profile', 'echo hello; export COLOUR=blue\n');
    expect((await cluster('exec', 'echo $COLOUR')).stdout).toBe('h1: blue\n');
  });

  it.each([['stop'], ['start'], ['status'], ['doctor'], ['logs'], ['exec', 'true']])(
    '%s fails if the profile ends the shell',
    async (...args) => {
      write('.profile', 'exit 0\n');
      const { exitCode, stderr } = await cluster(...args);
      expect([exitCode, stderr]).toEqual([
        5,
        expect.stringContaining('h1: cannot be reached: the login profile ended'),
      ]);
    },
  );

  it.each([
    ['before the shell starts', 'exit 0', 'the connection closed before a shell started'],
    ['while the script is sent', 'head -n 12 | "$@" 2>/dev/null; exit 0', 'closed before a shell started'],
    ['before the result arrives', '"$@" | sed -n 1,2p', 'the connection closed before the command finished'],
  ])('fails if the connection drops %s', async (_, login, message) => {
    useSsh(login);
    expect(await cluster('stop')).toMatchObject({ exitCode: 5, stdout: '', stderr: expect.stringContaining(message) });
  });

  it('ignores banners without a final newline, on both streams', async () => {
    useSsh('printf Welcome; printf Warning >&2; exec "$@"');
    const result = await cluster('exec', 'printf out; echo err >&2; exit 7');
    expect(result).toMatchObject({ exitCode: 7, stdout: 'h1: out\n', stderr: 'h1: err\n' });
  });

  it('reports a syntax error in a command as a failure of that command', async () => {
    expect(await cluster('exec', 'if }')).toMatchObject({ exitCode: 2, stderr: expect.stringMatching(/^h1: .*yntax/) });
  });

  it('does not mistake missing tools for a stopped node', async () => {
    write('.profile', 'PATH=/nowhere\n');
    const { exitCode, stderr } = await cluster('stop');
    expect([exitCode, stderr]).toEqual([1, 'kts: h1: node 1 failed: awk is not on the PATH of the host\n']);
    expect((await cluster('status')).exitCode).toBe(5);
  });
});

async function expectSaneFacts(): Promise<void> {
  const context = { env, runtime: nodeRuntime };
  const node = parseFleet(inventory(), 'cluster.conf').nodes[0] as FleetNode;
  const { pid } = await startNode();
  const facts = await factsOf(context, node);
  expect(facts).toMatchObject({ unreached: undefined, pid, disks: [{ directory: `${home}/node 1` }] });
  expect(facts.disks[0]?.totalKib).toBeGreaterThan(facts.disks[0]?.freeKib as number);
  expect(Math.abs(facts.clockAheadMs)).toBeLessThanOrEqual(facts.clockErrorMs + 2);

  const server = net.createServer((socket) => socket.on('error', () => undefined)).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const targets = [{ to: node, address: `127.0.0.1:${(server.address() as net.AddressInfo).port}` }];
  expect((await tryAddresses(context, node, targets)).tried).toMatchObject([{ isReached: true }]);
  await once(server.close(), 'close');
  expect((await tryAddresses(context, node, targets)).tried).toMatchObject([{ isReached: false }]);
}

describe.skipIf(process.platform !== 'linux' || which('busybox') === '')('a host with BusyBox', () => {
  beforeEach(() => {
    fs.mkdirSync(path.join(home, 'busybox'));
    spawnSync('busybox', ['--install', '-s', path.join(home, 'busybox')]);
    write('.profile', 'PATH=$HOME/busybox\n');
    useSsh('PATH=$HOME/busybox exec "$HOME/busybox/sh" -s');
  });

  it('stops a node', () => expectToStop());
  it('reports its clock, disks and connectivity', expectSaneFacts);
});

describe.skipIf(process.platform !== 'linux' || which('ps') === '')('a host with the tools of macOS', () => {
  beforeEach(() => {
    write('mac/uname', '#!/bin/sh\necho Darwin\n');
    write('mac/date', `#!/bin/sh\nexec ${which('date')} "$(echo "$1" | sed s/%N/N/)"\n`);
    write('mac/timeout', '#!/bin/sh\nexit 127\n');
    write('mac/lsof', '#!/bin/sh\nprintf "p%s\\nfcwd\\nn%s\\n" "$3" "$(readlink "/proc/$3/cwd")"\n');
    write('mac/df', '#!/bin/sh\necho Filesystem; echo "map auto_home 9000 5000 4000 56% /System/Volumes/Data"\n');
    write('.profile', 'PATH=$HOME/mac:$PATH\n');
  });

  it('stops a node whose path contains a space', () => expectToStop());
  it('stops a node that was started with a relative path', () => expectToStop('server.properties'));
  it('reports its clock, disks and connectivity', expectSaneFacts);
});
