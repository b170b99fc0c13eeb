import { describe, expect, it } from 'vitest';
import { checkDays, checkHosts, checkUsers } from '../../../src/commands/certificates/check-options.ts';

describe('certificate hosts', () => {
  it('accept names and addresses, comma-separated or repeated, and drop duplicates', () => {
    expect(checkHosts(['kafka1.example.com,10.0.0.1', 'kafka1.example.com', '*.example.com', '::1'])).toEqual([
      'kafka1.example.com',
      '10.0.0.1',
      '*.example.com',
      '::1',
    ]);
  });

  it('include the loopback addresses with localhost', () => {
    expect(checkHosts(['localhost'])).toEqual(['localhost', '127.0.0.1', '::1']);
    expect(checkHosts(['box', 'localhost'])).toEqual(['box', 'localhost', '127.0.0.1', '::1']);
  });

  it.each(['kafka1:9092', 'http://kafka1', 'a b', '1.2.3', '10.0.0.256', '-a', '../a', 'a..b', 'münchen'])(
    'reject %s',
    (host) => {
      expect(() => checkHosts([host])).toThrow(`invalid host name or address '${host}'`);
    },
  );

  it('reject a reserved first name', () => {
    expect(() => checkHosts(['authority'])).toThrow('is reserved');
  });
});

describe('certificate users', () => {
  it('accept letters, digits and a few symbols', () => {
    expect(checkUsers(['alice,bob', 'app-1@example.com'])).toEqual(['alice', 'bob', 'app-1@example.com']);
  });

  it.each(['../alice', 'alice,OU=nodes', 'a b', '.hidden', 'authority', 'nodes'])('reject %s', (user) => {
    expect(() => checkUsers([user])).toThrow(/invalid user name|is reserved/);
  });
});

it('the validity period is between one day and ten years', () => {
  expect(checkDays(1)).toBe(1);
  expect(() => checkDays(0)).toThrow('invalid --days 0');
  expect(() => checkDays(3651)).toThrow('invalid --days 3651');
});
