import { describe, expect, it } from 'vitest';
import { addressRange } from '../../src/base/address-range.ts';

const HOSTS = [
  ...['10.0.0.0', '10.0.0.1', '10.255.255.255', '11.0.0.0', '255.255.255.255'],
  ...['0:0:0:0:0:0:0:1', '2001:db8:0:0:0:0:0:1', '2001:db9:0:0:0:0:0:1', 'fe80:0:0:0:0:0:0:1%eth0', 'host'],
];

/** The HOSTS that each range contains according to Kafka. */
const RANGES: Readonly<Record<string, string>> = {
  '10.0.0.0/8': '1110000000',
  '10.1.2.3/8': '1110000000',
  '10.0.0.0/0': '1111100000',
  '10.0.0.0/32': '1000000000',
  '10.0.0.0/31': '1100000000',
  '010.0.0.0/08': '1110000000',
  '::/0': '0000011110',
  'fe80::/10': '0000000010',
  'fe80::1%eth0/64': '0000000010',
  '2001:DB8::/032': '0000001000',
  '2001:db8::1/128': '0000001000',
  '[::1]/128': '0000010000',
  '::1/+128': '0000010000',
  '::1.2.3.4/128': '0000000000',
  '1:2:3:4:5:6:7::/64': '0000000000',
};

/** Kafka's messages for invalid ranges. */
const REFUSED: Readonly<Record<string, string>> = {
  '10.0.0.0/99': 'Value [99] not in range [0,32]',
  '256.0.0.0/8': 'Value [256] not in range [0,255]',
  '10.0.0/8': 'Could not parse [10.0.0/8]',
  '10.0.0.0/008': 'Could not parse [10.0.0.0/008]',
  ' 10.0.0.0/8': 'Could not parse [ 10.0.0.0/8]',
  'a/b': 'Could not parse [a/b]',
  '2001:db8::/129': 'Could not parse [2001:db8::/129] - prefix length must be between 0 and 128',
  '::1/-1': 'Could not parse [::1/-1] - prefix length must be between 0 and 128',
  '::1/128/3': 'Could not parse [::1/128/3] - invalid prefix length',
  '2001:db8::/': 'Could not parse [2001:db8::/] - invalid prefix length',
  '::ffff:10.0.0.0/104': 'Could not parse [::ffff:10.0.0.0] - not an IPv6 address',
  '1:2:3:4:5:6:7:8:9/32': 'Could not parse [1:2:3:4:5:6:7:8:9]',
  '1::2::3/64': 'Could not parse [1::2::3]',
  '12345::/16': 'Could not parse [12345::]',
  'host:1/2': 'Could not parse [host:1]',
  ':/8': 'Could not parse [:]',
};

describe('address ranges', () => {
  it.each(Object.entries(RANGES))('%s contains the same hosts as in Kafka', (text, expected) => {
    const range = addressRange(text);
    expect(HOSTS.map((host) => (range.contains(host) ? 1 : 0)).join('')).toBe(expected);
  });

  it.each(Object.entries(REFUSED))("%s is rejected with Kafka's message", (text, message) => {
    expect(() => addressRange(text)).toThrow(new RangeError(message));
  });
});
