import { describe, expect, it } from 'vitest';
import { addressBytes, hostAddress, isLoopbackAddress, isLoopbackHost } from '../../src/base/ip-address.ts';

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

describe('loopback', () => {
  const verdicts = (host: string) => ({ isAddress: isLoopbackAddress(host), isHost: isLoopbackHost(host) });

  it.each([
    '127.0.0.1',
    '127.0.0.0',
    '127.255.255.255',
    '::1',
    '0:0:0:0:0:0:0:1',
    '::1%lo',
    '[::1]',
    '::ffff:127.0.0.1',
    '::FFFF:127.8.9.10',
    '[::ffff:7f00:1]',
  ])('%j is a loopback address', (host) => {
    expect(verdicts(host)).toEqual({ isAddress: true, isHost: true });
  });

  it.each(['localhost', 'LOCALHOST'])('%j is a loopback host, but not an address', (host) => {
    expect(verdicts(host)).toEqual({ isAddress: false, isHost: true });
  });

  it.each([
    '',
    '0.0.0.0',
    '::',
    '126.255.255.255',
    '128.0.0.1',
    '10.0.0.127',
    '127.1',
    '127.0.0.256',
    '127.0.0.1.1',
    '0127.0.0.1',
    '127.0.0.1:9092',
    ' 127.0.0.1',
    '127.example.com',
    '127.0.0.1.example.com',
    'localhost.example.com',
    'localhost.',
    'my-localhost',
    'app.localhost',
    '[localhost]',
    '[127.0.0.1]',
    '[::1',
    '[::1]:9092',
    '::11',
    '1::1',
    '7f00::1',
    '::127.0.0.1',
    '::ffff:10.0.0.1',
    '::ffff:127.example.com',
  ])('%j is not loopback', (host) => {
    expect(verdicts(host)).toEqual({ isAddress: false, isHost: false });
  });
});
