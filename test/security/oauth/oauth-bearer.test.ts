import { constants, createHmac, generateKeyPairSync, type KeyObject, sign } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { ListenerValues } from '../../../src/config/listener-values.ts';
import { verificationKeys } from '../../../src/security/oauth/jwt.ts';
import { OAuthBearerServer } from '../../../src/security/oauth/oauth-bearer-server.ts';
import { tokenValidator } from '../../../src/security/oauth/token-settings.ts';
import { certificate } from '../../support/certificates/certificates.ts';
import { tokenWorld } from '../sasl/support.ts';

type Claims = Readonly<Record<string, unknown>>;
const NOW = 1000;
const claims: Claims = { sub: 'alice', iat: NOW - 10, exp: NOW + 60, aud: ['kafka', 'x'], iss: 'https://id.test' };
const encoded = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url');
const unsigned = (body: Claims, alg = 'none'): string => `${encoded({ alg })}.${encoded(body)}.`;

const rsa = generateKeyPairSync('rsa', { modulusLength: 2048 });
const ec = generateKeyPairSync('ec', { namedCurve: 'P-256' });
const jwk = (key: KeyObject, kid: string) => ({ ...key.export({ format: 'jwk' }), kid });
const KEYS = JSON.stringify({ keys: [jwk(rsa.publicKey, 'r'), jwk(ec.publicKey, 'e'), { kty: 'oct', k: 'AAAA' }] });

function signed(body: Claims, { alg = 'RS256', kid = 'r' as string | undefined } = {}): string {
  const text = `${encoded({ alg, kid })}.${encoded(body)}`;
  const pss = alg.startsWith('PS') ? { padding: constants.RSA_PKCS1_PSS_PADDING, saltLength: 32 } : {};
  const key = { key: alg === 'ES256' ? ec.privateKey : rsa.privateKey, dsaEncoding: 'ieee-p1363' as const, ...pss };
  return `${text}.${sign('sha256', Buffer.from(text), key).toString('base64url')}`;
}

const URL = 'file:///keys.json';
const CHECKED = {
  'sasl.oauthbearer.jwks.endpoint.url': URL,
  'sasl.oauthbearer.expected.audience': 'kafka,other',
  'sasl.oauthbearer.expected.issuer': 'https://id.test',
};

function validator(keys: Readonly<Record<string, string>>, options: Readonly<Record<string, string>> = {}) {
  const { world, environment } = tokenWorld({ '/keys.json': KEYS }, `${URL}, https://id.test/keys`);
  const values = new ListenerValues(new Map(Object.entries(keys)), 'INSIDE');
  const validate = tokenValidator(values, new Map(Object.entries(options)), environment);
  return { world, validate };
}

const ALICE = { name: 'alice', expiresAtMs: (NOW + 60) * 1000 };
const INVALID = { status: 'invalid_token' };

