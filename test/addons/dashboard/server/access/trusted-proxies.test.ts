import { expect, it } from 'vitest';
import { clientAddress, isValidProxy } from '../../../../../src/addons/dashboard/server/access/trusted-proxies.ts';

const PROXIES = ['10.42.0.0/16', 'fd00::/8', '127.0.0.1'];

it.each([
  ['127.0.0.1', '192.0.2.1:50000', '192.0.2.1'],
  ['::ffff:10.42.7.1', '[2001:db8::1]:50000', '2001:db8:0:0:0:0:0:1'],
  ['fd12::1', '2001:db8::1', '2001:db8:0:0:0:0:0:1'],
  ['10.42.0.1', '198.51.100.1, 192.0.2.1, 10.42.9.9:443', '192.0.2.1'],
  ['10.43.0.1', '192.0.2.1', '10.43.0.1'],
  ['10.42.0.1', '192.0.2.1, unknown', '10.42.0.1'],
  ['10.42.0.1', '', '10.42.0.1'],
])('finds the client of %s with X-Forwarded-For %j', (peer, forwardedFor, client) => {
  expect(clientAddress(peer, forwardedFor, PROXIES)).toBe(client);
});

it('accepts only addresses and ranges as proxies', () => {
  expect([...PROXIES, 'proxy', '10.0.0.0/33', '10.0.0/8', '::/129', '10.0.0.1/'].filter(isValidProxy)).toEqual(PROXIES);
});
