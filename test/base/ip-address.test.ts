import { describe, expect, it } from 'vitest';
import { addressBytes, hostAddress } from '../../src/base/ip-address.ts';

describe('IP addresses', () => {
  it('are formatted as in Java', () => {
    const written: Readonly<Record<string, string>> = {
      '10.0.0.1': '10.0.0.1',
      '::1': '0:0:0:0:0:0:0:1',
      '::': '0:0:0:0:0:0:0:0',
      '2001:DB8::7': '2001:db8:0:0:0:0:0:7',
      '::ffff:10.0.0.1': '10.0.0.1',
      '::ffff:a00:1': '10.0.0.1',
      'not:an:address': 'not:an:address',
    };
    for (const [text, expected] of Object.entries(written)) expect(hostAddress(text), text).toBe(expected);
  });

  it.each([
    '',
    '1.2.3',
    '1.2.3.4.5',
    '1..2.3',
    '256.1.1.1',
    '1:2:3',
    '1::2::3',
    '1:2:3:4:5:6:7::8',
    ':1',
    '12345::',
    'g::',
  ])('rejects %j', (text) => {
    expect(() => addressBytes(text)).toThrow(RangeError);
  });
});
