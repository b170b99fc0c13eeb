/** The search skips a batch only if none of its records can match. */
import { describe, expect, it } from 'vitest';
import { neededText, RecordSearch } from '../../../src/client/consumer/record-search.ts';
import { buildBatch } from '../../../src/protocol/batch/batch-builder.ts';
import { readRecords } from '../../../src/protocol/batch/record.ts';
import { CODEC } from '../../../src/protocol/compression/compression.ts';

describe('the text that every match contains', () => {
  it.each([
    ['timeout', 'timeout'],
    ['^order 1$', 'order 1'],
    ['time.*orders', 'orders'],
    ['colou?r', 'colo'],
    ['ab+c', 'ab'],
    ['a|b', ''],
    ['\\d+', ''],
    ['x*', ''],
    ['err.*?timeout', 'timeout'],
    ['ab+?cde', 'cde'],
    ['colou??r', 'colo'],
    ['[ab]cd', ''],
    ['GET /orders/7', 'GET /orders/7'],
    ['a\\\\/b', ''],
  ])('of %s is %j', (source, expected) => {
    expect(neededText(new RegExp(source, 'u'))).toBe(expected);
  });
});

describe('a batch', () => {
  const values = ['a timeout of order 7', 'Über Maß', 'kelvin K', 'plain'];
  const headers = [{ key: 'trace', value: Buffer.from('xyz') }];
  const records = values.map((value) => ({
    key: Buffer.from('key'),
    value: Buffer.from(value),
    headers,
    timestamp: 1,
  }));

  it.each([CODEC.none, CODEC.gzip])('is skipped only if none of its records matches (codec %i)', (compression) => {
    const batch = buildBatch(records, { compression });
    const patterns = [
      /timeout/u,
      /TIMEOUT/i,
      /TIMEOUT/u,
      /maß/i,
      /maß/iu,
      /xyz/u,
      /trace/u,
      /order 8/u,
      /\d/u,
      /k/iu,
      /Ü/u,
    ];
    for (const pattern of patterns) {
      const search = new RecordSearch(pattern);
      const isThere = readRecords(batch).some((record) => search.matches(record));
      expect(isThere, String(pattern)).toBe(
        values.some((value) => pattern.test(value)) ||
          pattern.test('key') ||
          pattern.test('trace') ||
          pattern.test('xyz'),
      );
      if (isThere) expect(search.mayMatch(batch, 0), String(pattern)).toBe(true);
    }
    expect(new RecordSearch(/order 8/u).mayMatch(batch, 0)).toBe(false);
    expect(new RecordSearch(/ORDER 8/i).mayMatch(batch, 0)).toBe(false);
  });
});
