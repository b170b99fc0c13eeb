/** The settings of a share consumer, with Kafka's defaults. */
import type { Deserializer } from '../serdes.ts';
import type { AcknowledgedOffsets } from './acknowledgements.ts';

/** A share consumer's effective settings. See `ShareConsumerOptions` for what callers pass. */
export interface ShareConsumerSettings {
  /** The share group. Required. */
  readonly groupId: string;
  /**
   * With `implicit`, the next poll or commit accepts all records of the last poll. With `explicit`, each record must be
   * passed to `acknowledge` before the next poll.
   */
  readonly acknowledgement: 'implicit' | 'explicit';
  /**
   * With `batch_optimized`, a poll may exceed `maxPollRecords` to complete a batch. With `record_limit`, it never does.
   */
  readonly acquireMode: 'batch_optimized' | 'record_limit';
  /** The number of records to acquire per fetch. See `acquireMode`. */
  readonly maxPollRecords: number;
  /** A member that does not poll for this long leaves the group. */
  readonly maxPollIntervalMs: number;
  /** The amount of data that a broker waits for before it responds to a fetch. */
  readonly fetchMinBytes: number;
  /** The maximum size of a fetch response. */
  readonly fetchMaxBytes: number;
  /** How long a broker waits for `fetchMinBytes`. */
  readonly fetchMaxWaitMs: number;
  /** Whether to verify the checksum of each batch. */
  readonly checkCrcs: boolean;
  /** The consumer's rack, which is reported to the coordinator. */
  readonly rack: string | null;
  /** Converts keys from bytes. Without it, keys are Buffers. */
  readonly keyDeserializer: Deserializer<unknown> | undefined;
  /** Converts values from bytes. Without it, values are Buffers. */
  readonly valueDeserializer: Deserializer<unknown> | undefined;
  /** Called with the result of sent acknowledgements, once per partition. */
  readonly onAcknowledged: ((outcome: AcknowledgedOffsets) => void) | undefined;
}

export const DEFAULT_SHARE_CONSUMER_SETTINGS: Omit<ShareConsumerSettings, 'groupId'> = {
  acknowledgement: 'implicit',
  acquireMode: 'batch_optimized',
  maxPollRecords: 500,
  maxPollIntervalMs: 300_000,
  fetchMinBytes: 1,
  fetchMaxBytes: 52_428_800,
  fetchMaxWaitMs: 500,
  checkCrcs: true,
  rack: null,
  keyDeserializer: undefined,
  valueDeserializer: undefined,
  onAcknowledged: undefined,
};
