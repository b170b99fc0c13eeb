import { describe, expect, it } from 'vitest';
import {
  type Acknowledgements,
  acknowledgementBatches,
  PartitionDelivery,
} from '../../../src/client/share-consumer/acknowledgements.ts';
import type { ShareRecord } from '../../../src/client/share-consumer/record.ts';

const WHERE = { topic: 't', topicId: 'AAAAAAAAAAAAAAAAAAAABA', partition: 0 };
const recordsAt = (...offsets: number[]) => offsets.map((offset) => ({ offset }) as ShareRecord<unknown, unknown>);
const batchesOf = (delivery: PartitionDelivery) => acknowledgementBatches(delivery.take() as Acknowledgements);

describe('PartitionDelivery', () => {
  it('encodes one type for uniform offsets, and one per offset for mixed ones', () => {
    const delivery = new PartitionDelivery(WHERE, 1, recordsAt(5, 6, 7, 10, 11));
    delivery.acknowledge(10, 'release');
    delivery.acceptOpen();
    expect(batchesOf(delivery)).toEqual([
      { firstOffset: 5, lastOffset: 7, acknowledgeTypes: [1] },
      { firstOffset: 10, lastOffset: 11, acknowledgeTypes: [2, 1] },
    ]);
    expect(delivery.take()).toBeUndefined();
  });

  it('keeps unacknowledged offsets, and uses the last acknowledgement', () => {
    const delivery = new PartitionDelivery(WHERE, 1, recordsAt(1, 2, 3));
    delivery.acknowledge(2, 'accept');
    delivery.acknowledge(2, 'reject');
    expect(batchesOf(delivery)).toEqual([{ firstOffset: 2, lastOffset: 2, acknowledgeTypes: [3] }]);
    expect(delivery.hasOpen).toBe(true);
    expect(delivery.acknowledge(2, 'accept')).toBe(false);
    expect(delivery.acknowledge(4, 'accept')).toBe(false);
    expect(delivery.acknowledge(3, 'accept')).toBe(true);
  });

  it('acknowledges gaps as gaps, and returns the renewed records', () => {
    const delivery = new PartitionDelivery(WHERE, 1);
    delivery.add(1);
    delivery.add(2, 'gap');
    delivery.records = recordsAt(1);
    expect(delivery.acknowledge(2, 'accept')).toBe(false);
    delivery.acknowledge(1, 'renew');
    expect(delivery.take()).toMatchObject({ offsets: [1, 2], codes: [4, 0], renewed: [{ offset: 1 }] });
  });
});
