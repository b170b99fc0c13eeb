/** The broker's replica fetcher settings. */
import type { BrokerConfig } from '../../config/broker-config.ts';

/** The settings of one fetch loop. */
export interface FetchSettings {
  /** replica.fetch.wait.max.ms */
  readonly waitMaxMs: number;
  /** replica.fetch.min.bytes */
  readonly minBytes: number;
  /** replica.fetch.max.bytes, the limit per partition. */
  readonly maxBytes: number;
  /** replica.fetch.response.max.bytes */
  readonly responseMaxBytes: number;
  /** replica.fetch.backoff.ms, the maximum backoff. The first retries wait less. */
  readonly backoffMs: number;
}

/** The settings shared by all fetchers. */
export interface ReplicaFetcherSettings extends FetchSettings {
  /** num.replica.fetchers */
  readonly fetchers: number;
  /** replica.socket.timeout.ms */
  readonly socketTimeoutMs: number;
}

export function replicaFetcherSettings(config: BrokerConfig): ReplicaFetcherSettings {
  return {
    fetchers: config['num.replica.fetchers'],
    socketTimeoutMs: config['replica.socket.timeout.ms'],
    waitMaxMs: config['replica.fetch.wait.max.ms'],
    minBytes: config['replica.fetch.min.bytes'],
    maxBytes: config['replica.fetch.max.bytes'],
    responseMaxBytes: config['replica.fetch.response.max.bytes'],
    backoffMs: config['replica.fetch.backoff.ms'],
  };
}
