/**
 * `.kts_isr_checkpoint` records where a log ended when its replica was in an ISR that lacked other replicas. A log that
 * still reaches that position has every record that the missing replicas have acknowledged.
 *
 * An entry states a fact about the partition's history, so an old file, or one in another log directory, is never wrong.
 * Without an entry an election only waits for more replicas. The file has Kafka's text checkpoint format, version 0, with
 * the lines `topicId partition partitionEpoch leaderEpoch lastEpoch endOffset isr...`.
 */
import { join } from 'node:path';
import { causeText, type Logger } from '../../base/logger.ts';
import type { Uuid } from '../../base/uuid.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import { inSlices } from '../../runtime/scheduling/time-slicer.ts';
import { ISR_CHECKPOINT } from '../file-names.ts';
import { GroupCommit } from '../log/group-commit.ts';
import { encodeOffsetHeader, readNumberRows } from './checkpoint-file.ts';
import { type LogDirectory, responsiveDirectory } from './log-directory.ts';

export interface IsrEntry {
  readonly topicId: Uuid;
  readonly partitionId: number;
  readonly partitionEpoch: number;
  readonly leaderEpoch: number;
  readonly lastEpoch: number;
  readonly endOffset: number;
  readonly isr: readonly number[];
}

type Row = [number, number, number, number, number, ...number[]];
const MIN_ROW_LENGTH = 6;

export class IsrCheckpoint {
  /** Selects the entries that the next write drops. */
  isObsolete: (entry: IsrEntry) => boolean = () => false;
  readonly #runtime: Pick<Runtime, 'files' | 'clock' | 'timers'>;
  readonly #directories: readonly LogDirectory[];
  readonly #logger: Logger;
  readonly #entries = new Map<string, IsrEntry>();
  readonly #writes = new GroupCommit(() => this.#writeNow());
  #isDirty = false;

  constructor(
    runtime: Pick<Runtime, 'files' | 'clock' | 'timers'>,
    directories: readonly LogDirectory[],
    logger: Logger,
  ) {
    this.#runtime = runtime;
    this.#directories = directories;
    this.#logger = logger;
    for (const { path, offline } of directories) if (!offline) this.#read(join(path, ISR_CHECKPOINT));
    this.#isDirty = false;
  }

  get(topicId: Uuid, partitionId: number): IsrEntry | undefined {
    return this.#entries.get(`${topicId} ${partitionId}`);
  }

  /** Keeps the entry unless the partition has a later one. */
  put(entry: IsrEntry): void {
    const { topicId, partitionId, partitionEpoch } = entry;
    if (partitionEpoch <= (this.get(topicId, partitionId)?.partitionEpoch ?? -1)) return;
    this.#entries.set(`${topicId} ${partitionId}`, entry);
    this.#isDirty = true;
  }

  /** Resolves when the entries are durable, or the failure has been logged. */
  write(): Promise<void> {
    return this.#writes.run();
  }

  #read(path: string): void {
    try {
      for (const { name: topicId, numbers } of readNumberRows(this.#runtime.files, path, MIN_ROW_LENGTH)) {
        const [partitionId, partitionEpoch, leaderEpoch, lastEpoch, endOffset, ...isr] = numbers as Row;
        this.put({ topicId, partitionId, partitionEpoch, leaderEpoch, lastEpoch, endOffset, isr });
      }
    } catch (error) {
      this.#logger.warn(`Ignoring ${path}: ${causeText(error)}`);
    }
  }

  async #writeNow(): Promise<void> {
    const directory = responsiveDirectory(this.#directories);
    if (!this.#isDirty || directory === undefined) return;
    this.#isDirty = false;
    const lines: string[] = [];
    await inSlices(this.#runtime, this.#entries, ([key, entry]) => {
      const { partitionEpoch, leaderEpoch, lastEpoch, endOffset, isr } = entry;
      if (this.isObsolete(entry)) this.#entries.delete(key);
      else lines.push(`${key} ${partitionEpoch} ${leaderEpoch} ${lastEpoch} ${endOffset} ${isr.join(' ')}\n`);
    });
    if (!directory.isWritable) return;
    const text = encodeOffsetHeader(lines.length) + lines.join('');
    const path = join(directory.path, ISR_CHECKPOINT);
    try {
      await directory.disk.watchSync(this.#runtime.files.replaceFile(path, text));
    } catch (error) {
      this.#isDirty = true;
      this.#logger.warn(`Failed to write ${path}: ${causeText(error)}`);
    }
  }
}
