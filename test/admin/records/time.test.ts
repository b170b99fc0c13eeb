import { describe, expect, it } from 'vitest';
import { parseDateTime, parseTime } from '../../../src/admin/records/time.ts';
import { namedZone } from '../../../src/base/time-zone.ts';

const NOW = Date.parse('2026-01-31T12:00:00Z');

describe('relative times', () => {
  it('reads a time of day as its latest occurrence in local time', () => {
    const clock = (ms: number) => new Date(ms).toTimeString().slice(0, 5);
    expect(parseTime(clock(NOW - 3_600_000), NOW)).toBe(NOW - 3_600_000);
    // A time of day that is still ahead today means yesterday.
    expect(parseTime(clock(NOW + 3_600_000), NOW)).toBe(NOW - 23 * 3_600_000);
    expect(parseTime('2026-01-31 09:30', NOW)).toBe(Date.parse('2026-01-31T09:30'));
  });

  it.each([
    ['today', '2025-10-26T00:00+02:00'],
    ['yesterday', '2025-10-25T00:00+02:00'],
    ['11:59:30.250', '2025-10-26T11:59:30.250+01:00'],
    ['23:00', '2025-10-25T23:00+02:00'],
    ['18:30+08:00', '2025-10-26T18:30+08:00'],
    ['2025/10/26 01:00', '2025-10-26T01:00+02:00'],
  ])('reads %s in another zone, on the day when its clocks go back', (text, expected) => {
    expect(parseTime(text, Date.parse('2025-10-26T12:00+01:00'), namedZone('Europe/Berlin'))).toBe(
      Date.parse(expected),
    );
  });
});

describe('parseDateTime', () => {
  it.each([
    '2026-01-31T12:00:00.000Z',
    '2026-01-31t12:00z',
    '2026-01-31 12:00',
    '2026/1/31 12:00:00 UTC',
    '2026-01-31 13:00:00+01',
    '2026-01-31T17:30:00,000123+0530',
    '2026-01-31T13:00+01:00[Europe/Berlin]',
    '2026-01-31 20:00:00.000 UTC+8',
    '2026-01-31 08:30:00 UTC-3:30',
    '2026-01-31 13:00:00:000+01:00',
    '2026-01-31T08:30:00.000000-03:30',
    '2026-01-30T24:00-12:00',
    'Sat, 31 Jan 2026 12:00:00 GMT',
    'January 31, 2026 12:00 PM',
    'Sat Jan 31 12:00:00 UTC 2026',
    'Sat Jan 31 2026 13:00:00 GMT+0100 (Central European Standard Time)',
    `${NOW}`,
    `@${NOW / 1000}`,
  ])('accepts %s', (text) => {
    expect(parseDateTime(text, 'utc')).toBe(NOW);
  });

  it.each([
    '01.12.2026',
    '01/12/2026',
    '12-01-26',
    'batch 7',
    '7',
    '2026',
    '20260131',
    '1700000000',
    '2026-02-30',
    '2026-02-30T00:00:00.000Z',
    '2026-02-00T00:00:00Z',
    '2026-01-31T12:00+24:00',
    '2026-13-01',
    '2026-01-31 25:00',
    '2026-01-31 13:00 PM',
    '2026-01-31 12:00 CST',
    '31 Foo 2026',
    '',
  ])('rejects %j', (text) => {
    expect(parseDateTime(text, 'utc')).toBeUndefined();
  });

  it.each([0, NOW, 253_402_300_800_000, 8.64e15])('reads back the exported form of %d', (ms) => {
    expect(parseDateTime(new Date(ms).toISOString(), 'local')).toBe(ms);
  });
});
