/** Runs a pod's container in the container engine, with the restrictions of the chart's security context. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { output, works } from './programs.ts';

const IMAGE = process.env['KTS_TEST_IMAGE'] ?? assert.fail('run npm run test:platforms -- kubernetes');
const RESTRICTED = '--read-only --user 1000:1000 --cap-drop ALL --security-opt no-new-privileges'.split(' ');

/** A directory that is removed at exit, together with the containers and their network. */
export const WORK: string = fs.mkdtempSync(path.join(os.tmpdir(), 'kts-check-'));
const NETWORK = path.basename(WORK).toLowerCase();
const names: string[] = [];

output('docker', ['network', 'create', NETWORK]);
process.once('exit', () => {
  works('docker', 'rm', '--force', '--volumes', ...names);
  works('docker', 'network', 'rm', NETWORK);
  fs.rmSync(WORK, { recursive: true, force: true });
});

/** Returns a directory with these files that containers can write to. An existing directory keeps its content. */
export function volume(name: string, files: Readonly<Record<string, string>>): string {
  const directory = `${WORK}/${name}`;
  fs.mkdirSync(directory, { recursive: true });
  fs.chownSync(directory, 1000, 1000);
  for (const [file, content] of Object.entries(files)) fs.writeFileSync(`${directory}/${file}`, content);
  return directory;
}

interface PodSpec {
  readonly command: readonly [string, ...string[]];
  readonly env: Readonly<Record<string, string>>;
  /** The volume for each path. */
  readonly mounts: Readonly<Record<string, string>>;
  readonly hostNames: readonly string[];
}

export class Pod {
  readonly #name = `${NETWORK}-${names.length}`;

  constructor({ command: [program, ...args], env, mounts, hostNames }: PodSpec) {
    names.push(this.#name);
    output('docker', [
      ...['run', '--detach', '--no-healthcheck', '--name', this.#name, '--network', NETWORK, ...RESTRICTED],
      ...hostNames.map((name) => `--network-alias=${name}`),
      ...Object.entries(env).map(([name, value]) => `--env=${name}=${value}`),
      ...Object.entries(mounts).map(([target, source]) => `--volume=${source}:${target}`),
      ...['--entrypoint', program, IMAGE, ...args],
    ]);
  }

  get log(): string {
    return output('sh', ['-c', `docker logs ${this.#name} 2>&1`]);
  }

  exec(command: readonly string[], input = ''): { status: number | null; stdout: string; stderr: string } {
    return spawnSync('docker', ['exec', '-i', this.#name, ...command], { input, encoding: 'utf8', timeout: 300_000 });
  }

  /** Runs kts in the container, and returns its output. Throws if it fails. */
  kts(args: readonly string[], input = ''): string {
    const { status, stdout, stderr } = this.exec(['kts', ...args], input);
    if (status !== 0) assert.fail(`kts ${args.join(' ')}: ${stderr}\n${this.log.slice(-3000)}`);
    return stdout;
  }

  /** Sends an HTTP request from inside the container. */
  get(url: string, headers: Readonly<Record<string, string>> = {}): { status: number; body: string } {
    const script = `const response = await fetch(...${JSON.stringify([url, { headers }])});
      console.log(JSON.stringify({ status: response.status, body: await response.text() }));`;
    return JSON.parse(this.exec(['node', '--input-type=module', '-e', script]).stdout);
  }

  stop(): void {
    output('docker', ['stop', '-t', '120', this.#name]);
    assert.equal(output('docker', ['wait', this.#name]).trim(), '0', this.log);
    output('docker', ['rm', '--volumes', this.#name]);
  }
}
