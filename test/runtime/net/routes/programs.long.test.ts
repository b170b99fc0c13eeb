/** The routes that run ssh and kubectl, with stand-ins for both programs. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { openSocket, routeOf } from '../../../../src/runtime/net/routes/open-route.ts';
import { nodeTimers } from '../../../../src/runtime/node/node-timers.ts';
import { freePort } from '../../../support/free-port.ts';
import { asProperties, type HiddenBroker, startHiddenBroker, TRUST } from '../../../support/hidden-broker.ts';
import { KTS_SOURCE } from '../../../support/kts-source.ts';
import { ManualTime } from '../../../support/manual-time.ts';
import { runTool } from '../../../support/run-tool.ts';

const BIN = path.resolve(import.meta.dirname, '../../../../bin/kts.js');
const WAIT = { timeout: 30_000 };

let node: HiddenBroker;
let directory: string;
/** A route is shared by the whole process, so each test names its own. */
let name: string;

function calls() {
  const file = path.join(directory, 'calls');
  const lines = fs.existsSync(file) ? fs.readFileSync(file, 'utf8').trim().split('\n') : [];
  return lines.map((line) => ({ pid: Number.parseInt(line, 10), command: line.replace(/^\d+ /, '') }));
}

function isRunning(pid: number): boolean {
  try {
    // A container may have no process that reaps orphans.
    return (
      process.kill(pid, 0) &&
      !(process.platform === 'linux' && /\) Z/.test(fs.readFileSync(`/proc/${pid}/stat`, 'utf8')))
    );
  } catch {
    return false;
  }
}

