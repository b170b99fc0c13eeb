/**
 * Runs a tutorial as a shell script with headings between its steps. Only paths, hosts and ports are replaced. The
 * output is returned by heading.
 */

import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import process from 'node:process';
import { freePort } from '../../support/free-port.ts';
import { KTS_VARIABLES } from '../../support/kts-source.ts';
import { type Isolation, KTS, runScript } from '../../support/process-isolation.ts';

const HERE = import.meta.dirname;

export class Tutorial {
  readonly root = fs.realpathSync(fs.mkdtempSync(path.join(os.tmpdir(), 'kts-tutorial-')));
  readonly #isolation: Isolation;
  /** Maps text in the tutorial to its local replacement. */
  readonly #replacements = new Map<string, string>([['@ROOT@', this.root]]);

  constructor(isolation: Isolation) {
    this.#isolation = isolation;
  }

  remove(): void {
    fs.rmSync(this.root, { recursive: true, force: true });
  }

  /** Replaces the tutorial's ports with free ones. */
  async replacePorts(ports: readonly number[]): Promise<void> {
    for (const port of ports) this.#replacements.set(String(port), String(await freePort()));
  }

  /** Replaces each `HOST:PORT` of the tutorial with a free port on localhost. */
  async replaceAddresses(hosts: readonly string[], ports: readonly number[]): Promise<void> {
    for (const host of hosts) {
      await this.replacePorts(ports);
      for (const port of ports) {
        this.#replacements.set(`${host}:${port}`, `localhost:${this.port(port)}`);
        this.#replacements.delete(String(port));
      }
    }
  }

  /** Returns the local address and port for an address in the tutorial. */
  address(host: string, port: number): { readonly text: string; readonly port: string } {
    const text = this.#replacements.get(`${host}:${port}`) as string;
    return { text, port: text.slice(text.indexOf(':') + 1) };
  }

  replaceText(theirs: string, ours: string): void {
    this.#replacements.set(theirs, ours);
  }

  replacePath(theirs: string, ours: string): void {
    this.#replacements.set(theirs, path.join(this.root, ours));
  }

  /** Returns the local port for a port in the tutorial. */
  port(theirs: number): string {
    return this.#replacements.get(String(theirs)) as string;
  }

  /** Replaces in one pass, so that replacements are not replaced again. */
  localText(text: string): string {
    const words = [...this.#replacements.keys()].sort((a, b) => b.length - a.length);
    const pattern = new RegExp(
      words.map((word) => (/^\d+$/.test(word) ? `\\b${word}\\b` : word.replaceAll('.', '\\.'))).join('|'),
      'g',
    );
    return text.replace(pattern, (word) => this.#replacements.get(word) as string);
  }

  /** Writes a file under the root, with the replacements applied. */
  write(name: string, text: string, mode = 0o644): void {
    const file = path.join(this.root, name);
    fs.mkdirSync(path.dirname(file), { recursive: true });
    fs.writeFileSync(file, this.localText(text), { mode });
  }

  read(name: string): string {
    return fs.readFileSync(path.join(this.root, name), 'utf8');
  }

  /** Edits a sample file as a reader does: changes or uncomments the line of each key, or appends one. */
  edit(name: string, settings: Readonly<Record<string, string | number>>, savedAs = name): void {
    let text = this.read(name);
    for (const [key, value] of Object.entries(settings)) {
      const line = new RegExp(`^#?${key.replaceAll('.', '\\.')}=.*`, 'm');
      text = line.test(text) ? text.replace(line, `${key}=${value}`) : `${text}${key}=${value}\n`;
    }
    this.write(savedAs, text);
  }

  /** Lays out a Kafka home in each folder. */
  install(...folders: readonly string[]): void {
    const [first, ...others] = folders.map((folder) => path.join(this.root, folder)) as [string, ...string[]];
    const env = { ...process.env, ...KTS_VARIABLES };
    const written = spawnSync(process.execPath, [KTS, 'shims', '--home', first], { env, encoding: 'utf8' });
    if (written.status !== 0) throw new Error(written.stderr);
    for (const other of others) fs.cpSync(first, other, { recursive: true, verbatimSymlinks: true });
  }

  /** Runs `look` when the script reaches `pause NAME`, and then lets the script continue. */
  async whenPaused<Seen>(name: string, look: () => Promise<Seen>): Promise<Seen> {
    const [reached, over] = ['reached', 'over'].map((word) => path.join(this.root, `${name}.${word}`)) as [
      string,
      string,
    ];
    while (!fs.existsSync(reached)) await new Promise((resolve) => setTimeout(resolve, 50));
    try {
      return await look();
    } finally {
      fs.writeFileSync(over, '');
    }
  }

  /** Returns the output lines by heading. Output under a repeated heading is joined. */
  async run(
    script: string,
    timeoutMs: number,
    more: Readonly<Record<string, string>> = {},
  ): Promise<Map<string, string[]>> {
    this.write('prelude.sh', fs.readFileSync(path.join(HERE, 'prelude.sh'), 'utf8'));
    for (const name of fs.readdirSync(path.join(HERE, 'scripts'))) {
      this.write(`scripts/${name}`, fs.readFileSync(path.join(HERE, 'scripts', name), 'utf8'), 0o755);
    }
    this.write(script, fs.readFileSync(path.join(HERE, script), 'utf8'), 0o755);
    const scripts = path.join(this.root, 'scripts');
    const text = await runScript({
      isolation: this.#isolation,
      root: this.root,
      words: [path.join(this.root, script)],
      env: {
        PATH: `${scripts}:/usr/bin:/bin`,
        HOME: this.root,
        ...KTS_VARIABLES,
        NODE: process.execPath,
        KTS,
        ROOT: this.root,
        ...more,
      },
      timeoutMs,
    });
    const steps = text.split(/^## /m).slice(1);
    return new Map(steps.map((step) => [step.slice(0, step.indexOf('\n')), step.trimEnd().split('\n').slice(1)]));
  }
}
