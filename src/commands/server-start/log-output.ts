/**
 * Writes the log of a running node to stdout and optionally to a file. Lines from the same event loop turn share one
 * write, because the system call costs more than formatting.
 *
 * As in Kafka, a line that cannot be written is dropped and the node keeps running: Ctrl-C ends `tee` before the node,
 * a terminal can be closed, and a disk can be full.
 */

import type { Output } from '../../cli/output.ts';
import type { LogFile } from '../../runtime/files/log-file.ts';
import { EndOfTurn } from '../../runtime/scheduling/end-of-turn.ts';

export class LogOutput {
  readonly #output: Pick<Output, 'out' | 'flush'>;
  readonly #file: Pick<LogFile, 'write' | 'flush'> | undefined;
  readonly #written = new EndOfTurn(() => {
    ignoringErrors(() => this.#output.flush());
    this.#file?.flush();
  });

  constructor(output: Pick<Output, 'out' | 'flush'>, file?: Pick<LogFile, 'write' | 'flush'>) {
    this.#output = output;
    this.#file = file;
  }

  write(line: string): void {
    ignoringErrors(() => this.#output.out(line));
    this.#file?.write(line);
    this.#written.ask();
  }

  /** Writes the buffered lines immediately. */
  flush(): void {
    this.#written.now();
  }
}

/** Runs a log write and ignores its failure. */
export function ignoringErrors(write: () => void): void {
  try {
    write();
  } catch {
    // The node can serve clients and stop cleanly without its log.
  }
}
