import { expect, it } from 'vitest';
import { ClientSecret, type TokenRequest } from '../../../../../src/addons/dashboard/server/access/client-secret.ts';

const BOTH = ['client_secret_basic', 'client_secret_post'];
const ID = '1234-abc.apps.example.com';

const basic = ({ headers }: TokenRequest) => atob(headers['authorization']?.slice('Basic '.length) ?? '');

/** How each kind of provider reads the credentials. */
const READERS = {
  'decodes Basic': (request: TokenRequest) => new URLSearchParams(`v=${basic(request)}`).get('v'),
  'does not decode Basic': basic,
  'reads only the form': ({ body }: TokenRequest) => {
    const form = new URLSearchParams(body);
    return `${form.get('client_id')}:${form.get('client_secret')}`;
  },
};

it.each([
  ['decodes Basic', 'a+b/c= %41', [], 1],
  ['does not decode Basic', 'A-b_c.d~', BOTH, 1],
  ['does not decode Basic', 'a+b/c=', [], 2],
  ['reads only the form', 'a+b/c=', BOTH, 3],
  ['reads only the form', 'a+b/c=', ['client_secret_post'], 1],
] as const)('authenticates at a provider that %s with the secret %s', async (kind, secret, supported, attempts) => {
  const client = new ClientSecret(ID, secret);
  let requests = 0;
  const exchange = () =>
    client.send({ headers: {}, body: 'code=1' }, supported, async (request) => {
      requests++;
      const isAccepted = READERS[kind](request) === `${ID}:${secret}`;
      return { status: isAccepted ? 200 : 400, text: '{"error": "invalid_client"}', retryAfterMs: undefined };
    });
  expect([(await exchange()).status, requests]).toEqual([200, attempts]);
  expect([(await exchange()).status, requests]).toEqual([200, attempts + 1]);
});

it('does not repeat a request whose code is rejected', async () => {
  const responses = [400, 200].map((status) => ({
    status,
    text: '{"error":"invalid_grant"}',
    retryAfterMs: undefined,
  }));
  const response = await new ClientSecret(ID, 's').send(
    { headers: {}, body: '' },
    BOTH,
    async () => responses.shift()!,
  );
  expect(response.status).toBe(400);
});
