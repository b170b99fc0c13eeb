/**
 * The TLS settings of a node's links to others, which follow their files: a store that has been replaced is read again with
 * the next connection. What cannot be read is left, since it may be written just then.
 */
import type { ClientTls, Clock, Files } from '../../runtime/runtime.ts';
import { FollowedStores } from './followed-stores.ts';
import { clientTls, type SslValue } from './tls-settings.ts';

interface FollowedTlsOptions {
  readonly files: Pick<Files, 'readFileSync' | 'statSync'>;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  /** Called once for new files that cannot be read, while the former settings go on being used. */
  readonly kept?: ((failure: unknown) => void) | undefined;
}

/** Throws a ConfigError where the settings are wrong from the beginning. */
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
