/** The broker's `log.cleaner.*` settings, which can change at run time. */
export interface CleanerSettings {
  readonly isEnabled: boolean;
  readonly threads: number;
  readonly ioMaxBytesPerSecond: number;
  /** Like the other limits, this is the total for all threads. */
  readonly dedupeBufferBytes: number;
  readonly ioBufferBytes: number;
  readonly loadFactor: number;
  readonly backoffMs: number;
}

export const DEFAULT_CLEANER_SETTINGS: CleanerSettings = {
  isEnabled: true,
  threads: 1,
  ioMaxBytesPerSecond: Number.MAX_VALUE,
  dedupeBufferBytes: 128 * 1024 * 1024,
  ioBufferBytes: 512 * 1024,
  loadFactor: 0.9,
  backoffMs: 15_000,
};
