/**
 * Writes one offset checkpoint of a log directory. The file lists every log, but few of them change between two writes,
 * so it is encoded in blocks that are reused while their logs keep their offsets.
 *
 * Offsets are read in slices, so they are not from one instant. Each is read after the `write` call that it serves.
 */

import type { Runtime } from '../../runtime/runtime.ts';
import { inSlices } from '../../runtime/scheduling/time-slicer.ts';
import { GroupCommit } from '../log/group-commit.ts';
import { encodeOffsetEntry, encodeOffsetHeader } from './checkpoint-file.ts';

const LOGS_PER_BLOCK = 256;

interface NamedLog {
  readonly topic: string;
  readonly partition: number;
}

interface Block<Log> {
  readonly logs: readonly Log[];
  readonly offsets: readonly (number | null)[];
  readonly entries: number;
  readonly bytes: Buffer;
}

export interface CheckpointWriterOptions<Log> {
  readonly path: string;
  readonly runtime: Pick<Runtime, 'clock' | 'timers'>;
  readonly replaceFile: Runtime['files']['replaceFile'];
  readonly logs: () => readonly Log[];
  /** Returns null for a log that the file does not list. */
  readonly offsetOf: (log: Log) => number | null;
  readonly mayWrite: () => boolean;
  /** If set, the file is not created until it has an entry. */
  readonly isOptional?: boolean;
}

export class CheckpointWriter<Log extends NamedLog> {
  readonly path: string;
  /** The content of the file, so that an unchanged file is not rewritten. Null if it is not known to have any. */
  written: Buffer | null = null;
  readonly #options: CheckpointWriterOptions<Log>;
  // Concurrent writers would share the temporary file.
  readonly #writes = new GroupCommit(() => this.#writeNow());
  readonly #blocks: Block<Log>[] = [];

  constructor(options: CheckpointWriterOptions<Log>) {
    this.path = options.path;
    this.#options = options;
  }

  /** Resolves when the file is durable. Concurrent calls share one write. */
  write(): Promise<void> {
    return this.#writes.run();
  }

  async #writeNow(): Promise<void> {
    const { path, runtime, mayWrite, isOptional } = this.#options;
    const logs = this.#options.logs();
    const blocks = this.#blocks;
    blocks.length = Math.ceil(logs.length / LOGS_PER_BLOCK);
    await inSlices(runtime, blocks.keys(), (i) => {
      blocks[i] = this.#blockOf(logs.slice(i * LOGS_PER_BLOCK, (i + 1) * LOGS_PER_BLOCK), blocks[i]);
    });
    const entries = blocks.reduce((sum, block) => sum + block.entries, 0);
    if (entries === 0 && isOptional === true && this.written === null) return;
    const content = Buffer.concat([Buffer.from(encodeOffsetHeader(entries)), ...blocks.map(({ bytes }) => bytes)]);
    if (!mayWrite() || this.written?.equals(content) === true) return;
    await this.#options.replaceFile(path, content);
    this.written = content;
  }

  #blockOf(logs: readonly Log[], previous: Block<Log> | undefined): Block<Log> {
    const { offsetOf } = this.#options;
    const isUnchanged = (log: Log, i: number) => log === previous?.logs[i] && offsetOf(log) === previous.offsets[i];
    if (previous?.logs.length === logs.length && logs.every(isUnchanged)) return previous;
    const offsets = logs.map((log) => offsetOf(log));
    let text = '';
    let entries = 0;
    for (const [i, offset] of offsets.entries()) {
      if (offset === null) continue;
      text += encodeOffsetEntry(logs[i] as Log, offset);
      entries++;
    }
    return { logs, offsets, entries, bytes: Buffer.from(text) };
  }
}