describe('a signed token', () => {
  const { validate } = validator(CHECKED);

  it.each([
    ['RS256', 'r'],
    ['PS256', 'r'],
    ['ES256', 'e'],
    ['RS256', undefined],
  ])('is accepted with %s and key id %s', async (alg, kid) => {
    expect(await validate(signed(claims, { alg, kid }))).toEqual(ALICE);
  });

  it.each<[string, string]>([
    ['without a signature', unsigned(claims)],
    ['whose claims were changed', signed(claims).replace(/\..*\./, `.${encoded({ ...claims, sub: 'bob' })}.`)],
    ['of another key', signed(claims, { kid: 'e' })],
    ['of an unknown key', signed(claims, { kid: 'x' })],
    ['that has expired', signed({ ...claims, exp: NOW - 30 })],
    ['without exp', signed({ ...claims, exp: undefined })],
    ['without iat', signed({ ...claims, iat: undefined })],
    ['that is not valid yet', signed({ ...claims, nbf: NOW + 31 })],
    ['for another audience', signed({ ...claims, aud: 'x' })],
    ['for no audience', signed({ ...claims, aud: undefined })],
    ['of another issuer', signed({ ...claims, iss: 'https://evil.test' })],
    ['without a user', signed({ ...claims, sub: ' ' })],
    ['with an empty scope', signed({ ...claims, scope: '' })],
    ['with a scope twice', signed({ ...claims, scope: ['a', 'b', 'a'] })],
    ['that is malformed', 'a.b'],
  ])('%s is rejected', async (_what, token) => {
    expect(await validate(token)).toEqual(INVALID);
  });

  it.each([
    ['words', 'a b a'],
    ['a list', ['a', 'b']],
    ['an empty list', []],
  ])('may have a scope: %s', async (_what, scope) => {
    expect(await validate(signed({ ...claims, scope }))).toEqual(ALICE);
  });

  it('may have a fractional expiry time', async () => {
    expect(await validate(signed({ ...claims, exp: NOW + 60.123456 }))).toEqual({ ...ALICE, expiresAtMs: 1_060_123 });
  });

  it.each(['ed25519', 'ed448'])('may be signed with %s', async (type) => {
    const { publicKey, privateKey } = generateKeyPairSync(type as 'ed25519');
    const own = validator(CHECKED);
    own.world.files.set('/keys.json', JSON.stringify({ keys: [jwk(publicKey, 'd')] }));
    const text = `${encoded({ alg: 'EdDSA' })}.${encoded(claims)}`;
    const signature = sign(null, Buffer.from(text), privateKey).toString('base64url');
    expect(await own.validate(`${text}.${signature}`)).toEqual(ALICE);
    expect(
      await own.validate(`${encoded({ alg: 'EdDSA' })}.${encoded({ ...claims, sub: 'bob' })}.${signature}`),
    ).toEqual(INVALID);
  });

  it('cannot be verified with the public key as an HMAC secret', async () => {
    const text = `${encoded({ alg: 'HS256', kid: 'r' })}.${encoded(claims)}`;
    const mac = createHmac('sha256', rsa.publicKey.export({ type: 'spki', format: 'pem' })).update(text);
    expect(await validate(`${text}.${mac.digest('base64url')}`)).toEqual(INVALID);
  });

  it('honours a custom subject claim and the clock skew', async () => {
    const own = { 'sasl.oauthbearer.sub.claim.name': 'user', 'sasl.oauthbearer.clock.skew.seconds': '100' };
    const late = { ...claims, user: 'bob', exp: NOW - 99 };
    expect(await validator({ ...CHECKED, ...own }).validate(signed(late))).toMatchObject({ name: 'bob' });
  });

  it("is verified with the provider's keys, which are refreshed when stale or missing", async () => {
    const { world, validate: ask } = validator({
      ...CHECKED,
      'sasl.oauthbearer.jwks.endpoint.url': 'https://id.test/keys',
    });
    expect(await ask(signed(claims))).toEqual(INVALID);
    world.provided = KEYS;
    expect(await ask(signed(claims))).toEqual(INVALID);
    world.nowMs += 10_000;
    expect(await Promise.all([ask(signed(claims)), ask(signed(claims))])).toEqual([ALICE, ALICE]);
    expect(world.asked).toHaveLength(2);
    world.nowMs += 3_600_000;
    world.provided = 'nonsense';
    await ask(signed(claims));
    expect(await ask(signed({ ...claims, exp: 1e9 }))).toMatchObject({ name: 'alice' });
    expect(world.asked).toHaveLength(3);
    expect(world.warnings).toEqual([
      expect.stringMatching(
        /^Listener INSIDE keeps its previous signing keys: cannot refresh the keys from https:\/\/id.test\/keys.*JSON/,
      ),
    ]);
    expect(world.trusted).toBeUndefined();
  });

  it('does not wait for a refresh that an unknown key id triggered', async () => {
    const { world, validate: ask } = validator({
      ...CHECKED,
      'sasl.oauthbearer.jwks.endpoint.url': 'https://id.test/keys',
    });
    world.provided = KEYS;
    expect(await ask(signed(claims))).toEqual(ALICE);
    world.nowMs += 10_000;
    const provider = Promise.withResolvers<string>();
    world.provided = provider.promise;
    const other = ask(signed(claims, { kid: 'x' }));
    expect(await ask(signed(claims))).toEqual(ALICE);
    expect(world.asked).toHaveLength(2);
    provider.resolve(KEYS);
    expect(await other).toEqual(INVALID);
  });

  it('is verified with the previous keys while the provider has none', async () => {
    const { world, validate: ask } = validator({
      ...CHECKED,
      'sasl.oauthbearer.jwks.endpoint.url': 'https://id.test/keys',
    });
    world.provided = KEYS;
    expect(await ask(signed(claims))).toEqual(ALICE);
    world.nowMs += 3_600_000;
    world.provided = '{"keys":[]}';
    expect(await ask(signed({ ...claims, exp: 1e9 }))).toMatchObject({ name: 'alice' });
    expect(world.warnings).toEqual([expect.stringMatching(/https:\/\/id.test\/keys .*empty/)]);
  });

  it('is verified with keys from a provider whose CA the login module names', async () => {
    const authority = certificate('authority').cert;
    const { world, validate: ask } = validator(
      { ...CHECKED, 'sasl.oauthbearer.jwks.endpoint.url': 'https://id.test/keys' },
      { 'ssl.truststore.type': 'PEM', 'ssl.truststore.certificates': authority },
    );
    world.provided = KEYS;
    expect(await ask(signed(claims))).toEqual(ALICE);
    expect(world.trusted).toEqual([authority]);
  });
});

