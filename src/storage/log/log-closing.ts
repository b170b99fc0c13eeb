/**
 * Closes a log cleanly. The next start-up trusts its indexes, producer snapshot and epochs, so they must be complete,
 * and durable before the clean shutdown marker is written.
 */
import type { FileSystem } from '../../runtime/runtime.ts';
import type { EpochFile } from './epoch-file.ts';
import type { LocalLog } from './local-log.ts';
import type { LogAppender } from './log-appender.ts';
import { type LogContext, watchSync } from './log-context.ts';
import type { LogFlushes } from './log-flushes.ts';
import type { LogHealth } from './log-health.ts';
import type { LogRolls } from './log-rolls.ts';

/** A closed log whose files are complete but not durable. Each step must follow a sync of the file system. */
export interface UnsyncedLog {
  /** Replaces the epoch file with its temporary file. Null if the epochs have not changed. */
  readonly renameEpochs: ((fileSystem: FileSystem) => void) | null;
  readonly markSynced: () => void;
}

export interface ClosingParts {
  readonly log: { readonly name: string; readonly gapAt: number | null; abandon(): void };
  readonly context: LogContext;
  readonly local: LocalLog;
  readonly health: LogHealth;
  readonly appender: LogAppender;
  readonly rolls: LogRolls;
  readonly flushes: LogFlushes;
  readonly epochFile: EpochFile;
}

export class LogClosing {
  readonly #parts: ClosingParts;

  constructor(parts: ClosingParts) {
    this.#parts = parts;
  }

  /** Closes the log and syncs its files one by one. */
  async close(): Promise<void> {
    const { log, context, local, health, appender, flushes, epochFile } = this.#parts;
    if (health.closed) return;
    appender.finish();
    if (health.failure !== null) return log.abandon();
    try {
      this.#completeFiles();
      await flushes.flush();
      await watchSync(context, local.syncIndexes());
      await watchSync(context, epochFile.write());
    } catch (error) {
      throw health.changeError(`closing ${log.name}`, error);
    } finally {
      log.abandon();
    }
  }

  closeIfUnchanged(): boolean {
    const { log, local, rolls, epochFile } = this.#parts;
    if (!this.#isAtRest || local.hasChanged || !local.isDurable || rolls.needsSnapshot || epochFile.isStale)
      return false;
    log.abandon();
    return true;
  }

  closeUnsynced(): UnsyncedLog | null {
    const { log, local, health, epochFile } = this.#parts;
    if (!this.#isAtRest) return null;
    try {
      this.#completeFiles();
      local.sealUnflushed();
      return { renameEpochs: epochFile.writeTemporary(), markSynced: () => local.markSynced() };
    } catch (error) {
      throw health.changeError(`closing ${log.name}`, error);
    } finally {
      log.abandon();
    }
  }

  /** Whether the log is intact and has no write or sync in progress, whose failure `close` would have to report. */
  get #isAtRest(): boolean {
    const { log, health, appender, rolls, flushes, epochFile } = this.#parts;
    if (health.closed || health.failure !== null || log.gapAt !== null) return false;
    return appender.isEmpty && !rolls.isWriting && !flushes.isRunning && !epochFile.isWriting;
  }

  #completeFiles(): void {
    const { local, rolls } = this.#parts;
    rolls.finish();
    if (local.hasChanged) local.activeSegment.seal();
    if (rolls.needsSnapshot) rolls.writeSnapshot(local.logEndOffset);
  }
}
