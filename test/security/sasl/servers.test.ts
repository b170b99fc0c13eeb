import { expect, test } from 'vitest';
import { parseJaas } from '../../../src/security/sasl/jaas.ts';
import { PlainServer, plainUsers } from '../../../src/security/sasl/plain-server.ts';
import { clientProof, saltPassword } from '../../../src/security/sasl/scram.ts';
import { ScramClient } from '../../../src/security/sasl/scram-client.ts';
import {
  authMessage,
  clientFinal,
  clientFinalWithoutProof,
  readServerFirst,
} from '../../../src/security/sasl/scram-messages.ts';
import { type ScramAccount, ScramServer } from '../../../src/security/sasl/scram-server.ts';
import { accounts, credential, SHA_256 } from './support.ts';

const jaas = 'x required username="admin" password="no user" user_alice="alice-secret" user_="nameless";';
const plain = (message: string) => new PlainServer(plainUsers(parseJaas(jaas)[0]!)).evaluate(Buffer.from(message));

test('PLAIN takes only the user options of the JAAS configuration', () => {
  const alice = { principal: { type: 'User', name: 'alice' } };
  expect(plain('\0alice\0alice-secret').identity).toEqual(alice);
  expect(plain('alice\0alice\0alice-secret').identity).toEqual(alice);
  expect(plain('\0admin\0no user').identity).toBeUndefined();
});

test.each([
  ['\0alice\0wrong', 'Authentication failed: Invalid username or password'],
  ['\0bob\0alice-secret', 'Authentication failed: Invalid username or password'],
  ['\0__proto__\0x', 'Authentication failed: Invalid username or password'],
  ['\0\0nameless', 'Authentication failed: username not specified'],
  ['\0alice\0', 'Authentication failed: password not specified'],
  [
    'bob\0alice\0alice-secret',
    'Authentication failed: Client requested an authorization id that is different from username',
  ],
  ['alice', 'Invalid SASL/PLAIN response: expected 3 tokens, got 1'],
  ['a\0b\0c\0d\0e', 'Invalid SASL/PLAIN response: expected 3 tokens, got 4'],
])("PLAIN rejects %j with Kafka's message", (message, rejection) => {
  expect(plain(message)).toMatchObject({ rejection });
});

const random = { bytes: (size: number) => Buffer.alloc(size, 5), int: () => 0 };
const token: ScramAccount = {
  credential: credential('hmac'),
  principal: { type: 'User', name: 'owner', tokenAuthenticated: true },
  expiresAtMs: 5,
};
const known = accounts({ alice: credential('secret') }, token);
const server = () => new ScramServer({ mechanism: SHA_256, accounts: known, random, secret: 'cluster' });

async function logIn(username: string, password: string, isToken = false) {
  const client = new ScramClient({ mechanism: SHA_256, username, password, random, isToken });
  const end = server();
  const first = end.evaluate(Buffer.from(client.first));
  const last = end.evaluate(Buffer.from(await client.final(first.response.toString())));
  if (last.identity !== undefined) client.verify(last.response.toString());
  return last;
}

test('SCRAM accepts a correct password, and authenticates a delegation token as its owner', async () => {
  expect((await logIn('alice', 'secret')).identity?.principal).toEqual({ type: 'User', name: 'alice' });
  expect((await logIn('token-id', 'hmac', true)).identity).toMatchObject({
    principal: token.principal,
    expiresAtMs: 5,
  });
});

test('SCRAM rejects a wrong password, an unknown user and an unknown token alike, at the proof', async () => {
  const wrong = await logIn('alice', 'wrong');
  expect(wrong.rejection).toBe('');
  expect(await logIn('bob', 'secret')).toEqual(wrong);
  expect(await logIn('alice', 'secret', true)).toEqual(wrong);
  expect(await logIn('token-id', 'hmac')).toEqual(wrong);
});

test('SCRAM gives an unknown user a stable, unique salt', () => {
  const saltOf = (name: string) =>
    readServerFirst(
      server()
        .evaluate(Buffer.from(`n,,n=${name},r=abc`))
        .response.toString(),
    )?.salt.toString();
  expect(saltOf('bob')).toMatch(/^[0-9a-z]{20,27}$/);
  expect(saltOf('bob')).toBe(saltOf('bob'));
  expect(saltOf('bob')).not.toBe(saltOf('carol'));
});

test('SCRAM accepts a client that repeats its part of the nonce, as older versions of librdkafka do', async () => {
  const end = server();
  const first = end.evaluate(Buffer.from('n,,n=alice,r=abc')).response.toString();
  const { nonce, salt, iterations } = readServerFirst(first) ?? {};
  const withoutProof = clientFinalWithoutProof(`abc${nonce}`);
  const salted = await saltPassword(SHA_256, 'secret', { salt: salt!, iterations: iterations! });
  const proof = clientProof(SHA_256, salted, authMessage('n=alice,r=abc', first, withoutProof));
  expect(end.evaluate(Buffer.from(clientFinal(withoutProof, proof))).identity).toBeDefined();
});

test.each(['', 'n=alice', 'n,a=bob,n=alice,r=abc'])('SCRAM rejects %j immediately', (message) => {
  expect(server().evaluate(Buffer.from(message)).rejection).toBeDefined();
});
