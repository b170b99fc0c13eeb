import { expect, it } from 'vitest';
import { instantOf, namedZone, offsetText, type TimeZone, zonedTimeText } from '../../src/base/time-zone.ts';

it.each([
  ['Asia/Kathmandu', '2026-01-31T12:00', '2026-01-31T12:00+05:45'],
  ['America/New_York', '2025-03-09T01:59', '2025-03-09T01:59-05:00'],
  ['America/New_York', '2025-03-09T02:30', '2025-03-09T03:30-04:00'],
  ['America/New_York', '2025-03-09T03:00', '2025-03-09T03:00-04:00'],
  ['Europe/Berlin', '2025-10-26T02:30', '2025-10-26T02:30+02:00'],
  ['Europe/Berlin', '2025-10-26T03:00', '2025-10-26T03:00+01:00'],
  ['UTC', '2026-01-31T12:00', '2026-01-31T12:00Z'],
])('reads a time in %s: %s is %s', (name, wall, expected) => {
  const zone = namedZone(name) as TimeZone;
  const ms = instantOf(Date.parse(`${wall}Z`), zone);
  expect([ms, offsetText(zone(ms))]).toEqual([Date.parse(expected), expected.slice(16)]);
});

it('knows no zone with an invalid name', () => {
  expect(namedZone('Mars/Olympus')).toBeUndefined();
});

it('prints a time beyond the range of Date as a number', () => {
  expect(zonedTimeText(9e15)).toBe('9000000000000000');
});
