import { describe, expect, it } from 'vitest';
import { checkDays, checkHosts, checkUsers } from '../../../src/commands/certificates/names.ts';

describe('the hosts of a certificate', () => {
  it('may be names and addresses, in one word or several, each once', () => {
    expect(checkHosts(['kafka1.example.com,10.0.0.1', 'kafka1.example.com', '*.example.com', '::1'])).toEqual([
      'kafka1.example.com',
      '10.0.0.1',
      '*.example.com',
      '::1',
    ]);
  });

  it('are all ways to this machine where localhost is one', () => {
    expect(checkHosts(['localhost'])).toEqual(['localhost', '127.0.0.1', '::1']);
    expect(checkHosts(['box', 'localhost'])).toEqual(['box', 'localhost', '127.0.0.1', '::1']);
  });

  it.each(['kafka1:9092', 'http://kafka1', 'a b', '1.2.3', '10.0.0.256', '-a', '../a', 'a..b', 'münchen'])(
    'cannot be %s',
    (host) => {
      expect(() => checkHosts([host])).toThrow(`'${host}' is no host name or address`);
    },
  );

  it('cannot begin with the name of a folder that is something else', () => {
    expect(() => checkHosts(['authority'])).toThrow('no node can be named authority');
  });
});

describe('the users of certificates', () => {
  it('may have names of letters, digits and a few signs', () => {
    expect(checkUsers(['alice,bob', 'app-1@example.com'])).toEqual(['alice', 'bob', 'app-1@example.com']);
  });

  it.each(['../alice', 'alice,OU=nodes', 'a b', '.hidden', 'authority', 'nodes'])('cannot be %s', (user) => {
    expect(() => checkUsers([user])).toThrow(/cannot name a user|no user can be named/);
  });
});

it('certificates are valid for a day at least, and for ten years at most', () => {
  expect(checkDays(1)).toBe(1);
  expect(() => checkDays(0)).toThrow('certificates cannot be valid for 0 days');
  expect(() => checkDays(3651)).toThrow('certificates cannot be valid for 3651 days');
});
