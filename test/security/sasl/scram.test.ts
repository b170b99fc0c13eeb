import { expect, test } from 'vitest';
import {
  clientProof,
  hmac,
  isProofOf,
  SCRAM_MECHANISMS,
  type ScramMechanism,
  saltPassword,
  scramKeys,
  scramMechanism,
} from '../../../src/security/sasl/scram.ts';
import { ScramClient } from '../../../src/security/sasl/scram-client.ts';
import {
  authMessage,
  clientFinal,
  clientFirst,
  readClientFinal,
  readClientFirst,
  readServerFinal,
  readServerFirst,
  serverFinal,
  serverFirst,
} from '../../../src/security/sasl/scram-messages.ts';

const SHA_256 = scramMechanism('SCRAM-SHA-256') as ScramMechanism;
const random = { bytes: (size: number) => Buffer.alloc(size, 7), int: () => 0 };

// The example of RFC 7677.
const RFC = {
  first: 'n,,n=user,r=rOprNGfwEbeRWgbNEkqO',
  server: 'r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096',
  final: 'c=biws,r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=',
  serverFinal: 'v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=',
};

test('proofs and signatures match the RFC', async () => {
  const first = readClientFirst(RFC.first);
  const server = readServerFirst(RFC.server);
  const final = readClientFinal(RFC.final);
  if (first === undefined || server === undefined || final === undefined) throw new Error('a message was not read');
  const signed = authMessage(first.bare, RFC.server, final.withoutProof);
  const salted = await saltPassword(SHA_256, 'pencil', server);
  const keys = scramKeys(SHA_256, salted);
  expect(clientFinal(final.withoutProof, clientProof(SHA_256, salted, signed))).toBe(RFC.final);
  expect(serverFinal(hmac(SHA_256, keys.serverKey, signed))).toBe(RFC.serverFinal);
  expect(isProofOf(SHA_256, keys.storedKey, { proof: final.proof, authMessage: signed })).toBe(true);
  expect(isProofOf(SHA_256, keys.storedKey, { proof: final.proof, authMessage: `${signed}.` })).toBe(false);
  expect(isProofOf(SHA_256, keys.storedKey, { proof: final.proof.subarray(1), authMessage: signed })).toBe(false);
});

test('a name may have non-ASCII letters', () => {
  const { message } = clientFirst({ username: 'jörg 李', nonce: 'xyz' });
  expect(readClientFirst(message)).toMatchObject({ username: 'jörg 李' });
});

test('a name may have commas and equals signs', () => {
  const { message } = clientFirst({ username: 'a=b,c', nonce: 'xyz', isToken: true });
  expect(message).toBe('n,,n=a=3Db=2Cc,r=xyz,tokenauth=true');
  expect(readClientFirst(message)).toMatchObject({
    username: 'a=b,c',
    nonce: 'xyz',
    isToken: true,
    authorizationId: '',
  });
  expect(readClientFirst('n,a=o,n=u,r=x,other=1')).toMatchObject({ authorizationId: 'o', isToken: false });
});

test.each(['', 'n=u,r=x', 'y,,n=u,r=x', 'n,,n=u', 'n,,n=a=b,r=x', 'n,,n=,r=x', 'n,,n=u,r=x,', 'n,,n=u,r=x y'])(
  '%j is not a valid client-first message',
  (message) => {
    expect(readClientFirst(message)).toBeUndefined();
  },
);

test('invalid messages parse as undefined', () => {
  expect(readServerFirst('r=x,s=AA=A,i=1')).toBeUndefined();
  expect(readServerFirst('r=x,s=AAAA')).toBeUndefined();
  expect(readClientFinal('c=biws,r=x')).toBeUndefined();
  expect(readServerFinal('x=1')).toBeUndefined();
  expect(readServerFinal('e=invalid-proof')).toEqual({ error: 'invalid-proof' });
});

test.each(SCRAM_MECHANISMS)('a client authenticates with $name, and detects an impostor server', async (mechanism) => {
  const client = new ScramClient({ mechanism, username: 'alice', password: 'secret', random });
  const first = readClientFirst(client.first);
  const credential = { salt: Buffer.from('salt'), iterations: 4096 };
  const keys = scramKeys(mechanism, await saltPassword(mechanism, 'secret', credential));
  const server = serverFirst({ nonce: `${first?.nonce}server`, ...credential });
  const final = readClientFinal(await client.final(server));
  const signed = authMessage(first?.bare ?? '', server, final?.withoutProof ?? '');
  expect(isProofOf(mechanism, keys.storedKey, { proof: final?.proof ?? Buffer.alloc(0), authMessage: signed })).toBe(
    true,
  );
  client.verify(serverFinal(hmac(mechanism, keys.serverKey, signed)));
  expect(() => client.verify(serverFinal(hmac(mechanism, keys.storedKey, signed)))).toThrow('did not prove');
  expect(() => client.verify('e=other-error')).toThrow('SCRAM error other-error');
});

test('a client rejects too few or too many iterations, and a foreign nonce', async () => {
  const client = new ScramClient({ mechanism: SHA_256, username: 'alice', password: 'secret', random });
  const nonce = `${readClientFirst(client.first)?.nonce}more`;
  const salt = Buffer.from('salt');
  await expect(client.final(serverFirst({ nonce, salt, iterations: 4095 }))).rejects.toThrow(
    'requested 4095 iterations',
  );
  await expect(client.final(serverFirst({ nonce, salt, iterations: 1e9 }))).rejects.toThrow('iterations');
  await expect(client.final(serverFirst({ nonce: 'x', salt, iterations: 4096 }))).rejects.toThrow('does not match');
  await expect(client.final('hello')).rejects.toThrow('invalid SCRAM message');
});
