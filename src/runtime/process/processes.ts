/**
 * The current process as an injectable value: its environment, directories and streams. Engine code and commands
 * receive it instead of using `process`.
 * This file uses the `process` global, because importing node:process evaluates all of its getters, including the
 * streams (4.5 ms on every start).
 */
import { homedir, hostname, tmpdir } from 'node:os';
import { basename } from 'node:path';
import type { Writable } from 'node:stream';
import { isExecutable } from './executable.ts';

export interface OutputStream {
  /** Returns false when the caller should wait for `drained` before it writes more. */
  write(data: string | Uint8Array): boolean;
  /** Resolves when everything written has been sent, or can no longer be sent. */
  drained(): Promise<void>;
}

export interface Processes {
  readonly pid: number;
  readonly platform: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly workingDirectory: string;
  readonly homeDirectory: string;
  readonly temporaryDirectory: string;
  readonly hostname: string;
  readonly stdout: OutputStream;
  readonly stderr: OutputStream;
  /** The input in chunks, until the stream ends. */
  readonly stdin: AsyncIterable<Buffer>;
  /**
   * Changes the command line that other processes see to the script name followed by these arguments, as one
   * space-separated string.
   */
  showAs(args: readonly string[]): void;
}

/**
 * Opens the stream lazily, because accessing process.stdout costs milliseconds that a command without output can save.
 */
class NodeOutput implements OutputStream {
  readonly #open: () => Writable;

  constructor(open: () => Writable) {
    this.#open = open;
  }

  write(data: string | Uint8Array): boolean {
    return this.#open().write(data);
  }

  drained(): Promise<void> {
    const stream = this.#open();
    if (stream.destroyed || stream.writableLength === 0) return Promise.resolve();
    return new Promise((resolve) => {
      stream.write('', () => resolve());
    });
  }
}

const stdin: Processes['stdin'] = {
  async *[Symbol.asyncIterator]() {
    for await (const chunk of process.stdin) yield chunk as Buffer;
  },
};

export const nodeProcesses: Processes = {
  pid: process.pid,
  platform: process.platform,
  env: process.env,
  get workingDirectory() {
    return process.cwd();
  },
  get homeDirectory() {
    try {
      return homedir();
    } catch {
      // The user has no passwd entry, as is common in containers, and therefore no home directory.
      return tmpdir();
    }
  },
  get temporaryDirectory() {
    return tmpdir();
  },
  get hostname() {
    return hostname();
  },
  stdout: new NodeOutput(() => process.stdout),
  stderr: new NodeOutput(() => process.stderr),
  stdin,
  showAs: (args) => {
    // The title cannot be longer than the original command line, which may have named the script without its directory.
    const program = basename(process.argv0);
    const script = basename(process.argv[1] ?? '');
    const start = !isExecutable() ? [process.argv0, script] : program === 'java' ? [program, script] : [program];
    process.title = [...start, ...args].join(' ');
  },
};