describe('when keys are unavailable', () => {
  it('no token is reported as invalid, because its client would give up', async () => {
    const { world, validate } = validator({ ...CHECKED, 'sasl.oauthbearer.jwks.endpoint.url': 'https://id.test/keys' });
    world.provided = 'nonsense';
    for (let i = 0; i < 2; i++) await expect(validate(signed(claims))).rejects.toThrow('JSON');
    expect(world.asked).toHaveLength(1);
    world.provided = KEYS;
    world.nowMs += 10_000;
    expect(await validate(signed(claims))).toEqual(ALICE);
  });

  it('the previous keys of a file stay in use, with one warning', async () => {
    const { world, validate } = validator(CHECKED);
    world.files.set('/keys.json', KEYS.slice(0, 100));
    for (let i = 0; i < 2; i++) expect(await validate(signed(claims))).toEqual(ALICE);
    expect(world.warnings).toHaveLength(1);
    world.files.set('/keys.json', '{"keys":[]}');
    expect(await validate(signed(claims))).toEqual(INVALID);
  });
});

describe('a key set', () => {
  const odd = [
    { kty: 'EC', crv: 'P-999', x: 'AA', y: 'AA' },
    { kty: 'RSA', e: 'AQAB' },
    { kty: 'AKP', alg: 'ML-DSA-44' },
  ];
  const setOf = (keys: readonly unknown[]): string => JSON.stringify({ keys });

  it('may contain unsupported keys among others', async () => {
    const { world, validate } = validator(CHECKED);
    world.files.set('/keys.json', setOf([...odd, ...JSON.parse(KEYS).keys]));
    expect(await validate(signed(claims))).toEqual(ALICE);
    expect(world.warnings).toEqual([]);
  });

  it('is rejected if all its keys are unsupported', () => {
    expect(() => verificationKeys(setOf(odd))).toThrow(/curve/);
  });
});

describe('a listener that validates signed tokens', () => {
  it.each([
    [{ 'sasl.oauthbearer.expected.audience': '' }, 'sasl.oauthbearer.expected.audience is not set'],
    [{ 'sasl.oauthbearer.jwks.endpoint.url': 'https://evil.test' }, 'cannot be accessed due to restrictions'],
  ])('rejects the configuration %j', (keys, message) => {
    expect(() => validator({ ...CHECKED, ...keys })).toThrow(message);
  });

  it("requires a JWKS URL with Kafka's validator class", () => {
    const name = 'org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler';
    const keys = { 'listener.name.inside.oauthbearer.sasl.server.callback.handler.class': name };
    expect(() => validator(keys)).toThrow('sasl.oauthbearer.jwks.endpoint.url is not set');
  });
});

describe('an unsigned token', () => {
  const options = { unsecuredValidatorRequiredScope: 'read write', unsecuredValidatorPrincipalClaimName: 'who' };
  const body = { who: 'alice', exp: NOW + 60, scope: ['write', 'read'] };

  it('is accepted for development, with a warning', async () => {
    const { validate, world } = validator({}, options);
    expect(world.warnings[0]).toMatch(/^Listener INSIDE accepts unsigned OAUTHBEARER tokens/);
    expect(await validate(unsigned(body))).toEqual(ALICE);
    expect(await validate(unsigned({ ...body, scope: 'read' }))).toEqual({
      status: 'insufficient_scope',
      scope: '[read, write]',
    });
  });

  it.each<[string, string]>([
    ['has expired', unsigned({ ...body, exp: NOW })],
    ['was issued in the future', unsigned({ ...body, iat: NOW + 1 })],
    ['has no user', unsigned({ ...body, who: undefined })],
    ['has another algorithm', unsigned(body, 'RS256')],
    ['is signed', `${unsigned(body)}AAAA`],
  ])('is rejected when it %s', async (_what, token) => {
    expect(await validator({}, options).validate(token)).toEqual(INVALID);
  });
});

describe('the exchange', () => {
  const server = () => new OAuthBearerServer(validator({}).validate);
  const token = unsigned({ sub: 'alice', exp: NOW + 60 });
  const say = async (message: string, end = server()) => end.evaluate(Buffer.from(message));

  it('authenticates the user of the token', async () => {
    const identity = { principal: { type: 'User', name: 'alice' }, expiresAtMs: ALICE.expiresAtMs };
    expect((await say(`n,,\x01auth=Bearer ${token}\x01\x01`)).identity).toEqual(identity);
    expect((await say(`n,a=alice,\x01traceId=1\x01auth=bearer ${token}\x01\x01`)).identity).toEqual(identity);
    expect((await say(`n,a=bob,\x01auth=Bearer ${token}\x01\x01`)).rejection).toMatch(
      /authorization id \(bob\) that is different from the token's principal name \(alice\)/,
    );
  });

  it('sends the error status, and rejects the client after its acknowledgement', async () => {
    const end = server();
    const told = await say('n,,\x01auth=Bearer x\x01\x01', end);
    expect([told.response.toString(), told.rejection]).toEqual(['{"status":"invalid_token"}', undefined]);
    expect((await say('\x01', end)).rejection).toBe('{"status":"invalid_token"}');
  });

  it.each(['', '\x01', 'n,,\x01\x01', `n,,\x01auth=Basic ${token}\x01\x01`])('rejects %j', async (message) => {
    expect((await say(message)).rejection).toBe('');
  });
});
