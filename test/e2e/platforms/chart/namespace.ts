/** Runs kubectl and Helm in one namespace of an explicitly named cluster. The current context is never used. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { ROOT } from '../../../../scripts/release/npm-packages.ts';

export const CHART: string = path.join(ROOT, 'deploy/helm/kts');
export const EARLIER_CHART: string = path.join(ROOT, 'test/fixtures/helm/earlier-release.tar.gz');

/** Generous, because the cluster may be emulated. */
const TIMEOUT_MINUTES = 20;

/** Returns a program's output, or rejects with its error output. */
export async function execute(program: string, args: readonly string[], input = ''): Promise<string> {
  const running = promisify(execFile)(program, args, { maxBuffer: 1 << 26 });
  // A program that fails early does not read its input, and its exit code reports that.
  running.child.stdin?.on('error', () => {}).end(input);
  return (await running).stdout;
}

/** Repeats `attempt` until it neither rejects nor returns false. */
export async function until(what: string, attempt: () => Promise<unknown>): Promise<void> {
  const deadline = Date.now() + TIMEOUT_MINUTES * 60_000;
  for (;;) {
    const failure = await attempt().then((result) => (result === false ? 'not yet' : undefined), String);
    if (failure === undefined) return;
    assert.ok(Date.now() < deadline, `timed out waiting for ${what}: ${failure}`);
    await sleep(2000);
  }
}

export class Namespace {
  readonly name: string;
  /** A local directory for certificates, values and client properties. */
  readonly directory: string;
  readonly #context: string;

  constructor(context: string, name: string, directory: string) {
    this.#context = context;
    this.name = name;
    this.directory = directory;
  }

  /** Writes a local file, and returns its path. */
  write(name: string, content: string): string {
    const file = path.join(this.directory, name);
    fs.writeFileSync(file, content);
    return file;
  }

  /** `line` is split at spaces, and `more` is not. */
  kubectl(line: string, more: readonly string[] = [], input = ''): Promise<string> {
    const args = [`--context=${this.#context}`, `--namespace=${this.name}`, ...line.split(' '), ...more];
    return execute('kubectl', args, input);
  }

  helm(...args: string[]): Promise<string> {
    const target = [`--kube-context=${this.#context}`, `--namespace=${this.name}`];
    return execute('helm', [...target, ...args, `--timeout=${TIMEOUT_MINUTES}m`]);
  }

  install(release: string, chart: string, values: object): Promise<string> {
    return this.helm('install', release, chart, '--values', this.write(`${release}.json`, JSON.stringify(values)));
  }

  upgrade(release: string, values: object, ...flags: string[]): Promise<string> {
    const file = this.write(`${release}.json`, JSON.stringify(values));
    return this.helm('upgrade', release, CHART, '--reset-then-reuse-values', '--values', file, ...flags);
  }

  async rollout(...workloads: string[]): Promise<void> {
    for (const workload of workloads) await this.kubectl(`rollout status ${workload} --timeout=${TIMEOUT_MINUTES}m`);
  }

  /** Runs a command in a pod, or in one of a workload's pods. */
  exec(target: string, command: readonly string[], input = ''): Promise<string> {
    return this.kubectl(`exec --stdin ${target} --`, command, input);
  }

  /** The addresses at which node ports are open. */
  async machineAddresses(): Promise<string[]> {
    const nodes: { status: { addresses: { type: string; address: string }[] } }[] = JSON.parse(
      await this.kubectl('get nodes -o json'),
    ).items;
    const addresses = nodes.flatMap(({ status }) => status.addresses);
    return addresses.filter(({ type }) => type.endsWith('IP')).map(({ address }) => address);
  }

  /** Creates a Secret with a certificate for these names. All certificates have the CA in `ca.crt`. */
  async createCertificate(secret: string, names: readonly string[]): Promise<void> {
    const file = (name: string) => path.join(this.directory, name);
    const request = (name: string, ...more: string[]) =>
      execute('openssl', [
        ...'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes'.split(' '),
        ...['-subj', `/CN=${name}`, '-keyout', file(`${name}.key`), '-out', file(`${name}.crt`), ...more],
      ]);
    if (!fs.existsSync(file('ca.crt'))) await request('ca');
    const extensions = ['-addext', `subjectAltName=${names.join(',')}`, '-addext', 'basicConstraints=CA:FALSE'];
    await request(secret, '-CA', file('ca.crt'), '-CAkey', file('ca.key'), ...extensions);
    const keys = [`tls.crt=${file(`${secret}.crt`)}`, `tls.key=${file(`${secret}.key`)}`, file('ca.crt')];
    await this.kubectl(
      `create secret generic ${secret}`,
      keys.map((key) => `--from-file=${key}`),
    );
  }
}