describe.skipIf(process.platform === 'win32')('a route with a program (the stand-ins are shell scripts)', () => {
  beforeAll(async () => {
    node = await startHiddenBroker({ host: 'kts-0.kts-nodes.kafka.svc.cluster.local' });
  });

  afterAll(() => node.broker.stop());

  beforeEach(() => {
    directory = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-routes-'));
    name = path.basename(directory).toLowerCase();
    for (const program of ['ssh', 'kubectl']) {
      const script = `#!/bin/sh\nexec '${process.execPath}' '${import.meta.dirname}/stand-in.mjs' ${program} "$@"\n`;
      fs.writeFileSync(path.join(directory, program), script, { mode: 0o755 });
    }
    vi.stubEnv('PATH', `${directory}:${process.env['PATH']}`);
    vi.stubEnv('STAND_IN', directory);
  });

  afterEach(() => {
    for (const { pid } of calls()) if (isRunning(pid)) process.kill(pid);
    vi.restoreAllMocks();
    vi.unstubAllEnvs();
    fs.rmSync(directory, { recursive: true });
  });

  it('logs in with ssh once, and passes no name of a broker to it', async () => {
    const via = ['-b', node.advertised, '--via', `ssh://deploy@${name}:2222`];
    expect(await runTool(['console-producer', 'by-ssh', ...via], { stdin: 'a\n' })).toMatchObject({ exitCode: 0 });
    expect((await runTool(['console-consumer', 'by-ssh', '--from-beginning', '-n1', ...via])).stdout).toBe('a\n');
    expect(calls().map(({ command }) => command)).toEqual([expect.stringMatching(`-l deploy -p 2222 -- ${name}$`)]);
    const socket = /-D (\S+)/.exec(calls()[0]?.command ?? '')?.[1] as string;
    expect(fs.statSync(path.dirname(socket)).mode & 0o777).toBe(0o700);
  });

  it("reports ssh's own message for a failed login, and does not try again", async () => {
    fs.writeFileSync(path.join(directory, 'error'), 'deploy@host: Permission denied (publickey).\n');
    const { stderr, exitCode } = await runTool(['topics', 'list', '-b', node.advertised, '--via', `ssh://${name}`]);
    expect(stderr).toContain(`kts: ssh ${name}: deploy@host: Permission denied (publickey).`);
    expect([exitCode, calls().length]).toEqual([5, 1]);
  });

  it("reports ssh's own message for a target that the server cannot reach", async () => {
    const opening = openSocket(`ssh://${name}`, { host: 'b-1.internal', port: await freePort() });
    await expect(opening).rejects.toThrow(`ssh ${name}: connect failed: Connection refused`);
  });

  it.each([
    ['ssh://', 'ssh'],
    ['k8s://', 'kubectl get'],
  ])('passes on what the program of %s prints while it waits for the user', async (scheme, hop) => {
    const prompt = path.join(directory, 'prompt');
    fs.writeFileSync(prompt, 'type the code QX7-42\n');
    const lines: string[] = [];
    await routeOf(scheme + name).start?.((line) => {
      lines.push(line);
      if (line.includes('QX7-42')) fs.rmSync(prompt);
    });
    expect(lines).toContainEqual(expect.stringMatching(`^${hop}.*: type the code QX7-42$`));
  });

  it.each(['ssh://', 'k8s://'])('says what it waits for, and stops a silent program of %s', async (scheme) => {
    fs.writeFileSync(path.join(directory, 'prompt'), '');
    const time = new ManualTime();
    const { after } = nodeTimers;
    vi.spyOn(nodeTimers, 'after').mockImplementation((ms, run) => (ms < 1_000 ? after(ms, run) : time.after(ms, run)));
    const lines: string[] = [];
    const starting = routeOf(scheme + name).start?.((line) => lines.push(line));
    await vi.waitFor(() => expect(calls()).toHaveLength(1), WAIT);
    time.advance(90_000);
    await expect(starting).rejects.toThrow('not logged in after 90 s');
    expect(lines).toEqual([expect.stringMatching(/^waiting for .* giving up after 90 s$/)]);
    expect(isRunning(calls()[0]?.pid as number)).toBe(false);
  });

  it('logs in again after ssh has ended', async () => {
    const open = async () => (await openSocket(`ssh://${name}`, { host: 'b', port: node.port })).destroy();
    await open();
    process.kill(calls()[0]?.pid as number);
    await vi.waitFor(async () => {
      await open();
      expect(calls()).toHaveLength(2);
    }, WAIT);
  });

  it.each([
    ['ssh://host', 'ssh was not found'],
    ['k8s://host', 'kubectl was not found'],
  ])('says that the program of %s is missing', async (route, message) => {
    vi.stubEnv('PATH', path.join(directory, 'empty'));
    await expect(openSocket(route.replace('host', name), { host: 'kts', port: 1 })).rejects.toThrow(message);
  });

  it('forwards to the service and to the advertised pod, in the given context', async () => {
    const via = ['-b', `kts:${node.port}`, '--via', `k8s://${name}/kafka`];
    const { exitCode, stderr } = await runTool(['console-producer', 'by-kubectl', ...via], { stdin: 'a\n' });
    expect([exitCode, stderr.includes('only broker')]).toEqual([0, false]);
    const forward = `kubectl port-forward --context=${name} --namespace=kafka --address=127.0.0.1`;
    expect(calls().map(({ command }) => command.replace(/ --output=.*/, ''))).toEqual([
      `kubectl get pods,services --context=${name} --namespace=kafka`,
      `${forward} service/kts :${node.port}`,
      `${forward} pod/kts-0 :${node.port}`,
    ]);
  });

  it('blames a pod that refuses the connection instead of its TLS, and starts a new forward', async () => {
    const tls = asProperties({ 'security.protocol': 'SSL', ...TRUST });
    const { stderr } = await runTool([
      'topics',
      'list',
      '-b',
      `kts:${await freePort()}`,
      '--via',
      `k8s://${name}`,
      ...tls,
    ]);
    expect(stderr).toContain(
      'kubectl port-forward service/kts: an error occurred forwarding 1 -> 2: connection refused\n',
    );
    expect(stderr).not.toContain('TLS');
    await vi.waitFor(() => expect(calls().filter(({ pid }) => isRunning(pid))).toEqual([]), WAIT);
  });

  it('runs nothing for a host that is no valid name', async () => {
    for (const host of ['--server=https://x', 'a b', 'a\r\nb']) {
      await expect(openSocket(`k8s://${name}`, { host, port: 1 })).rejects.toThrow('invalid address');
    }
    expect(calls()).toEqual([]);
  });

  it.each(['ssh://bastion', 'k8s://kafka'])('leaves no process of %s behind when it is killed', async (route) => {
    const args = [BIN, 'tunnel', '--port', '0', '-b', `kts:${node.port}`, '--via', route];
    const child = spawn(process.execPath, args, { env: { ...process.env, KTS_SOURCE, XDG_CONFIG_HOME: directory } });
    await once(child.stdout, 'data');
    const running = calls().filter(({ pid }) => isRunning(pid));
    child.kill('SIGKILL');
    expect(running).toHaveLength(1);
    await vi.waitFor(() => expect(isRunning(running[0]?.pid as number)).toBe(false), WAIT);
  });
});
