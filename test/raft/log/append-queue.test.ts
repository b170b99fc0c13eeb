import { expect, it } from 'vitest';
import { RecordBatch } from '../../../src/protocol/batch/batch.ts';
import { readRecords } from '../../../src/protocol/batch/record.ts';
import { AppendQueue } from '../../../src/raft/log/append-queue.ts';
import { ManualTime } from '../../support/manual-time.ts';

it('gives all records of a batch the same timestamp, as Kafka requires in the metadata log', () => {
  const time = new ManualTime();
  const batches: Uint8Array[] = [];
  const queue = new AppendQueue(time, time, (batch) => batches.push(batch));
  queue.beginEpoch(1, 0);
  queue.push([Buffer.from('a')]);
  time.sleep(7);
  queue.push([Buffer.from('b'), Buffer.from('c')]);
  queue.drain();
  const [batch] = RecordBatch.all(Buffer.from(batches[0] as Uint8Array)) as [RecordBatch];
  expect(readRecords(batch.bytes, batch.start).map(({ timestamp }) => Number(timestamp) - time.nowMs())).toEqual([
    -7, -7, -7,
  ]);
});
