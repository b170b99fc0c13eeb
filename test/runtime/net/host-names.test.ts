import { describe, expect, it } from 'vitest';
import {
  addressesOf,
  canonicalHostName,
  canonicalHostNames,
  isResolvable,
} from '../../../src/runtime/net/host-names.ts';

describe('a host name', () => {
  it('resolves to addresses in the format that sockets report', async () => {
    expect(await addressesOf('127.0.0.1')).toEqual(['127.0.0.1']);
    expect(await addressesOf('0:0:0:0:0:0:0:1')).toEqual(['::1']);
    expect(await addressesOf('::ffff:10.0.0.1')).toEqual(['10.0.0.1']);
    expect(await addressesOf('localhost')).toContain('127.0.0.1');
  });

  it('is its own canonical name if it does not resolve', async () => {
    expect(await addressesOf('no such host')).toEqual([]);
    expect(await isResolvable('no such host')).toBe(false);
    expect(await canonicalHostName('no such host')).toBe('no such host');
  });

  it('has one canonical name for each address', async () => {
    expect(await canonicalHostNames('127.0.0.1')).toEqual([await canonicalHostName('127.0.0.1')]);
    expect(await canonicalHostNames('no such host')).toEqual(['no such host']);
  });

  it('is canonicalized to the full name or the address', async () => {
    const full = await canonicalHostName('127.0.0.1');
    expect(full === '127.0.0.1' || (await addressesOf(full)).includes('127.0.0.1')).toBe(true);
  });
});
