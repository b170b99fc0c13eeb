import { expect, it } from 'vitest';
import { parseJdbcUrl } from '../../../../src/connect/connectors/jdbc/jdbc-url.ts';

it.each([
  ['jdbc:postgresql://db:6543/shop', { host: 'db', port: 6543, database: 'shop', user: 'u', sslMode: 'prefer' }],
  ['jdbc:postgresql://[::1]/a%20b', { host: '::1', port: 5432, database: 'a b' }],
  ['jdbc:postgresql:shop', { host: 'localhost', database: 'shop' }],
  ['jdbc:postgresql://db/', { database: 'u' }],
  ['jdbc:postgresql://db/s?user=v&password=a%26b=@c', { user: 'v', password: 'a&b=@c' }],
  ['jdbc:postgresql://db/s?currentSchema=a,b&stringtype=unspecified', { searchPath: 'a,b' }],
  ['jdbc:postgresql://db/s?ssl', { sslMode: 'verify-full' }],
  ['jdbc:postgresql://db/s?ssl=true&sslfactory=org.postgresql.ssl.NonValidatingFactory', { sslMode: 'require' }],
  [
    'jdbc:postgresql://db/s?ssl=true&sslmode=verify-ca&sslrootcert=/ca.pem',
    { sslMode: 'verify-ca', sslRootCert: '/ca.pem' },
  ],
])('reads %s', (url, expected) => {
  expect(parseJdbcUrl(url, 'u', 'p')).toMatchObject(expected);
});

it.each([
  ['jdbc:mysql://db/s?password=secret', "for 'mysql', run Java's"],
  ['postgres://u:secret@db/s', 'expected jdbc:postgresql:'],
  ['jdbc:postgresql://u:secret@db/s', 'as parameters'],
  ['jdbc:postgresql://a,b/s', 'several hosts'],
  ['jdbc:postgresql://db:70000/s', 'HOST:PORT'],
  ['jdbc:postgresql://db/s?options=secret', "'options' is not supported"],
  ['jdbc:postgresql://db/s?password=a&secret', '%26'],
  ['jdbc:postgresql://db/s?password=secret%', '%25'],
  ['jdbc:postgresql://db/s?sslmode=secret', 'sslmode must be'],
  ['jdbc:postgresql://db/s?sslfactory=my.Factory', 'Java class'],
  ['jdbc:postgresql://db/s?connectTimeout=soon', 'seconds'],
  ['jdbc:postgresql://db/s?user=', 'no user'],
])('rejects %s without repeating a secret', (url, message) => {
  expect(() => parseJdbcUrl(url, 'u')).toThrow(message);
  expect(() => parseJdbcUrl(url, 'u')).not.toThrow('secret');
});
