/**
 * TLS settings for outgoing connections that track their files: a replaced store is reloaded at the next connection. An
 * unreadable store is ignored, because it may be in the middle of being written.
 */
import type { ClientTls, Clock, Files } from '../../runtime/runtime.ts';
import { FollowedStores } from './followed-stores.ts';
import { clientTls, type SslValue } from './tls-settings.ts';

interface FollowedTlsOptions {
  readonly files: Pick<Files, 'readFileSync' | 'statSync'>;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  /** Called once when new files cannot be read and the previous settings stay in use. */
  readonly kept?: ((failure: unknown) => void) | undefined;
}

/** Throws a ConfigError if the initial settings are invalid. */
export function followedTls(value: SslValue, { files, clock, kept }: FollowedTlsOptions): () => ClientTls {
  const stores = new FollowedStores(value, { files, clock });
  let settings = clientTls(value, files);
  const read = (): void => {
    settings = clientTls(value, files);
  };
  return () => {
    if (stores.haveChanged(value)) stores.take(value, read, (failure) => kept?.(failure));
    return settings;
  };
}
