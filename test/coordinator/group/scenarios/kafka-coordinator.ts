/** Runs a scenario's steps against Apache Kafka's classes (Coordinator.java), without a broker. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import readline from 'node:readline';
import { NODE } from '../../../config/node-properties.ts';
import type { Outcome, Step } from './steps.ts';

export class KafkaCoordinator {
  readonly #process: ChildProcess;
  readonly #lines: AsyncIterator<string>;

  /** `jars` is the directory with Kafka's jars. */
  constructor(jars: string) {
    const program = path.join(import.meta.dirname, 'Coordinator.java');
    const options = ['-Xmx512m', '-XX:+UseSerialGC', '-cp', `${jars}/*`, program];
    this.#process = spawn('java', options, { stdio: ['pipe', 'pipe', 'inherit'] });
    this.#lines = readline
      .createInterface({ input: this.#process.stdout as NodeJS.ReadableStream })
      [Symbol.asyncIterator]();
  }

  async run(properties: ReadonlyMap<string, string>, steps: readonly Step[]): Promise<Outcome[]> {
    const scenario = Array.from([...NODE, ...properties], ([name, value]) => `${name}=${value}`);
    this.#process.stdin?.write([`scenario ${scenario.join(' ')}`, ...steps.map(lineOf), ''].join('\n'));
    const outcomes: Outcome[] = [];
    while (outcomes.length < steps.length) outcomes.push(await this.#outcome());
    return outcomes;
  }

  async #outcome(): Promise<Outcome> {
    const responses = new Map<number, Buffer>();
    const batches: Buffer[] = [];
    for (;;) {
      const { done, value } = await this.#lines.next();
      if (done) throw new Error("Kafka's coordinator has ended");
      const [what, ...words] = value.split(' ') as [string, ...string[]];
      if (what === 'done') return { responses, batches };
      // Other lines are Kafka's log output.
      if (what === 'response') responses.set(Number(words[0]), Buffer.from(words[1] ?? '', 'hex'));
      else if (what === 'batch') batches.push(Buffer.from(words[0] ?? '', 'hex'));
    }
  }

  async close(): Promise<void> {
    this.#process.stdin?.end();
    await once(this.#process, 'exit');
  }
}

function lineOf(step: Step): string {
  switch (step.kind) {
    case 'request':
      return `request ${step.id} ${step.apiKey} ${step.apiVersion} ${step.clientId} ${step.body.toString('hex')}`;
    case 'advance':
      return `advance ${step.ms}`;
    case 'metadata':
      return `metadata ${step.records.map((record) => Buffer.from(record).toString('hex')).join(' ')}`;
    default:
      return step.kind;
  }
}
