/** The records of a share consumer. */
import type { ConsumerRecord } from '../consumer/record.ts';

/** A record from a share consumer, with the number of times it has been delivered. */
export interface ShareRecord<K = Buffer, V = Buffer> extends ConsumerRecord<K, V> {
  /** 1 for the first delivery. */
  readonly deliveryCount: number;
}
