/** Starts and kills a program that uses a third-party framework. */
import { type ChildProcess, spawn } from 'node:child_process';
import path from 'node:path';
import process from 'node:process';

const LOG4J = path.resolve(import.meta.dirname, '../kafka/log4j2.yaml');

export function classPathOf(application: string): string | undefined {
  return process.env[`KTS_TEST_${application.toUpperCase()}`];
}

export class Application {
  readonly #child: ChildProcess;
  readonly #closed: Promise<unknown>;
  output = '';

  constructor(classPath: string, main: string, args: readonly string[]) {
    const quick = ['-Xmx256M', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-Xshare:auto'];
    const words = [...quick, `-Dlog4j2.configurationFile=${LOG4J}`, '-cp', classPath, main, ...args];
    this.#child = spawn('java', words, { stdio: ['ignore', 'pipe', 'pipe'] });
    const keep = (bytes: Buffer) => {
      this.output += bytes.toString();
    };
    this.#child.stdout?.on('data', keep);
    this.#child.stderr?.on('data', keep);
    this.#closed = new Promise((resolve) => this.#child.once('close', resolve));
  }

  get isRunning(): boolean {
    return this.#child.exitCode === null && this.#child.signalCode === null;
  }

  async kill(signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    this.#child.kill(signal);
    await this.#closed;
  }
}
