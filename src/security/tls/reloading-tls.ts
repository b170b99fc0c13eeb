/**
 * TLS settings for outgoing connections that track their files: a replaced store is reloaded at the next connection. An
 * unreadable store is ignored, because it may be in the middle of being written.
 */
import type { ClientTls, Clock, Files } from '../../runtime/runtime.ts';
import { StoreWatcher } from './store-watcher.ts';
import { clientTls, type SslValue } from './tls-settings.ts';

interface ReloadingTlsOptions {
  readonly files: Pick<Files, 'readFileSync' | 'statSync'>;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  /** Called once when new files cannot be read and the previous settings stay in use. */
  readonly onReloadFailure?: ((failure: unknown) => void) | undefined;
}

/** Throws a ConfigError if the initial settings are invalid. */
export function reloadingTls(value: SslValue, { files, clock, onReloadFailure }: ReloadingTlsOptions): () => ClientTls {
  const stores = new StoreWatcher(value, { files, clock });
  let settings = clientTls(value, files);
  const read = (): void => {
    settings = clientTls(value, files);
  };
  return () => {
    if (stores.haveChanged(value)) stores.take(value, read, (failure) => onReloadFailure?.(failure));
    return settings;
  };
}
