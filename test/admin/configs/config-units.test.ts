/** Durations and sizes in config values. */
import { expect, it } from 'vitest';
import { expandUnit, withUnit } from '../../../src/admin/configs/config-units.ts';

it.each([
  ['retention.ms', '7d', '604800000'],
  ['segment.ms', '1h30m', '5400000'],
  ['offsets.retention.minutes', '2h', '120'],
  ['retention.bytes', '1.5GiB', '1610612736'],
  ['retention.bytes', '100 MB', '100000000'],
  ['producer_byte_rate', '1kib', '1024'],
  ['retention.ms', '-1', '-1'],
  ['flush.ms', '9223372036854775807', '9223372036854775807'],
  ['retention.ms', '1GiB', '1GiB'],
  ['cleanup.policy', '7d', '7d'],
])('expands %s=%s to %s', (key, value, expanded) => expect(expandUnit(key, value)).toBe(expanded));

it.each([
  ['retention.bytes', '1G', 'write 1GiB'],
  ['offsets.retention.minutes', '90s', 'whole number of minutes'],
  ['retention.bytes', '99999999TiB', 'too large'],
])('rejects %s=%s', (key, value, reason) => expect(() => expandUnit(key, value)).toThrow(reason));

it('abbreviates only exact multiples', () => {
  expect(['604800000', '90000', '1500', '0', '-1'].map((ms) => withUnit('retention.ms', ms))).toEqual([
    '7d',
    '90s',
    '1500',
    '0',
    '-1',
  ]);
  expect(withUnit('segment.bytes', '1073741824')).toBe('1GiB');
});
