/** Detects from file metadata that a node's stores were replaced, and remembers which versions were rejected. */
import type { Clock, Files } from '../../runtime/runtime.ts';
import type { SslValue } from './tls-settings.ts';

const STORES = ['ssl.keystore.location', 'ssl.truststore.location'] as const;
/** The minimum interval between checks of the store files. */
const CHECK_INTERVAL_MS = 1000;
/**
 * Rejected stores are reloaded as soon as they change. Unchanged ones are retried only at this interval, in case a file
 * permission was fixed, because loading a store can block all clients for a third of a second.
 */
const REJECTED_RETRY_MS = 60_000;

interface StoreWatcherOptions {
  readonly files: Pick<Files, 'statSync'>;
  readonly clock: Pick<Clock, 'monotonicMs'>;
}

export class StoreWatcher {
  readonly #options: StoreWatcherOptions;
  /** The modification stamp of the files in use, or null if none are. */
  #taken: string | null;
  #rejected = '';
  /** The last failure that was reported, to avoid repeating it. */
  #reported = '';
  #rejectedMs = Number.NEGATIVE_INFINITY;
  #checkedMs: number;

  /**
   * Must be created before the stores are read, because they may be replaced in between. A null `value` means that no
   * store is in use yet.
   */
  constructor(value: SslValue | null, options: StoreWatcherOptions) {
    this.#options = options;
    this.#taken = value === null ? null : this.#stampOf(value);
    this.#checkedMs = options.clock.monotonicMs();
  }

  /** Whether the stores should be reloaded. */
  haveChanged(value: SslValue): boolean {
    const nowMs = this.#options.clock.monotonicMs();
    if (nowMs - this.#checkedMs < CHECK_INTERVAL_MS) return false;
    this.#checkedMs = nowMs;
    const stamp = this.#stampOf(value);
    const isRefused = stamp === this.#rejected && nowMs - this.#rejectedMs < REJECTED_RETRY_MS;
    return stamp !== this.#taken && !isRefused;
  }

  /**
   * Loads the new stores with `read`. If it throws, the previous stores stay in use and `kept` is called, once for each
   * version of the files and reason for failure.
   */
  take(value: SslValue, read: () => void, onReloadFailure: (failure: unknown) => void): void {
    const stamp = this.#stampOf(value);
    try {
      read();
      this.#taken = stamp;
      this.#reported = '';
    } catch (error) {
      this.#rejectedMs = this.#options.clock.monotonicMs();
      this.#rejected = stamp;
      const failure = `${stamp} ${(error as Error).message}`;
      if (failure === this.#reported) return;
      this.#reported = failure;
      onReloadFailure(error);
    }
  }

  #stampOf(value: SslValue): string {
    return STORES.map((name) => fileStamp(value(name), this.#options.files)).join(' ');
  }
}

/**
 * An inaccessible file also gets a stamp instead of an error, so that the current settings and connections are
 * unaffected.
 */
function fileStamp(path: string | null, files: Pick<Files, 'statSync'>): string {
  if (path === null) return '';
  try {
    const stat = files.statSync(path);
    return stat === null ? '' : `${stat.modifiedMs}/${stat.size}`;
  } catch (error) {
    return String((error as NodeJS.ErrnoException).code);
  }
}
