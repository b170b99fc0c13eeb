/** An OIDC provider that signs everyone in at once. It checks the client's secret, the redirect URI and PKCE. */
import { createHash, generateKeyPairSync, randomUUID, sign } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

/** Like Google, this provider does not percent-decode them. */
const CLIENT = { clientId: 'kts-1.example.com', clientSecret: 'client+secret_1' };
const newKeys = () => generateKeyPairSync('ec', { namedCurve: 'P-256' });
const encode = (value: object) => Buffer.from(JSON.stringify(value)).toString('base64url');

export async function startProvider() {
  const keys = newKeys();
  const codes = new Map<string, URLSearchParams>();
  const next = { claims: {} as object, userInfo: {} as object, hasForeignKey: false };
  const idToken = (nonce: string | null) => {
    const iat = Math.floor(Date.now() / 1000);
    const claims = { iss: issuer, aud: CLIENT.clientId, sub: 'u1', iat, exp: iat + 600, nonce, ...next.claims };
    const content = `${encode({ alg: 'ES256' })}.${encode(claims)}`;
    const key = (next.hasForeignKey ? newKeys() : keys).privateKey;
    return `${content}.${sign('sha256', Buffer.from(content), { key, dsaEncoding: 'ieee-p1363' }).toString('base64url')}`;
  };
  const exchange = (form: URLSearchParams, authorization = ''): [number, object] => {
    const asked = codes.get(form.get('code') ?? '');
    if (authorization !== `Basic ${btoa(`${CLIENT.clientId}:${CLIENT.clientSecret}`)}`)
      return [401, { error: 'invalid_client' }];
    codes.delete(form.get('code') ?? '');
    const challenge = createHash('sha256')
      .update(form.get('code_verifier') ?? '')
      .digest('base64url');
    if (asked?.get('code_challenge') !== challenge || asked.get('redirect_uri') !== form.get('redirect_uri')) {
      return [400, { error: 'invalid_grant' }];
    }
    return [200, { access_token: 'access', token_type: 'Bearer', id_token: idToken(asked.get('nonce')) }];
  };
  const server = createServer(async (request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? '', issuer);
    const reply = (status: number, body: object) =>
      response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
    if (pathname === '/authorize') {
      const code = randomUUID();
      codes.set(code, searchParams);
      const query = new URLSearchParams({ code, state: searchParams.get('state') ?? '' });
      response.writeHead(302, { location: `${searchParams.get('redirect_uri')}?${query}` }).end();
    } else if (pathname === '/token')
      reply(...exchange(new URLSearchParams(await text(request)), request.headers.authorization));
    else if (pathname === '/keys') reply(200, { keys: [keys.publicKey.export({ format: 'jwk' })] });
    else if (pathname === '/userinfo') reply(200, { sub: 'u1', ...next.userInfo });
    else {
      reply(200, {
        issuer,
        authorization_endpoint: `${issuer}/authorize`,
        token_endpoint: `${issuer}/token`,
        userinfo_endpoint: `${issuer}/userinfo`,
        jwks_uri: `${issuer}/keys`,
        id_token_signing_alg_values_supported: ['ES256'],
      });
    }
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const issuer: string = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { options: { issuer, ...CLIENT }, next, [Symbol.asyncDispose]: () => server[Symbol.asyncDispose]() };
}
