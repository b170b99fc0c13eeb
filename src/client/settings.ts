/** The settings of every client, with the defaults of Kafka's clients. */
import type { ChannelSecurity } from '../network/client/channel-security.ts';
import type { Runtime } from '../runtime/runtime.ts';

export interface ClientSettings {
  readonly bootstrapServers: string;
  readonly clientId: string;
  /** How long a broker may take to answer. */
  readonly requestTimeoutMs: number;
  /** How long a call may take, including its repetitions. */
  readonly apiTimeoutMs: number;
  /** How long a new client tries to reach a first broker. */
  readonly bootstrapPatienceMs: number;
  /** Doubled with each failure in a row, up to the maximum. */
  readonly connectTimeoutMs: number;
  readonly connectTimeoutMaxMs: number;
  readonly reconnectBackoffMs: number;
  readonly reconnectBackoffMaxMs: number;
  /** Connections that were unused for this long are closed; a negative value keeps them. */
  readonly connectionsMaxIdleMs: number;
  /** How often a call is repeated within its time when connections fail. */
  readonly retries: number;
  readonly retryBackoffMs: number;
  readonly retryBackoffMaxMs: number;
  readonly metadataMaxAgeMs: number;
  /** Whether the bootstrap addresses are tried again when no known broker answers. */
  readonly metadataRecovery: 'rebootstrap' | 'none';
  /** Whether a broker has to be the one that the metadata name, since its address may have gone to another cluster. */
  readonly metadataClusterCheck: boolean;
  /** Whether brokers that ask for the metrics of this client get them (KIP-714). */
  readonly metricsPush: boolean;
  /** Makes what protects the connections, with the first one. Absent: they are plain. */
  readonly security?: ((runtime: Runtime) => Promise<ChannelSecurity>) | undefined;
}

export const DEFAULT_SETTINGS: ClientSettings = {
  bootstrapServers: 'localhost:9092',
  clientId: 'kts',
  requestTimeoutMs: 30_000,
  apiTimeoutMs: 60_000,
  bootstrapPatienceMs: 60_000,
  connectTimeoutMs: 10_000,
  connectTimeoutMaxMs: 30_000,
  reconnectBackoffMs: 50,
  reconnectBackoffMaxMs: 1_000,
  connectionsMaxIdleMs: 540_000,
  retries: 0x7fff_ffff,
  retryBackoffMs: 100,
  retryBackoffMaxMs: 1_000,
  metadataMaxAgeMs: 300_000,
  metadataRecovery: 'rebootstrap',
  metadataClusterCheck: true,
  metricsPush: true,
};
