/**
 * Runs this checkout as containers without a container engine. Each one has its own address on a bridge, its own
 * processes and a read-only root, and runs as user 1000. The calling script must have a private network, mounts and
 * processes (see `isolated` in run.ts), so that nothing reaches the machine and everything ends with the script.
 */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import process from 'node:process';
import { ROOT } from '../../../scripts/release/npm-packages.ts';
import { singleQuoted } from '../../../src/base/shell-words.ts';
import { output } from './programs.ts';

/** A directory in memory that disappears with the script. */
export const WORK = '/run/kts';
const IMAGE_ENV = { KTS_CONTAINER: '1', PATH: `${WORK}/bin:/usr/bin:/bin`, XDG_CACHE_HOME: `${WORK}/cache` };
const AS_USER = ['setpriv', '--reuid=1000', '--regid=1000', '--clear-groups', '--no-new-privs'];

const shell = (script: string) => output('sh', ['-ec', script]);
export const addressOf = (index: number): string => `10.99.0.${index + 2}`;

/** Creates the bridge and one network namespace per container. `hosts[i]` lists the names of container `i`. */
export function createNetwork(hosts: readonly string[]): void {
  assert.equal(process.pid, 1, 'run this script with npm run test:platforms');
  shell(`mount -t tmpfs -o mode=755 kts /run; mkdir -p ${WORK}/bin ${WORK}/package; install -d -m 777 ${WORK}/cache
    mount --rbind ${singleQuoted(ROOT)} ${WORK}/package
    touch ${WORK}/bin/node; mount --bind ${singleQuoted(process.execPath)} ${WORK}/bin/node
    ln -s ../package/bin/kts.js ${WORK}/bin/kts
    ip link set lo up; ip link add bridge0 type bridge; ip address add 10.99.0.1/24 dev bridge0; ip link set bridge0 up`);
  const lines = hosts.map((names, index) => `${addressOf(index)} ${names}\n`);
  fs.writeFileSync(`${WORK}/hosts`, `127.0.0.1 localhost\n${lines.join('')}`);
  shell(`mount --bind ${WORK}/hosts /etc/hosts`);
  for (const index of hosts.keys()) {
    shell(`ip netns add c${index}; ip link add v${index} type veth peer name eth0 netns c${index}
      ip link set v${index} master bridge0 up; ip -n c${index} address add ${addressOf(index)}/24 dev eth0
      ip -n c${index} link set eth0 up; ip -n c${index} link set lo up`);
  }
}

/** Returns a directory with these files that containers can write to. An existing directory keeps its content. */
export function volume(name: string, files: Readonly<Record<string, string | Buffer>> = {}): string {
  const directory = `${WORK}/${name}`;
  fs.mkdirSync(directory, { recursive: true });
  fs.chownSync(directory, 1000, 1000);
  for (const [file, content] of Object.entries(files)) fs.writeFileSync(`${directory}/${file}`, content);
  return directory;
}

export interface ContainerSpec {
  readonly command: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** The volume for each path. A path must be /tmp, or be below /mnt or /var/lib. */
  readonly mounts: Readonly<Record<string, string>>;
}

export class Container {
  readonly #child: ChildProcess;
  readonly #exited: Promise<unknown[]>;
  readonly #asUser: readonly string[];
  readonly #log: string;

  constructor(index: number, { command, env, mounts }: ContainerSpec) {
    const variables = Object.entries({ ...IMAGE_ENV, ...env }).map(([name, value]) => `${name}=${value}`);
    this.#asUser = [...AS_USER, 'env', '-i', '-C', '/', ...variables];
    this.#log = `${WORK}/container-${index}.log`;
    const binds = Object.entries(mounts).map(([path, from]) => `mkdir -p ${path}; mount --bind ${from} ${path};`);
    const script = `for path in /mnt /var/lib; do mount -t tmpfs -o mode=755 kts $path; done
      ${binds.join(' ')} mount -o remount,bind,ro /; echo >&3; exec "$@" 3>&-`;
    const unshare = ['unshare', '--mount', '--pid', '--fork', '--mount-proc', 'sh', '-ec', script, 'sh'];
    // As in a real container, every process can append to the output of the first.
    fs.writeFileSync(this.#log, '');
    fs.chmodSync(this.#log, 0o666);
    const log = fs.openSync(this.#log, 'a');
    const args = [`--net=/run/netns/c${index}`, ...unshare, ...this.#asUser, ...command];
    this.#child = spawn('nsenter', args, { stdio: ['ignore', log, log, 'pipe'] });
    fs.closeSync(log);
    this.#exited = once(this.#child, 'exit');
  }

  /** Resolves when the container's mounts are in place. */
  static async start(index: number, spec: ContainerSpec): Promise<Container> {
    const container = new Container(index, spec);
    const mounted = once(container.#child.stdio[3] as NodeJS.ReadableStream, 'data');
    const failed = container.#exited.then(() => assert.fail(container.log));
    await Promise.race([mounted, failed]);
    return container;
  }

  get log(): string {
    return fs.readFileSync(this.#log, 'utf8');
  }

  /** The pid of the container's first process. */
  get #pid(): number {
    const { pid } = this.#child;
    const first = Number(spawnSync('pgrep', ['-P', String(pid)], { encoding: 'utf8' }).stdout);
    assert.ok(first > 0, `the container has exited:\n${this.log}`);
    return first;
  }

  /** Runs a command in the container, like `docker exec`. */
  exec(command: readonly string[], input = ''): { status: number | null; stdout: string; stderr: string } {
    const args = ['--target', String(this.#pid), '--mount', '--net', '--pid', ...this.#asUser, ...command];
    return spawnSync('nsenter', args, { input, encoding: 'utf8', timeout: 300_000 });
  }

  /** Runs kts in the container, and returns its output. Throws if it fails. */
  kts(args: readonly string[], input = ''): string {
    const { status, stdout, stderr } = this.exec(['kts', ...args], input);
    assert.equal(status, 0, `kts ${args.join(' ')}: ${stderr}\n${this.log.slice(-3000)}`);
    return stdout;
  }

  async stop(): Promise<void> {
    process.kill(this.#pid, 'SIGTERM');
    assert.equal((await this.#exited)[0], 0, this.log);
  }
}
