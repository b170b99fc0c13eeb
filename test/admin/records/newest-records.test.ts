import { expect, it } from 'vitest';
import { MIN_HELD_BYTES, mergeNewest, visitNewestRecords } from '../../../src/admin/records/newest-records.ts';
import { offsetIn, type PlannedRange } from '../../../src/admin/records/range.ts';
import type { RecordView, RecordVisitor } from '../../../src/admin/records/record-view.ts';
import { Seeded } from '../../../src/base/seeded.ts';
import { partitionKey } from '../../../src/client/offsets.ts';

it('keeps the order within a partition even if its timestamps are out of order', () => {
  const partitions = [[1, 9, 3], [2, 4], []];
  expect(mergeNewest(partitions, 3)).toEqual([0, 0, 1]);
  expect(mergeNewest(partitions, 99)).toEqual([0, 1, 0, 0, 1]);
});

it.each([
  { count: 5, valueBytes: 10 },
  { count: 3_000, valueBytes: 10 },
  { count: 3_000, valueBytes: 5_000 },
  { count: 99_999, valueBytes: 2_000 },
])(
  'finds the last $count records of $valueBytes bytes in uneven partitions with gaps',
  async ({ count, valueBytes }) => {
    const random = new Seeded(`${count} ${valueBytes}`);
    const partitions = ['a', 'b'].flatMap((topic) => [0, 1, 2].map((partition) => ({ topic, partition })));
    const logs = partitions.map((one) => ({ ...one, end: 0, records: [] as RecordView[] }));
    const value = Buffer.alloc(valueBytes);
    const produced = Array.from({ length: 8_000 }, (_, timestamp) => {
      const log = logs[random.pick([0, 0, 0, 0, 0, 0, 1, 3, 4, 5])] as (typeof logs)[number];
      const offset = log.end + (random.chance(0.01) ? 500 : 0);
      log.end = offset + 1;
      log.records.push({ offset, timestamp, isLogAppendTime: false, headers: [], key: null, value });
      return { topic: log.topic, timestamp };
    });
    let bytesSinceVisit = 0;
    let largestWindow = 0;
    const visited: number[] = [];
    const read = async ({ starts, ends = new Map() }: PlannedRange, visit: RecordVisitor) => {
      for (const start of starts) {
        const log = logs.find(({ topic, partition }) => topic === start.topic && partition === start.partition);
        const records =
          log?.records.filter(({ offset }) => offset >= start.offset && offset < offsetIn(ends, start)) ?? [];
        for (const record of records) visit(record, start.partition, start.topic);
        if (visited.length > 0) bytesSinceVisit += records.length * valueBytes;
      }
    };
    const end = new Map(logs.map((log) => [partitionKey(log.topic, log.partition), log.end]));
    const options = { partitions, logs: { first: new Map(), end }, count, read, progress: { stopped: false } };
    await visitNewestRecords(options, ({ timestamp }) => {
      visited.push(timestamp);
      largestWindow = Math.max(largestWindow, bytesSinceVisit);
      bytesSinceVisit = 0;
    });
    const newest = ['a', 'b'].flatMap((name) => produced.filter(({ topic }) => topic === name).slice(-count));
    expect(visited).toEqual(newest.map(({ timestamp }) => timestamp).sort((a, b) => a - b));
    expect(largestWindow).toBeLessThanOrEqual(MIN_HELD_BYTES);
  },
);

it('streams a single partition that exceeds the memory limit', async () => {
  const value = Buffer.alloc(MIN_HELD_BYTES / 2);
  const read = async ({ starts }: PlannedRange, visit: RecordVisitor) => {
    for (let offset = starts[0]?.offset ?? 0; offset < 9; offset++) {
      visit({ offset, timestamp: 0, isLogAppendTime: false, headers: [], key: null, value }, 0, 'a');
    }
  };
  const logs = { first: new Map(), end: new Map([[partitionKey('a', 0), 9]]) };
  const options = { partitions: [{ topic: 'a', partition: 0 }], logs, count: 4, read, progress: { stopped: false } };
  const visited: number[] = [];
  await visitNewestRecords(options, (record) => record.value === value && visited.push(record.offset));
  expect(visited).toEqual([5, 6, 7, 8]);
});
