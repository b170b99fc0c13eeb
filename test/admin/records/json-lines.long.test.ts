import { expect, it } from 'vitest';
import { ExportWriter } from '../../../src/admin/records/export-format.ts';
import { recordData } from '../../../src/admin/records/record-view.ts';
import { Seeded } from '../../../src/base/seeded.ts';
import { BulkOutput } from '../../../src/cli/consumer/bulk-output.ts';
import { buildBatch } from '../../../src/protocol/batch/batch-builder.ts';
import { forEachRecord } from '../../../src/protocol/batch/record.ts';
import { generatedBytes } from './generated-json.ts';

const TIMES = [-1, 0, 86_399_999, Date.UTC(2026, 0, 31), Date.UTC(10_000, 0) - 1, 8.64e15];

it('writes the bytes of JSON.stringify for any record', () => {
  const random = new Seeded('lines');
  const part = () => {
    if (random.chance(0.005)) return Buffer.alloc(random.int(60_000), random.pick([0, 0x22, 0xff]));
    return random.pick([null, random.bytes(random.int(4)), generatedBytes(random), generatedBytes(random)]);
  };
  const chunks: Buffer[] = [];
  const output = new BulkOutput({
    outIsTerminal: false,
    bytes: (data, start, end) => chunks.push(Buffer.from(data.subarray(start, end))),
  });
  const writer = new ExportWriter(output, [], new Set());
  const expected: string[] = [];
  for (let round = 0; round < 300; round++) {
    const time = random.pick(TIMES);
    const records = Array.from({ length: 10 }, () => ({
      key: part(),
      value: part(),
      timestamp: time + random.pick([0, 1, random.int(1e5), random.int(1e10)]),
      headers: Array.from({ length: random.int(3) }, () => ({ key: random.pick(['', 'id', '杭"\0']), value: part() })),
    }));
    const options = { baseOffset: Math.max(0, 10 ** random.int(16) - 5), compression: random.int(4) };
    const batch = buildBatch(records, random.chance(0.2) ? { ...options, logAppendTimeMs: 1e12 } : options);
    const [partition, topic] = [random.pick([0, 12]), random.pick(['t', 'x'.repeat(249)])];
    forEachRecord(batch, 0, (record) => {
      writer.write(record, partition, topic);
      expected.push(Buffer.from(JSON.stringify(recordData(record, partition, topic))).toString('latin1'));
    });
  }
  output.flush();
  expect(Buffer.concat(chunks).toString('latin1').split('\n')).toEqual([...expected, '']);
});
