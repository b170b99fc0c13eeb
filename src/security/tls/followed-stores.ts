/** Follows the stores of a node: tells when they were replaced, without reading them, and which were refused. */
import type { Clock, Files } from '../../runtime/runtime.ts';
import type { SslValue } from './tls-settings.ts';

const STORES = ['ssl.keystore.location', 'ssl.truststore.location'] as const;
/** How often the stores are looked at, at most. */
const LOOK_EVERY_MS = 1000;
/**
 * Stores that were refused are read again when they change. Without that they are only now and then, for a right that was missing:
 * opening one can take a third of a second, for which all clients wait.
 */
const REFUSED_AGAIN_MS = 60_000;

interface FollowedStoresOptions {
  readonly files: Pick<Files, 'statSync'>;
  readonly clock: Pick<Clock, 'monotonicMs'>;
}

export class FollowedStores {
  readonly #options: FollowedStoresOptions;
  /** When the files were written that are in use; null while none are. */
  #taken: string | null;
  #refused = '';
  /** What was told since. */
  #told = '';
  #refusedMs = Number.NEGATIVE_INFINITY;
  #lookedMs: number;

  /** Made before the stores are read, which may be replaced meanwhile. Null: none is taken yet. */
  constructor(value: SslValue | null, options: FollowedStoresOptions) {
    this.#options = options;
    this.#taken = value === null ? null : this.#stampOf(value);
    this.#lookedMs = options.clock.monotonicMs();
  }

  /** Whether there are others to be read. */
  haveChanged(value: SslValue): boolean {
    const nowMs = this.#options.clock.monotonicMs();
    if (nowMs - this.#lookedMs < LOOK_EVERY_MS) return false;
    this.#lookedMs = nowMs;
    const stamp = this.#stampOf(value);
    const isRefused = stamp === this.#refused && nowMs - this.#refusedMs < REFUSED_AGAIN_MS;
    return stamp !== this.#taken && !isRefused;
  }

  /**
   * Takes over what `read` reads. When it throws, the former stores stay in use, and `kept` is called once for these new ones; again
   * where they are refused for another reason, as with other configs.
   */
  take(value: SslValue, read: () => void, kept: (failure: unknown) => void): void {
    const stamp = this.#stampOf(value);
    try {
      read();
      this.#taken = stamp;
      this.#told = '';
    } catch (error) {
      this.#refusedMs = this.#options.clock.monotonicMs();
      this.#refused = stamp;
      const failure = `${stamp} ${(error as Error).message}`;
      if (failure === this.#told) return;
      this.#told = failure;
      kept(error);
    }
  }

  #stampOf(value: SslValue): string {
    return STORES.map((name) => fileStamp(value(name), this.#options.files)).join(' ');
  }
}

/** A file that cannot be looked at has a stamp as well: who follows it goes on with what it had, and its connections too. */
function fileStamp(path: string | null, files: Pick<Files, 'statSync'>): string {
  if (path === null) return '';
  try {
    const stat = files.statSync(path);
    return stat === null ? '' : `${stat.modifiedMs}/${stat.size}`;
  } catch (error) {
    return String((error as NodeJS.ErrnoException).code);
  }
}
