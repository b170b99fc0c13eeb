/**
 * The keys that verify tokens, from a file or an identity provider. A file is reloaded when it changes. A URL is
 * fetched again when the keys are stale, or, at a limited rate, when a token names an unknown key.
 */
import type { Clock, Files } from '../../runtime/runtime.ts';
import { type Jwt, type VerificationKey, verificationKeys } from './jwt.ts';

export interface KeySource {
  keysFor(token: Jwt): Promise<readonly VerificationKey[]>;
}

/**
 * Called when a refresh fails and the previous keys stay in use. Tokens signed with new keys are rejected until it
 * succeeds.
 */
export type RefreshFailureHandler = (failure: unknown) => void;

export class FileKeys implements KeySource {
  readonly #path: string;
  readonly #files: Pick<Files, 'readFileSync' | 'statSync'>;
  readonly #onRefreshFailure: RefreshFailureHandler;
  #version = '';
  #failedVersion = '';
  #keys: readonly VerificationKey[] = [];

  constructor(path: string, files: Pick<Files, 'readFileSync' | 'statSync'>, onRefreshFailure: RefreshFailureHandler) {
    this.#path = path;
    this.#files = files;
    this.#onRefreshFailure = onRefreshFailure;
    this.#read();
  }

  async keysFor(): Promise<readonly VerificationKey[]> {
    try {
      this.#read();
      this.#failedVersion = '';
    } catch (error) {
      // The file is being replaced. Keep its previous keys until it is readable again.
      const version = this.#versionOfFile();
      if (version !== this.#failedVersion) this.#onRefreshFailure(error);
      this.#failedVersion = version;
    }
    return this.#keys;
  }

  #versionOfFile(): string {
    try {
      const stat = this.#files.statSync(this.#path);
      return `${stat?.modifiedMs} ${stat?.size}`;
    } catch {
      // The read that follows reports the reason.
      return 'unreadable';
    }
  }

  #read(): void {
    const version = this.#versionOfFile();
    if (version === this.#version) return;
    this.#keys = verificationKeys(this.#files.readFileSync(this.#path).toString('utf8'));
    this.#version = version;
  }
}

export interface DownloadedKeysOptions {
  readonly download: () => Promise<string>;
  readonly clock: Clock;
  readonly refreshMs: number;
  readonly onRefreshFailure: RefreshFailureHandler;
}

/** The minimum interval between fetches that are triggered by an unknown key id. */
const MISSING_KEY_INTERVAL_MS = 10_000;

export class DownloadedKeys implements KeySource {
  readonly #options: DownloadedKeysOptions;
  #keys: readonly VerificationKey[] = [];
  #requestedMs = Number.NEGATIVE_INFINITY;
  /** When the last fetch succeeded or failed. */
  #settledMs = Number.NEGATIVE_INFINITY;
  #inProgress: Promise<void> | null = null;
  /** The reason why no keys have been fetched yet. */
  #failure: unknown = null;

  constructor(options: DownloadedKeysOptions) {
    this.#options = options;
  }

  async keysFor({ keyId }: Jwt): Promise<readonly VerificationKey[]> {
    const { clock, refreshMs } = this.#options;
    const isMissing = !this.#keys.some((key) => keyId === undefined || key.keyId === keyId);
    // Any client can name an unknown key, and the provider may be down. Tokens with known keys must not wait for that
    // fetch.
    if (!isMissing && clock.monotonicMs() - this.#settledMs < refreshMs) return this.#keys;
    const ageMs = clock.monotonicMs() - this.#requestedMs;
    if (ageMs >= refreshMs || (isMissing && ageMs >= MISSING_KEY_INTERVAL_MS)) {
      this.#inProgress ??= this.#refresh();
    }
    await this.#inProgress;
    // Reporting the token as invalid would make its client give up, although the token may be valid.
    if (this.#failure !== null) throw this.#failure;
    return this.#keys;
  }

  /** Keeps the previous keys if the fetch fails. */
  async #refresh(): Promise<void> {
    this.#requestedMs = this.#options.clock.monotonicMs();
    try {
      const keys = verificationKeys(await this.#options.download());
      // A provider that has just started may respond before it has its keys. A provider that retires a key always lists
      // another.
      if (keys.length === 0 && this.#keys.length > 0) throw new Error('the key set is empty');
      this.#keys = keys;
      this.#failure = null;
    } catch (error) {
      if (this.#keys.length === 0) this.#failure = error;
      else this.#options.onRefreshFailure(error);
    } finally {
      this.#settledMs = this.#options.clock.monotonicMs();
      this.#inProgress = null;
    }
  }
}
