/**
 * Rolls a log's segments and writes its producer snapshots. A roll completes the indexes of the active segment and
 * takes a snapshot at the new base offset. On a slow disk a thread does the same, in the same order, while the
 * appends of that log wait.
 *
 * Invariant: a new segment's log file is created last, because Kafka's recovery skips a segment that ends at the
 * recovery point, and retention may delete the records that the snapshot describes.
 */
import type { FileChange, ThreadedWrite } from '../../runtime/runtime.ts';
import { childPath, INDEX_SUFFIX, LOG_SUFFIX, offsetName, TIME_INDEX_SUFFIX, TXN_INDEX_SUFFIX } from '../file-names.ts';
import { producersBefore, reloadProducerState, snapshotPath } from '../producers/producer-loading.ts';
import { encodeProducerSnapshot } from '../producers/producer-snapshot.ts';
import type { ProducerState } from '../producers/producer-state.ts';
import type { LogSegment } from '../segment/log-segment.ts';
import type { LocalLog } from './local-log.ts';
import type { LogContext } from './log-context.ts';
import type { LogHealth } from './log-health.ts';

interface RollParts {
  readonly log: { readonly name: string; flush(): Promise<void> };
  readonly context: LogContext;
  readonly local: LocalLog;
  readonly health: LogHealth;
  readonly producers: ProducerState;
}

/** Called when a thread has ended. `complete` applies the result to the log, or throws the thread's error. */
export type StepEnded = (complete: () => void) => void;

export class LogRolls {
  readonly #parts: RollParts;
  /** The offset of the newest snapshot, or -1. */
  #snapshotOffset: number;

  constructor(parts: RollParts, snapshotOffset: number) {
    this.#parts = parts;
    this.#snapshotOffset = snapshotOffset;
  }

  /** Whether a thread is creating, writing or renaming files of the log by path. */
  get isWriting(): boolean {
    return this.#parts.local.changing.length > 0;
  }

  /** Whether the log has records that the newest snapshot does not cover. */
  get needsSnapshot(): boolean {
    return this.#parts.local.logEndOffset > Math.max(this.#snapshotOffset, 0);
  }

  /** Encodes the current producer state. */
  takeSnapshot(): Buffer {
    const { producers } = this.#parts;
    producers.expiredCount = 0;
    return encodeProducerSnapshot(producers.entries(), producers.size);
  }

  /** The file is not synced. Its checksum detects a torn write, in which case an older snapshot and the log are used. */
  writeSnapshot(offset: number): void {
    const { context, local } = this.#parts;
    context.files.writeFileSync(snapshotPath(local.path, offset), this.takeSnapshot());
    this.#snapshotOffset = offset;
  }

  /** Durably stores a snapshot that the log's own records could not reproduce. */
  replaceSnapshot(offset: number, snapshot: Uint8Array): void {
    const { context, local } = this.#parts;
    context.files.replaceFileSync(snapshotPath(local.path, offset), snapshot);
  }

  snapshotBefore(segment: LogSegment): Buffer {
    const { context, local } = this.#parts;
    const producers = producersBefore(context, local.segments, segment);
    return encodeProducerSnapshot(producers.entries(), producers.size);
  }

  /** Rebuilds the producer state from the snapshots and the records. */
  reloadProducers(): void {
    const { context, local, producers } = this.#parts;
    this.finish();
    const scope = { directory: local.path, segments: local.segments, logEndOffset: local.logEndOffset };
    this.#snapshotOffset = reloadProducerState(context, scope, producers);
  }

  /** Seals the active segment and starts a new one. No append may be pending. */
  roll(baseOffset: number): void {
    const { context, local } = this.#parts;
    if (local.activeSegment.baseOffset === baseOffset) return;
    const startMs = context.clock.monotonicMs();
    local.activeSegment.seal();
    this.writeSnapshot(baseOffset);
    local.startSegment(baseOffset);
    this.#rolled(startMs);
  }

  /**
   * Starts to roll at the log end offset in a thread. `snapshot` is the producer state at that offset. The active
   * segment must not be empty, and must not change until `ended` is called.
   */
  startRoll(snapshot: Buffer, ended: StepEnded): ThreadedWrite {
    const { context, local } = this.#parts;
    const startMs = context.clock.monotonicMs();
    const baseOffset = local.logEndOffset;
    const indexes = local.activeSegment.completeIndexes().flatMap((index) => index.planWrite() ?? []);
    const changes: FileChange[] = indexes.map(({ change }) => change);
    if (baseOffset !== this.#snapshotOffset) {
      const path = snapshotPath(local.path, baseOffset);
      changes.push({ kind: 'empty', path }, { kind: 'write', path, bytes: snapshot, position: 0 });
    }
    const stem = childPath(local.path, offsetName(baseOffset));
    changes.push({ kind: 'remove', path: stem + TXN_INDEX_SUFFIX });
    for (const suffix of [INDEX_SUFFIX, TIME_INDEX_SUFFIX, LOG_SUFFIX])
      changes.push({ kind: 'empty', path: stem + suffix });
    return local.startChanges(changes, (error, completed) => {
      for (const { written } of indexes.slice(0, completed)) written();
      ended(() => {
        if (error !== null) throw error;
        this.#snapshotOffset = baseOffset;
        local.startSegment(baseOffset, true);
        this.#rolled(startMs);
      });
    });
  }

  /** Starts to create the active segment's missing indexes, and to load what its first append reads, in a thread. */
  startOpening(ended: StepEnded): ThreadedWrite {
    const { local } = this.#parts;
    const paths = [INDEX_SUFFIX, TIME_INDEX_SUFFIX].map((suffix) => local.activeSegment.pathOf(suffix));
    const changes = [
      ...paths.map((path) => ({ kind: 'create', path }) as const),
      ...[...paths, local.activeSegment.log.path].map((path) => ({ kind: 'prefetch', path }) as const),
    ];
    // The append repeats whatever has failed, and reports the error.
    return local.startChanges(changes, () => ended(() => {}));
  }

  /** Blocks until no thread is changing files of the log by path. */
  finish(): void {
    while (this.isWriting) this.#parts.local.changing[0]?.wait();
  }

  #rolled(startMs: number): void {
    const { log, context, local, health } = this.#parts;
    const tookMs = Math.round(context.clock.monotonicMs() - startMs);
    context.logger.info(
      `Rolled new log segment of ${log.name} at offset ${local.activeSegment.baseOffset} in ${tookMs} ms.`,
    );
    // Sync the sealed segment in the background, so that recovery need not read it. The flush reports its own failures.
    context.timers.soon(() => {
      if (!health.closed && health.failure === null) log.flush().catch(() => {});
    });
  }
}
