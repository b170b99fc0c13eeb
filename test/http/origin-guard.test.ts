import { expect, it } from 'vitest';
import { checkOrigin, hostName, type OriginPolicy } from '../../src/http/origin-guard.ts';

type Case = [title: string, policy: Partial<OriginPolicy>, method: string, headers: Record<string, string | undefined>];

const OWN = { origin: 'http://localhost:80' };
const FOREIGN = { origin: 'http://other.example' };
const LINK = { 'sec-fetch-site': 'cross-site', 'sec-fetch-dest': 'document' };
const IMAGE = { 'sec-fetch-site': 'same-site', 'sec-fetch-dest': 'image' };
const PROXIED = { publicUrl: new URL('https://ops.example/kafka') };

function verdict(...[, policy, method, given]: Case) {
  const headers: Case[3] = { host: 'localhost:80', ...given };
  return checkOrigin(
    { method, header: (name) => headers[name] },
    { isExpectedHost: (name) => name === 'localhost', foreignAccess: 'none', ...policy },
  );
}

it.each<Case>([
  ['a program', {}, 'POST', {}],
  ['an address that the user typed', {}, 'GET', { ...LINK, 'sec-fetch-site': 'none' }],
  ["the server's own page", { ownScheme: 'http' }, 'POST', OWN],
  ['a page at the public URL', PROXIED, 'POST', { host: 'OPS.example', origin: 'https://ops.example' }],
  ['a listed origin', { allowedOrigins: [FOREIGN.origin] }, 'POST', FOREIGN],
  ['any origin with *', { allowedOrigins: ['*'] }, 'POST', FOREIGN],
  ['a link, if links are allowed', { foreignAccess: 'links' }, 'GET', LINK],
  ['a foreign GET, if GET is allowed', { foreignAccess: 'get' }, 'GET', FOREIGN],
])('allows %s', (...row) => {
  expect(verdict(...row)).toBe('allowed');
});

it.each<Case>([
  ['another site', { ownScheme: 'http' }, 'GET', FOREIGN],
  ['another port', { ownScheme: 'http' }, 'POST', { origin: 'http://localhost:81' }],
  ['another scheme', { ownScheme: 'https' }, 'POST', OWN],
  ['a sandboxed page', { ownScheme: 'http' }, 'POST', { origin: 'null' }],
  ['its own origin, for a server without pages', {}, 'POST', OWN],
  ['an origin that begins like a listed one', { allowedOrigins: ['http://other'] }, 'POST', FOREIGN],
  ['a link', {}, 'GET', LINK],
  ['an image, if only links are allowed', { foreignAccess: 'links' }, 'GET', IMAGE],
  ['a form, if only links are allowed', { foreignAccess: 'links' }, 'POST', { ...LINK, ...FOREIGN }],
  ['a foreign POST, if only GET is allowed', { foreignAccess: 'get' }, 'POST', FOREIGN],
  ['a form whose Origin was removed', { foreignAccess: 'get' }, 'POST', LINK],
])('rejects the origin of %s', (...row) => {
  expect(verdict(...row)).toBe('foreign-origin');
});

it.each<Case>([
  ['a rebound name', { ownScheme: 'http' }, 'POST', { host: 'other.example', ...FOREIGN }],
  ['a rebound name, even with *', { allowedOrigins: ['*'], foreignAccess: 'get' }, 'GET', { host: 'other.example' }],
  ['another port of the public URL', PROXIED, 'GET', { host: 'ops.example:8443' }],
  ['a request without Host', {}, 'GET', { host: undefined }],
])('rejects the Host of %s', (...row) => {
  expect(verdict(...row)).toBe('unexpected-host');
});

it('takes the name out of a Host header', () => {
  const hosts = ['Example.COM:8080', 'localhost', '[::1]:80', '[::1]'];
  expect(hosts.map(hostName)).toEqual(['example.com', 'localhost', '::1', '::1']);
});
