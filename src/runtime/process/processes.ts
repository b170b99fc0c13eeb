/**
 * The current process as an injectable value: arguments, environment, signals, streams and exit code. Engine code and
 * commands receive it instead of using `process`. Only the executable ends the process; other code sets the exit code.
 * This file uses the `process` global, because importing node:process evaluates all of its getters, including the
 * streams (4.5 ms on every start).
 */
import { homedir, hostname, tmpdir } from 'node:os';
import { basename } from 'node:path';
import type { Writable } from 'node:stream';
import { isExecutable } from './executable.ts';
import { writeFully } from './write-fully.ts';

export type Signal = 'SIGINT' | 'SIGTERM' | 'SIGHUP';

export interface OutputStream {
  readonly isTerminal: boolean;
  /** The width of the terminal, or 80 if there is none. */
  readonly columns: number;
  /** Returns false when the caller should wait for `drained` before it writes more. */
  write(data: string | Uint8Array): boolean;
  /** Resolves when everything written has been sent, or can no longer be sent. */
  drained(): Promise<void>;
  /**
   * Writes all bytes synchronously, bypassing the stream, for bulk output. Must not be mixed with an undrained `write`.
   * Throws EPIPE if the reader is gone.
   */
  writeSync(bytes: Uint8Array): void;
}

export interface Processes {
  readonly pid: number;
  readonly platform: string;
  readonly runtimeVersion: string;
  /** The arguments after the executable. */
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly workingDirectory: string;
  readonly homeDirectory: string;
  readonly temporaryDirectory: string;
  readonly hostname: string;
  readonly stdout: OutputStream;
  readonly stderr: OutputStream;
  /** The input in chunks, until the stream ends. */
  readonly stdin: AsyncIterable<Buffer> & { readonly isTerminal: boolean };
  readonly residentBytes: number;
  /**
   * Changes the command line that other processes see to the script name followed by these arguments, as one
   * space-separated string.
   */
  showAs(args: readonly string[]): void;
  /** Handles a signal, which then no longer ends the process. The returned function removes the handler. */
  onSignal(signal: Signal, run: () => void): () => void;
  setExitCode(code: number): void;
  /** Exits immediately. Only the executable, and a node that must stop at once, may call this. */
  exit(code: number): never;
}

type Stream = Writable & { readonly isTTY?: boolean; readonly columns?: number };

/**
 * Opens the stream lazily, because accessing process.stdout costs milliseconds that a command without output can save.
 */
class NodeOutput implements OutputStream {
  readonly #open: () => Stream;
  readonly #fd: number;

  constructor(open: () => Stream, fd: number) {
    this.#open = open;
    this.#fd = fd;
  }

  get isTerminal(): boolean {
    return this.#open().isTTY === true;
  }

  get columns(): number {
    return this.#open().columns ?? 80;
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

  writeSync(bytes: Uint8Array): void {
    writeFully(this.#fd, bytes);
  }
}

const stdin: Processes['stdin'] = {
  get isTerminal() {
    return process.stdin.isTTY === true;
  },
  async *[Symbol.asyncIterator]() {
    for await (const chunk of process.stdin) yield chunk as Buffer;
  },
};

export const nodeProcesses: Processes = {
  pid: process.pid,
  platform: process.platform,
  runtimeVersion: process.version,
  argv: process.argv.slice(2),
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
  stdout: new NodeOutput(() => process.stdout, 1),
  stderr: new NodeOutput(() => process.stderr, 2),
  stdin,
  get residentBytes() {
    return process.memoryUsage.rss();
  },
  showAs: (args) => {
    // The title cannot be longer than the original command line, which may have named the script without its directory.
    const program = basename(process.argv0);
    const script = basename(process.argv[1] ?? '');
    const start = !isExecutable() ? [process.argv0, script] : program === 'java' ? [program, script] : [program];
    process.title = [...start, ...args].join(' ');
  },
  onSignal: (signal, run) => {
    process.on(signal, run);
    return () => {
      process.off(signal, run);
    };
  },
  setExitCode: (code) => {
    process.exitCode = code;
  },
  exit: (code) => process.exit(code),
};
