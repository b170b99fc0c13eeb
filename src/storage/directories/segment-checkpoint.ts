/**
 * Lists the inactive segments of each log in a directory, so that a start notices one that was removed, or overwritten by
 * an older copy, without reading the others. It is kept outside the partition directories, which such a copy replaces.
 *
 * After a crash the list is stale, so the loader reads the end of each segment that the list lacks. It is written before the
 * recovery points, so a log without a line had one segment at its recovery point, and recovery reads all of it.
 * The file has Kafka's text checkpoint format, version 0, with lines
 * `name epoch toleratedEnd startOffset [size endOffset]… [distrustedSize]` (see ListedLog).
 */
import type { Logger } from '../../base/logger.ts';
import type { Files } from '../../runtime/runtime.ts';
import { GroupCommit } from '../log/group-commit.ts';
import { isOutOfSpace } from '../log/log-context.ts';
import type { ListedLog } from '../log/open-log-options.ts';
import type { UnifiedLog } from '../log/unified-log.ts';
import { sizeFrom } from '../recovery/restored-files.ts';
import { CorruptCheckpointError, encodeOffsetHeader, readNumberRows } from './checkpoint-file.ts';

const OUTDATED_SUFFIX = '.outdated';

interface SegmentCheckpointOptions {
  readonly path: string;
  readonly files: Files;
  readonly logger: Logger;
  readonly logs: ReadonlySet<UnifiedLog>;
  /** Whether the directory has a log of that name that is not open. Its line is preserved. */
  readonly isClosed: (name: string) => boolean;
  readonly mayWrite: () => boolean;
  readonly replaceFile: (path: string, content: string) => Promise<void>;
}

export class SegmentCheckpoint {
  readonly #options: SegmentCheckpointOptions;
  readonly #writes = new GroupCommit(() => this.#write());
  #stored = new Map<string, readonly number[]>();
  /** The list that a full disk has kept from being replaced. Only its start offsets are still of use. */
  #outdated = new Map<string, readonly number[]>();
  #hasOutdatedFile = false;
  #writtenLines = '';

  constructor(options: SegmentCheckpointOptions) {
    this.#options = options;
  }

  /** Kafka's cleaner leaves gaps between segments, so the list is discarded if Kafka has used the directory since. */
  load(wasUsedByKafka: () => boolean): void {
    const { files, path } = this.#options;
    const found = [path, path + OUTDATED_SUFFIX].filter((file) => files.statSync(file) !== null);
    if (found.length === 0) return;
    if (wasUsedByKafka()) for (const file of found.splice(0)) files.removeSync(file);
    this.#hasOutdatedFile = found.includes(path + OUTDATED_SUFFIX);
    if (found.includes(path)) this.#stored = this.#read(path);
    else if (this.#hasOutdatedFile) this.#outdated = this.#read(path + OUTDATED_SUFFIX);
    this.#writtenLines = linesOf([...this.#stored]);
  }

  #read(path: string): Map<string, readonly number[]> {
    const { files, logger } = this.#options;
    try {
      return new Map(readNumberRows(files, path, 3).map(({ name, numbers }) => [name, numbers]));
    } catch (error) {
      if (!(error instanceof CorruptCheckpointError)) throw error;
      logger.error(`${error.message}; this start does not check the logs for missing segments`);
      files.removeSync(path);
      return new Map();
    }
  }

  /** The base offset of the log's first segment when it was last listed. */
  storedStartOf(name: string): number | undefined {
    const numbers = this.#stored.get(name) ?? this.#outdated.get(name);
    return numbers && listedLogOf(numbers).startOffset;
  }

  /** The log's line at start-up. */
  storedFor(name: string): ListedLog | undefined {
    const numbers = this.#stored.get(name);
    return numbers && listedLogOf(numbers);
  }

  /** Concurrent calls share one write. */
  write(): Promise<void> {
    return this.#writes.run();
  }

  async #write(): Promise<void> {
    const { path, files, logs, isClosed, mayWrite, replaceFile } = this.#options;
    const rows = [...this.#stored].filter(([name]) => isClosed(name));
    for (const log of logs) {
      if (log.segments.length > 1 || log.gaps.removedStart !== null) rows.push([log.name, numbersOf(log)]);
    }
    const lines = linesOf(rows);
    if ((lines === this.#writtenLines && !this.#hasOutdatedFile) || !mayWrite()) return;
    try {
      await replaceFile(path, encodeOffsetHeader(rows.length) + lines);
      this.#writtenLines = lines;
      if (this.#hasOutdatedFile) files.removeSync(path + OUTDATED_SUFFIX);
      this.#hasOutdatedFile = false;
    } catch (error) {
      if (!isOutOfSpace(error)) throw error;
      this.#markOutdated();
    }
  }

  /** After a clean shutdown, the list counts as current. But a full disk is just when operators remove old segments. */
  #markOutdated(): void {
    const { files, path } = this.#options;
    this.#writtenLines = '';
    if (files.statSync(path) === null) return;
    try {
      files.renameSync(path, path + OUTDATED_SUFFIX);
      this.#hasOutdatedFile = true;
    } catch (error) {
      if (!isOutOfSpace(error)) throw error;
      files.removeSync(path);
    }
  }
}

/** The list ends at an unresolved gap, so that the next start finds the gap again. */
function numbersOf(log: UnifiedLog): number[] {
  const { segments, gaps, gapAt, leaderEpochCache, recoveryPoint } = log;
  const listed = segments.filter(({ baseOffset }, i) => i === 0 || gapAt === null || baseOffset <= gapAt);
  const epoch = Math.max(leaderEpochCache.epochFor(recoveryPoint - 1), 0);
  if (gaps.removedStart !== null) return [epoch, gaps.toleratedEnd, gaps.removedStart];
  const layout = listed.flatMap(({ baseOffset, size }) => [baseOffset, size]).slice(0, -1);
  // No offset is missing at a gap at the start of a segment with records, so the files do not show that gap.
  const distrusted = segments.find(({ baseOffset, size }) => baseOffset === gapAt && size > 0);
  return [epoch, gaps.toleratedEnd, ...layout, ...(distrusted ? [sizeFrom(segments, distrusted.baseOffset)] : [])];
}

function listedLogOf([epoch = 0, toleratedEnd = 0, ...layout]: readonly number[]): ListedLog {
  const segments = [];
  for (let i = 0; i + 2 < layout.length; i += 2) {
    const [baseOffset = 0, size = 0, endOffset = 0] = layout.slice(i, i + 3);
    segments.push({ baseOffset, size, endOffset });
  }
  return {
    epoch,
    toleratedEnd,
    startOffset: layout[0] ?? 0,
    segments,
    distrustedSize: layout[2 * segments.length + 1] ?? null,
  };
}

function linesOf(rows: readonly (readonly [string, readonly number[]])[]): string {
  return rows.map(([name, numbers]) => `${name} ${numbers.join(' ')}\n`).join('');
}
