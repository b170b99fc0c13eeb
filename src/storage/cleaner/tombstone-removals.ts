/**
 * Coordinates the removal of a log's tombstones and transaction markers with its other copies. A copy that has the
 * records before a tombstone or marker, but never receives it, would serve deleted keys or aborted records.
 *
 * Invariants: nothing is removed at or above `limit`, and `removedEnd` is durable before the removal is. The file has
 * Kafka's text checkpoint format, version 0, with the line `topicId removedEnd`.
 */
import type { Uuid } from '../../base/uuid.ts';
import { CorruptCheckpointError, encodeOffsetHeader, readNumberRows } from '../directories/checkpoint-file.ts';
import { childPath, TOMBSTONE_CHECKPOINT } from '../file-names.ts';
import { GroupCommit } from '../log/group-commit.ts';
import { type LogContext, watchSync } from '../log/log-context.ts';

interface CompactedLog {
  readonly topicId: Uuid;
  readonly path: string;
  readonly logEndOffset: number;
}

export class TombstoneRemovals {
  /** The partition that hosts the log, which knows the offset that all assigned replicas have reached. */
  replicas: { readonly replicatedEnd: number } | null = null;
  /** The future log, while the log is being moved to another directory. */
  future: { readonly logEndOffset: number } | null = null;
  readonly #context: LogContext;
  readonly #log: CompactedLog;
  #removedEnd: number;
  #wantedEnd = 0;
  /** Created on first use. */
  #writes: GroupCommit | null = null;

  /** `names` lists the partition directory. */
  constructor(context: LogContext, log: CompactedLog, names: readonly string[]) {
    this.#context = context;
    this.#log = log;
    this.#removedEnd = names.includes(TOMBSTONE_CHECKPOINT) ? this.#read() : 0;
  }

  get limit(): number {
    const { logEndOffset } = this.#log;
    return Math.min(this.replicas?.replicatedEnd ?? logEndOffset, this.future?.logEndOffset ?? logEndOffset);
  }

  /** The offset after the last tombstone or marker that was removed from this log, or from the log that it copies. */
  get removedEnd(): number {
    return this.#removedEnd;
  }

  /** Raises `removedEnd` once the new value is durable. Returns null if it is already high enough. */
  record(removedEnd: number): Promise<void> | null {
    if (removedEnd <= this.#removedEnd) return null;
    this.#wantedEnd = Math.max(this.#wantedEnd, removedEnd);
    this.#writes ??= new GroupCommit(() => this.#write());
    return this.#writes.run();
  }

  get #path(): string {
    return childPath(this.#log.path, TOMBSTONE_CHECKPOINT);
  }

  async #write(): Promise<void> {
    const removedEnd = this.#wantedEnd;
    const text = `${encodeOffsetHeader(1)}${this.#log.topicId} ${removedEnd}\n`;
    await watchSync(this.#context, this.#context.files.replaceFile(this.#path, text));
    this.#removedEnd = removedEnd;
  }

  #read(): number {
    const { files, logger } = this.#context;
    try {
      return readNumberRows(files, this.#path, 1).find(({ name }) => name === this.#log.topicId)?.numbers[0] ?? 0;
    } catch (error) {
      if (!(error instanceof CorruptCheckpointError)) throw error;
      logger.error(`${error.message}; replicas that are behind will copy ${this.#log.path} from its start`);
      return this.#log.logEndOffset;
    }
  }
}
