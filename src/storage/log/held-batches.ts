/**
 * Batches that a log has numbered and will write together: of many small writes, and of those that begin within a page, each costs
 * the system as much as what it copies. Until then they are in memory only: the end of the log, its readers and the answers to
 * those who sent them wait for the file.
 */
import type { AssertionFailure } from '../../base/assert.ts';
import {
  batchSizeAt,
  isControlAt,
  isTransactionalAt,
  lastOffsetDeltaAt,
  maxTimestampAt,
  producerIdAt,
} from '../../protocol/batch/batch.ts';
import type { KafkaError } from '../../protocol/kafka-error.ts';
import type { ProducerEntry, ProducerState } from '../producers/producer-state.ts';
import type { LocalLog } from './local-log.ts';
import { DEFAULT_LOG_CONFIG } from './log-config.ts';
import type { LogHealth } from './log-health.ts';

/** So many bytes are written at once, however many more are to come. */
const MOST_BYTES = 256 * 1024;

/** What is written together, and shares its fate. */
export class HeldGroup {
  readonly parts: Buffer[] = [];
  /** Their producers as they were before, by id. */
  readonly before = new Map<number, ProducerEntry | undefined>();
  bytes = 0;
  nextOffset = -1;
  /** Why they are not in the log after all. */
  error: KafkaError | AssertionFailure | null = null;
}

interface HeldBatchesOptions {
  readonly local: LocalLog;
  readonly producers: ProducerState;
  readonly health: LogHealth;
}

export class HeldBatches {
  readonly #options: HeldBatchesOptions;
  #group: HeldGroup | null = null;

  constructor(options: HeldBatchesOptions) {
    this.#options = options;
  }

  get isEmpty(): boolean {
    return this.#group === null;
  }

  /** The offset behind the last batch, held or written. */
  get nextOffset(): number {
    return this.#group?.nextOffset ?? this.#options.local.logEndOffset;
  }

  /** The group of a batch that is held; null for an offset that is in the file. */
  groupOf(offset: number): HeldGroup | null {
    return offset >= this.#options.local.logEndOffset ? this.#group : null;
  }

  /** Whether this is one batch outside of transactions that the active segment takes, with those that are held already. */
  accepts(bytes: Buffer): boolean {
    const { local, health } = this.#options;
    if (batchSizeAt(bytes, 0) !== bytes.length || isTransactionalAt(bytes, 0) || isControlAt(bytes, 0)) return false;
    // A full disk has left an empty segment behind a gap, which the next write takes away.
    if (this.nextOffset < local.activeSegment.baseOffset) return false;
    if (local.config.flushMessages !== DEFAULT_LOG_CONFIG.flushMessages) return false;
    const incoming = {
      batches: (this.#group?.parts.length ?? 0) + 1,
      bytes: (this.#group?.bytes ?? 0) + bytes.length,
      maxTimestamp: maxTimestampAt(bytes, 0),
      maxOffset: this.nextOffset + lastOffsetDeltaAt(bytes, 0),
    };
    try {
      return !local.shouldRoll(incoming);
    } catch (error) {
      throw health.appendError(error);
    }
  }

  /** Borrows a batch that has its offsets until it is written. */
  add(bytes: Buffer, nextOffset: number): HeldGroup {
    this.#group ??= new HeldGroup();
    const group = this.#group;
    group.nextOffset = nextOffset;
    group.parts.push(bytes);
    group.bytes += bytes.length;
    const { producers } = this.#options;
    const producerId = producerIdAt(bytes, 0);
    if (!group.before.has(producerId)) group.before.set(producerId, producers.copyOf(producerId));
    producers.apply(bytes, 0);
    if (group.bytes >= MOST_BYTES) this.write();
    return group;
  }

  /** What cannot be written is out of the log again, and its group has the error. */
  write(): void {
    const group = this.#group;
    if (group === null) return;
    this.#group = null;
    const { local, health, producers } = this.#options;
    try {
      health.check();
      local.append(group.parts, group.nextOffset);
      health.lacksSpace = false;
    } catch (error) {
      group.error = health.appendError(error) as KafkaError | AssertionFailure;
      for (const [producerId, entry] of group.before) producers.putBack(producerId, entry);
    }
  }
}
