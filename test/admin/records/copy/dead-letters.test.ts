import { expect, it } from 'vitest';
import { originalTopicsOf } from '../../../../src/admin/records/copy/dead-letters.ts';

it.each([
  'kafka_dlt-original-topic',
  'kafka_original-topic',
  'x-original-topic',
  '__streams.errors.topic',
  '__connect.errors.topic',
  '__dlq.errors.topic',
])('reads the original topic from the header %s', (key) => {
  const headers = [Buffer.from('orders'), Buffer.alloc(0), null].map((value) => ({ key, value }));
  expect(originalTopicsOf({ headers: [...headers, { key: 'topic', value: Buffer.from('other') }] })).toEqual([
    'orders',
  ]);
});
