import { expect, it } from 'vitest';
import { BasicAuth } from '../../src/security/basic-auth.ts';

const authOf = (entry: string) => new BasicAuth('users', new Map([['ann', entry]]), ['*']);
const header = (userInfo: string) => `Basic ${Buffer.from(userInfo).toString('base64')}`;

it.each([
  'password',
  'OBF:1v2j1uum1xtv1zej1zer1xtn1uvk1v1v',
  'MD5:5f4dcc3b5aa765d61d8327deb882cf99,admin',
  'MD:SHA-256:5E884898DA28047151D0E56F8DC6292773603D0D6AABBDD62A11EF721D1542D8',
])('accepts only the password that %s stands for', (entry) => {
  const auth = authOf(entry);
  expect(auth.check(header('ann:password'))).toBe('allowed');
  const wrong = [header('ann:passwor'), header('bob:password'), header('ann:'), header(':'), 'Bearer x', undefined];
  expect(new Set(wrong.map((authorization) => auth.check(authorization)))).toEqual(new Set(['unauthenticated']));
});

it.each(['', ',admin', 'CRYPT:adpexzg3FUZAk', '$2y$05$abc', '{SHA}abc=', 'MD5:1234', 'OBF:!'])(
  'rejects the entry "%s" instead of taking it as a password',
  (entry) => expect(() => authOf(entry)).toThrow("the password of user 'ann'"),
);
