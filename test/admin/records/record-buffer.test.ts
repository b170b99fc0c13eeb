import { expect, it } from 'vitest';
import { RecordBuffer } from '../../../src/admin/records/record-buffer.ts';

it('returns records unchanged after the buffer has grown', () => {
  const headers = [
    { key: 'größe', value: null },
    { key: '', value: Buffer.from([0xff]) },
  ];
  const records = [
    { offset: 2 ** 40, timestamp: -1, isLogAppendTime: true, key: null, value: Buffer.alloc(0), headers },
    {
      offset: 0,
      timestamp: 7,
      isLogAppendTime: false,
      key: Buffer.from('k'),
      value: Buffer.alloc(70_000, 1),
      headers: [],
    },
  ];
  const buffer = new RecordBuffer();
  expect(records.map((record) => buffer.add(record)).map((position) => buffer.get(position))).toEqual(records);
});
