/**
 * The log of a running node on its output, and in a file besides. A write costs more than a line: the lines of one turn of the
 * loop share it.
 *
 * A line that cannot be written is dropped, and the node goes on, as Kafka does: Ctrl-C ends `tee` before the node that writes
 * to it, a closed terminal takes no more lines, and a disk may be full.
 */

import type { Output } from '../../console/output.ts';
import { EndOfTurn } from '../../runtime/end-of-turn.ts';
import type { LogFile } from '../../runtime/log-file.ts';

export class LogOutput {
  readonly #output: Pick<Output, 'out' | 'flush'>;
  readonly #file: Pick<LogFile, 'write' | 'flush'> | undefined;
  readonly #written = new EndOfTurn(() => {
    orDrop(() => this.#output.flush());
    this.#file?.flush();
  });

  constructor(output: Pick<Output, 'out' | 'flush'>, file?: Pick<LogFile, 'write' | 'flush'>) {
    this.#output = output;
    this.#file = file;
  }

  write(line: string): void {
    orDrop(() => this.#output.out(line));
    this.#file?.write(line);
    this.#written.ask();
  }

  /** Writes at once what was kept for the end of the turn. */
  flush(): void {
    this.#written.now();
  }
}

/** For a line of the log that is written at once. */
export function orDrop(write: () => void): void {
  try {
    write();
  } catch {
    // Without its log the node still serves its clients, and stops cleanly.
  }
}
