/**
 * Decides when a disk has stalled for long enough that its replicas should leave. A disk that recovers was only slow,
 * and the other brokers' disks may be just as slow, so its limit doubles until it has been quiet for half an hour.
 */
import type { Logger } from '../../base/logger.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import type { DiskMonitor } from '../../storage/directories/disk-monitor.ts';
import type { LogDirectory } from '../../storage/directories/log-directory.ts';
import type { UnifiedLog } from '../../storage/log/unified-log.ts';

const MAX_FACTOR = 32;
const QUIET_MS = 30 * 60_000;

export interface StallLimitsOptions {
  readonly directories: readonly LogDirectory[];
  readonly runtime: Pick<Runtime, 'clock'>;
  readonly logger: Logger;
  readonly stallTimeoutMs: number;
}

interface DiskState {
  /** The multiple of the stall timeout that applies now. */
  factor: number;
  /** Replicas have left because of the current stall. */
  hasDepartures: boolean;
  /** When the disk was last seen stalled for longer than the timeout. */
  lastStallMs: number;
}

export class StallLimits {
  /** Whether any disk was stalled for longer than the timeout at the last update. */
  hasStalledDisk = false;
  readonly #options: StallLimitsOptions;
  readonly #disks: ReadonlyMap<DiskMonitor, DiskState>;

  constructor(options: StallLimitsOptions) {
    this.#options = options;
    this.#disks = new Map(
      options.directories.map(({ disk }) => [disk, { factor: 1, hasDepartures: false, lastStallMs: 0 }]),
    );
  }

  update(): void {
    const { runtime, logger, stallTimeoutMs } = this.#options;
    const nowMs = runtime.clock.monotonicMs();
    this.hasStalledDisk = false;
    for (const [disk, state] of this.#disks) {
      if (Math.max(disk.writeStallMs, disk.syncStallMs) >= stallTimeoutMs) {
        state.lastStallMs = nowMs;
        this.hasStalledDisk = true;
      } else if (state.hasDepartures) {
        state.hasDepartures = false;
        state.factor = Math.min(2 * state.factor, MAX_FACTOR);
        logger.info(`The disk of ${disk.directory} responds again, and its replicas are catching up`);
      } else if (nowMs - state.lastStallMs >= QUIET_MS) state.factor = 1;
    }
  }

  /** How long the log's appends have been unable to complete. A sync delays them only under `flush.messages`. */
  stallMs(log: UnifiedLog): number {
    const disk = log.disk as DiskMonitor;
    return Math.max(disk.writeStallMs, log.isFlushDue ? disk.syncStallMs : 0);
  }

  isStalled(log: UnifiedLog): boolean {
    return this.hasStalledDisk && this.stallMs(log) >= this.#stateOf(log).factor * this.#options.stallTimeoutMs;
  }

  recordDeparture(log: UnifiedLog): void {
    this.#stateOf(log).hasDepartures = true;
  }

  hasRecovered(log: UnifiedLog): boolean {
    return !this.#stateOf(log).hasDepartures;
  }

  #stateOf({ disk }: UnifiedLog): DiskState {
    return this.#disks.get(disk as DiskMonitor) as DiskState;
  }
}
