/**
 * Keeps the records of one log directory that followers had to truncate although they may have been committed. They may
 * be the last copy, so they are durable before the truncation starts. A failure to keep them is logged, and does not
 * prevent the truncation, because the partition would otherwise stay without this replica.
 *
 * The records are removed with their partition directory, when the log start offset passes them, or when they expire.
 */
import { join } from 'node:path';
import { causeText, type Logger } from '../../base/logger.ts';
import { counted } from '../../base/plural.ts';
import { SET_ASIDE_BYTES, SET_ASIDE_MS } from '../../config/keys/kts-keys.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import { expiryTimeMs } from '../../runtime/scheduling/expiry-time.ts';
import type { SpaceGuard } from '../directories/space-guard.ts';
import type { UnifiedLog } from '../log/unified-log.ts';
import { syncDirectory } from '../sync-directory.ts';
import { copyTail } from './copy-tail.ts';
import {
  encodeManifest,
  listSegments,
  readManifest,
  SET_ASIDE_MANIFEST,
  SET_ASIDE_PREFIX,
  type SetAsideManifest,
} from './set-aside-files.ts';

const HOUR_MS = 3_600_000;
const MAX_CONCURRENT_COPIES = 8;

export interface SetAsideLimits {
  readonly maxBytes: number;
  readonly retentionMs: number;
}

interface SetAsideOptions extends Pick<Runtime, 'files' | 'clock' | 'timers'> {
  readonly logger: Logger;
  readonly limits: SetAsideLimits;
  readonly space: SpaceGuard;
  /** The directory's open logs. */
  readonly logs: ReadonlySet<UnifiedLog>;
}

/** The records of one truncation. */
interface Tail {
  readonly log: UnifiedLog;
  readonly name: string;
  bytes: number;
  /** Null once the copy has ended. */
  copying: Promise<void> | null;
}

export class SetAsideRecords {
  readonly #options: SetAsideOptions;
  readonly #tails = new Map<UnifiedLog, Map<string, Tail>>();
  /** The last copy of each lane. After a crash, every partition that the broker led may have a tail. */
  readonly #lanes: Promise<void>[] = Array(MAX_CONCURRENT_COPIES).fill(Promise.resolve());
  /** The last attempt for each log, so that a failed attempt is not repeated. */
  readonly #attempts = new WeakMap<UnifiedLog, Tail>();
  #bytes = 0;

  constructor(options: SetAsideOptions) {
    this.#options = options;
  }

