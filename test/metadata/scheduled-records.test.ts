import { expect, it } from 'vitest';
import { decodeRecord, encodeRecords, metadataRecord } from '../../src/metadata/records.ts';
import { ScheduledRecords } from '../../src/metadata/scheduled-records.ts';

const change = (partitionId: number) =>
  metadataRecord('partitionChange', 2, { partitionId, topicId: 'JEXY6aqzQY-32P5TStzaFg', leader: 1 });

function append(epoch: number, baseOffset: number, records = [change(baseOffset), change(baseOffset + 1)]) {
  return { epoch, baseOffset, records, values: encodeRecords(records) };
}

function batch(epoch: number, baseOffset: number, lastOffset: number) {
  return { epoch, baseOffset, lastOffset, appendTimestampMs: 1, sizeInBytes: 1, values: [] };
}

it('returns the records of each batch, however the operations were divided', () => {
  const scheduled = new ScheduledRecords();
  scheduled.add(append(3, 10));
  scheduled.add(append(3, 12));
  expect(scheduled.take(batch(3, 9, 9))).toBeUndefined();
  expect(scheduled.take(batch(3, 10, 12))).toEqual([change(10), change(11), change(12)]);
  expect(scheduled.take(batch(3, 13, 13))).toEqual([change(13)]);
});

it('does not return records that another leader has replaced', () => {
  const scheduled = new ScheduledRecords();
  scheduled.add(append(3, 10));
  expect(scheduled.take(batch(4, 10, 11))).toBeUndefined();
});

it('continues after a control batch between operations', () => {
  const scheduled = new ScheduledRecords();
  scheduled.add(append(3, 10));
  scheduled.add(append(3, 13));
  expect(scheduled.take(batch(3, 10, 11))).toBeUndefined();
  expect(scheduled.take(batch(3, 12, 12))).toBeUndefined();
  expect(scheduled.take(batch(3, 13, 14))).toEqual([change(13), change(14)]);
});

it('returns text as other nodes decode it', () => {
  const scheduled = new ScheduledRecords();
  const config = metadataRecord('config', 0, { resourceType: 4, resourceName: '', name: 'x', value: '\ud800' });
  scheduled.add(append(3, 10, [config]));
  const values = scheduled.take(batch(3, 10, 10)) as Uint8Array[];
  expect(values.map(decodeRecord)).toMatchObject([{ value: { value: '\ufffd' } }]);
});
