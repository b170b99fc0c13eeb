/** Decodes the records that were acquired for this member from one partition of a ShareFetch response. */

import type { RecordCursor } from '../../protocol/batch/record.ts';
import { ProtocolError } from '../../protocol/kafka-error.ts';
import type { ShareFetchResponse } from '../../protocol/messages/share-fetch.ts';
import { RecordDeserializationError } from '../consumer/deserialization-error.ts';
import { ChunkReader } from '../consumer/fetch/fetched-partition.ts';
import { PartitionDelivery, type SharePartition } from './acknowledgements.ts';
import type { ShareRecord } from './record.ts';
import type { ShareConsumerSettings } from './settings.ts';

type PartitionData = ShareFetchResponse['responses'][number]['partitions'][number];
type Serdes = Pick<ShareConsumerSettings, 'checkCrcs' | 'keyDeserializer' | 'valueDeserializer'>;

export interface Delivered {
  readonly delivery: PartitionDelivery;
  /** The error because of which some records were rejected or released instead of delivered. */
  readonly error: Error | undefined;
}

/** Iterates over the acquired offsets in ascending order. */
class Acquired {
  readonly #ranges: PartitionData['acquiredRecords'];
  #at = 0;
  /** The next acquired offset, or Infinity after the last one. */
  offset: number;

  constructor(ranges: PartitionData['acquiredRecords']) {
    this.#ranges = ranges;
    this.offset = ranges[0]?.firstOffset ?? Number.POSITIVE_INFINITY;
  }

  get deliveryCount(): number {
    return this.#ranges[this.#at]?.deliveryCount ?? 0;
  }

  next(): void {
    if (this.offset < (this.#ranges[this.#at]?.lastOffset ?? 0)) this.offset++;
    else this.offset = this.#ranges[++this.#at]?.firstOffset ?? Number.POSITIVE_INFINITY;
  }
}

export function deliver(where: SharePartition, node: number, data: PartitionData, serdes: Serdes): Delivered {
  const acquired = new Acquired(data.acquiredRecords);
  const records: ShareRecord<unknown, unknown>[] = [];
  const delivery = new PartitionDelivery(where, node);
  const pass = (end: number, type: 'gap' | 'reject' | 'release') => {
    for (; acquired.offset < end; acquired.next()) delivery.add(acquired.offset, type);
  };
  const reader = readerOf(where, data, serdes.checkCrcs);
  let error: Error | undefined;
  try {
    for (let cursor = reader.next(); cursor !== undefined; cursor = reader.next()) {
      pass(cursor.offset, 'gap');
      if (acquired.offset !== cursor.offset) continue;
      records.push(recordOf(where, cursor, { leaderEpoch: reader.leaderEpoch, acquired, serdes }));
      delivery.add(cursor.offset);
      acquired.next();
    }
    pass(Number.POSITIVE_INFINITY, 'gap');
  } catch (thrown) {
    const corrupt = thrown instanceof ProtocolError ? reader.corrupt(thrown) : thrown;
    error = corrupt as Error;
    // Reject a corrupt batch, which nobody can read. Only release after a deserialization error, because another
    // consumer may have the right deserializer.
    if (!(thrown instanceof RecordDeserializationError)) pass((corrupt as { nextOffset: number }).nextOffset, 'reject');
    pass(Number.POSITIVE_INFINITY, 'release');
  }
  delivery.records = records;
  return { delivery, error };
}

function readerOf({ topic, partition }: SharePartition, data: PartitionData, checkCrcs: boolean): ChunkReader {
  const end = (data.acquiredRecords.at(-1)?.lastOffset ?? -1) + 1;
  const chunk = {
    topic,
    partition,
    offset: data.acquiredRecords[0]?.firstOffset ?? 0,
    nextOffset: end,
    highWatermark: end,
    records: (data.records as Buffer | null) ?? Buffer.alloc(0),
    leaderEpoch: -1,
    // If the group reads committed records only, the broker has already excluded aborted ones.
    aborted: [],
  };
  return new ChunkReader(chunk, checkCrcs);
}

function recordOf(
  { topic, partition }: SharePartition,
  cursor: RecordCursor,
  { leaderEpoch, acquired, serdes }: { leaderEpoch: number; acquired: Acquired; serdes: Serdes },
): ShareRecord<unknown, unknown> {
  const { offset } = cursor;
  const read = (part: 'key' | 'value'): unknown => {
    const deserialize = part === 'key' ? serdes.keyDeserializer : serdes.valueDeserializer;
    if (deserialize === undefined) return cursor[part];
    try {
      return deserialize(topic, cursor[part]);
    } catch (cause) {
      throw new RecordDeserializationError({ topic, partition, offset, part, cause });
    }
  };
  return {
    topic,
    partition,
    offset,
    timestamp: cursor.timestamp,
    timestampType: cursor.isLogAppendTime ? 'LogAppendTime' : 'CreateTime',
    leaderEpoch,
    key: read('key'),
    value: read('value'),
    headers: cursor.headers,
    deliveryCount: acquired.deliveryCount,
  };
}