  /** The size of the records of each log that has some. */
  sizes(): Map<UnifiedLog, number> {
    const sizes = new Map<UnifiedLog, number>();
    for (const { log, bytes } of this.#tailsOf()) {
      if (bytes > 0 && this.#options.logs.has(log)) sizes.set(log, (sizes.get(log) ?? 0) + bytes);
    }
    return sizes;
  }

  /** Called when a log is opened. `names` lists its partition directory. */
  load(log: UnifiedLog, names: readonly string[]): void {
    const { files } = this.#options;
    for (const name of names) {
      if (!name.startsWith(SET_ASIDE_PREFIX) || files.statSync(join(log.path, name))?.isDirectory !== true) continue;
      const tail = { log, name, bytes: 0, copying: null };
      this.#add(tail);
      this.#prune(tail);
    }
  }

  /**
   * Must be called before the log is truncated to `offset`. Returns null if the truncation may proceed. Otherwise the
   * caller must wait for the promise, which never rejects, and call again.
   */
  keep(log: UnifiedLog, offset: number): Promise<void> | null {
    const startOffset = Math.max(offset, log.localStartOffset);
    const { logEndOffset } = log;
    if (startOffset >= log.possiblyCommittedEnd) return null;
    const epoch = log.leaderEpochCache.epochFor(logEndOffset - 1);
    const name = `${SET_ASIDE_PREFIX}${offset}-${logEndOffset}-epoch-${epoch}`;
    const last = this.#attempts.get(log);
    if (last !== undefined && (last.copying !== null || last.name === name)) return last.copying;
    // The node may have stopped between the copy and the truncation.
    if (this.#tails.get(log)?.has(name)) return null;
    const tail: Tail = { log, name, bytes: 0, copying: null };
    const { topic, partition } = log;
    const createdMs = this.#options.clock.nowMs();
    const range = { truncatedTo: offset, startOffset, endOffset: startOffset, logEndOffset };
    this.#attempts.set(log, tail);
    this.#add(tail);
    tail.copying = (this.#lanes.shift() as Promise<void>).then(async () => {
      // While it waited, the log may have been closed, or have followed a leader that has its records.
      if (!log.health.closed && log.logEndOffset === logEndOffset)
        await this.#copy(tail, { topic, partition, createdMs, ...range });
      tail.copying = null;
      if (this.#options.logs.has(log) && !log.health.closed) this.#prune(tail);
    });
    this.#lanes.push(tail.copying);
    return tail.copying;
  }

  /** Removes the records that have expired or been deleted, from one log or from all. */
  prune(log?: UnifiedLog): void {
    for (const tail of this.#tailsOf(log)) {
      if (tail.copying !== null) continue;
      if (!this.#options.logs.has(tail.log)) this.#forget(tail);
      else if (!tail.log.health.closed) this.#prune(tail);
    }
  }

  async #copy(tail: Tail, empty: SetAsideManifest): Promise<void> {
    const { files, limits, space } = this.#options;
    const { log } = tail;
    const directory = join(log.path, tail.name);
    // The log must still be able to catch up.
    const maxBytes = Math.min(limits.maxBytes, this.#bytes + space.usableBytes() / 2);
    const reserve = (bytes: number): boolean => {
      if (this.#bytes + bytes > maxBytes) return false;
      this.#resize(tail, tail.bytes + bytes);
      return true;
    };
    let { endOffset } = empty;
    let problem = maxBytes < limits.maxBytes ? 'the disk is too full' : `${SET_ASIDE_BYTES} (${maxBytes}) was reached`;
    try {
      files.makeDirectorySync(directory);
      const copy = { log, directory, startOffset: empty.startOffset, endOffset: empty.logEndOffset, reserve };
      for await (const offset of copyTail(this.#options, copy)) endOffset = offset;
    } catch (error) {
      problem = causeText(error);
    }
    // A closed log is not truncated, and its next follower copies the records again.
    if (log.health.closed || log.health.failure !== null) return;
    try {
      if (endOffset > empty.startOffset) {
        await files.replaceFile(join(directory, SET_ASIDE_MANIFEST), encodeManifest({ ...empty, endOffset }));
        await syncDirectory(files, log.path);
      }
      this.#report(tail, { ...empty, endOffset }, problem);
    } catch (error) {
      this.#report(tail, empty, causeText(error));
    }
  }

  #report({ log, name }: Tail, { startOffset, endOffset, logEndOffset }: SetAsideManifest, problem: string): void {
    const { logger, limits } = this.#options;
    const status = startOffset < log.highWatermark ? 'include committed records' : 'may have been committed';
    if (endOffset > startOffset) {
      logger.warn(
        `Offsets ${startOffset} to ${endOffset - 1} of ${log.name} ${status}, but must be truncated to follow the leader. ` +
          `They are set aside for ${counted(Number((limits.retentionMs / HOUR_MS).toPrecision(3)), 'hour')} (${SET_ASIDE_MS}), unless retention deletes them sooner; read them with kts export --set-aside ${join(log.path, name)}`,
      );
    }
    if (endOffset < logEndOffset) {
      logger.error(
        `Offsets ${endOffset} to ${logEndOffset - 1} of ${log.name} are truncated without being set aside: ${problem}`,
      );
    }
  }

  #prune(tail: Tail): void {
    const { files, logger } = this.#options;
    const directory = join(tail.log.path, tail.name);
    try {
      const manifest = readManifest(files, directory);
      const reason = manifest && this.#removalReason(tail.log, manifest);
      if (manifest !== null && reason === null) {
        this.#trim(tail, directory, manifest);
        return;
      }
      if (reason !== null) logger.info(`Removing ${directory}, because ${reason}`);
      this.#forget(tail);
      files.removeSync(join(directory, SET_ASIDE_MANIFEST));
      // An incomplete copy is removed at once, because the next attempt needs its name.
      if (manifest === null) files.removeTreeSync(directory);
      else files.removeTree(directory).catch((error: unknown) => logger.error(`Failed to remove ${directory}`, error));
    } catch (error) {
      logger.error(`Failed to apply retention to ${directory}: ${causeText(error)}`);
    }
  }

  #removalReason({ logStartOffset, logEndOffset }: UnifiedLog, manifest: SetAsideManifest): string | null {
    const { clock, limits } = this.#options;
    if (expiryTimeMs(clock) - manifest.createdMs > limits.retentionMs) return `it is older than ${SET_ASIDE_MS}`;
    // DeleteRecords cannot name an offset beyond the shortened log, so emptying that log counts as deleting everything.
    const isEmptied = logStartOffset === logEndOffset && logStartOffset > manifest.truncatedTo;
    return isEmptied || logStartOffset >= manifest.endOffset ? 'its records have been deleted' : null;
  }

  #trim(tail: Tail, directory: string, manifest: SetAsideManifest): void {
    const { files } = this.#options;
    const startOffset = Math.max(manifest.startOffset, tail.log.logStartOffset);
    if (startOffset > manifest.startOffset) {
      files.replaceFileSync(join(directory, SET_ASIDE_MANIFEST), encodeManifest({ ...manifest, startOffset }));
    }
    const segments = listSegments(files, directory);
    const first = segments.findLastIndex(({ baseOffset }) => baseOffset <= startOffset);
    for (const { path } of segments.splice(0, first)) files.removeSync(path);
    this.#resize(
      tail,
      segments.reduce((sum, { size }) => sum + size, 0),
    );
  }

  #resize(tail: Tail, bytes: number): void {
    this.#bytes += bytes - tail.bytes;
    tail.bytes = bytes;
  }

  #forget(tail: Tail): void {
    this.#resize(tail, 0);
    const ofLog = this.#tails.get(tail.log);
    ofLog?.delete(tail.name);
    if (ofLog?.size === 0) this.#tails.delete(tail.log);
  }

  #add(tail: Tail): void {
    this.#tails.set(tail.log, (this.#tails.get(tail.log) ?? new Map<string, Tail>()).set(tail.name, tail));
  }

  *#tailsOf(log?: UnifiedLog): Generator<Tail> {
    for (const ofLog of log === undefined ? this.#tails.values() : [this.#tails.get(log)]) yield* ofLog?.values() ?? [];
  }
}
