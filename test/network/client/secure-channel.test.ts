/** TLS and SASL connections to servers that behave like Apache Kafka's listeners, and the errors when they fail. */
import { once } from 'node:events';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { createServer as createTlsServer, type TlsOptions } from 'node:tls';
import { afterEach, describe, expect, it } from 'vitest';
import { api } from '../../../src/network/api.ts';
import { LinkError } from '../../../src/network/client/link.ts';
import { NetworkClient } from '../../../src/network/client/network-client.ts';
import { secureChannel } from '../../../src/network/client/secure-channel.ts';
import { FrameReader } from '../../../src/network/frame-reader.ts';
import { decodeMessage } from '../../../src/protocol/codec.ts';
import { decodeRequestHeader, encodeResponseFrame } from '../../../src/protocol/frames.ts';
import { apiVersionsResponse } from '../../../src/protocol/messages/api-versions.ts';
import { metadataRequest, metadataResponse } from '../../../src/protocol/messages/metadata.ts';
import { saslAuthenticateRequest, saslAuthenticateResponse } from '../../../src/protocol/messages/sasl-authenticate.ts';
import { saslHandshakeResponse } from '../../../src/protocol/messages/sasl-handshake.ts';
import { nodeRuntime } from '../../../src/runtime/node/node-runtime.ts';
import type { ClientTls } from '../../../src/runtime/runtime.ts';
import { bearerLogin } from '../../../src/security/oauth/token-login.ts';
import { plainLogin, type SaslLogin, TokenError } from '../../../src/security/sasl/client-login.ts';
import { certificate } from '../../support/certificates/certificates.ts';

const METADATA = api(metadataRequest, metadataResponse);
const [API_VERSIONS, HANDSHAKE, AUTHENTICATE] = [18, 17, 36];
const APIS = [3, HANDSHAKE, API_VERSIONS, AUTHENTICATE].map((apiKey) => ({ apiKey, minVersion: 0, maxVersion: 1 }));

let server: Server;
/** The requested API keys, in order. */
let asked: number[] = [];
let sessionLifetimeMs = 0;
let handshakeCode = 0;

function answer(frame: Buffer): Buffer {
  const { apiKey, apiVersion: version, correlationId, bodyStart } = decodeRequestHeader(frame);
  asked.push(apiKey);
  if (apiKey === API_VERSIONS) {
    return encodeResponseFrame(apiVersionsResponse, version, correlationId, { errorCode: 0, apiKeys: APIS });
  }
  if (apiKey === HANDSHAKE) {
    const body = { errorCode: handshakeCode, mechanisms: ['PLAIN', 'SCRAM-SHA-512'] };
    return encodeResponseFrame(saslHandshakeResponse, version, correlationId, body);
  }
  if (apiKey === AUTHENTICATE) {
    const { authBytes } = decodeMessage(saslAuthenticateRequest, version, frame.subarray(bodyStart));
    const isRight = Buffer.from(authBytes).toString() === '\0alice\0alice-secret';
    const body = {
      errorCode: isRight ? 0 : 58,
      errorMessage: isRight ? null : 'Authentication failed: Invalid username or password',
      authBytes: Buffer.alloc(0),
      sessionLifetimeMs,
    };
    return encodeResponseFrame(saslAuthenticateResponse, version, correlationId, body);
  }
  return encodeResponseFrame(metadataResponse, version, correlationId, { brokers: [], topics: [] });
}

function serve(socket: Socket): void {
  const frames = new FrameReader({ maxBytes: 10_000, reserve: () => true, allocate: Buffer.alloc });
  socket.on('error', () => socket.destroy());
  socket.on('data', (bytes: Buffer) => {
    frames.push(bytes);
    for (let frame = frames.next(); frame !== null; frame = frames.next()) socket.write(answer(frame));
    frames.keep();
  });
}

async function listening(made: Server): Promise<void> {
  server = made.listen(0, '127.0.0.1');
  await once(server, 'listening');
}

/** How far the clock is ahead. */
let passedMs = 0;
const clock = { ...nodeRuntime.clock, monotonicMs: () => nodeRuntime.clock.monotonicMs() + passedMs };
const runtime = { ...nodeRuntime, clock };

const withTls = (options: TlsOptions) => listening(createTlsServer(options, serve));

function client(options: { readonly tls?: ClientTls; readonly login?: SaslLogin }, host = 'localhost') {
  const { port } = server.address() as AddressInfo;
  const times = { connectTimeoutMs: 30_000, requestTimeoutMs: 30_000 };
  const network = new NetworkClient({
    runtime,
    security: secureChannel({ ...options, tls: options.tls && (() => options.tls as ClientTls) }),
    clientId: 't',
    ...times,
  });
  return () => network.connect({ host, port });
}

const connected = (...options: Parameters<typeof client>) => client(...options)();

const ca = certificate('authority').cert;
const alice = plainLogin({ username: 'alice', password: 'alice-secret' });

afterEach(() => {
  server.close();
  asked = [];
  passedMs = 0;
  sessionLifetimeMs = 0;
  handshakeCode = 0;
});

describe('a connection with TLS', () => {
  it('is encrypted and carries SASL authentication', async () => {
    await withTls(certificate('node'));
    const link = await connected({ tls: { ca }, login: alice });
    expect((await link.send(METADATA, 1, { topics: [] }, 30_000)).topics).toEqual([]);
    link.close();
    expect(asked).toEqual([API_VERSIONS, HANDSHAKE, AUTHENTICATE, 3]);
  });

  it.each([
    ['expired', { ca }, 'has expired'],
    ['elsewhere', { ca }, 'certificate is not for localhost, but for DNS:'],
    ['untrusted', { ca }, 'does not trust'],
    ['node', {}, 'does not trust'],
    ['calling', { ca: certificate('calling').cert }, 'does not allow serverAuth'],
    ['rsa1024', { ca: certificate('legacy-root').cert }, 'was rejected: EE certificate key too weak'],
    ['sha1', { ca: certificate('legacy-root').cert }, 'was rejected: CA signature digest algorithm too weak'],
  ])('fails permanently with the certificate %s and %j', async (name, tls, reason) => {
    await withTls({ ...certificate(name), ciphers: 'DEFAULT:@SECLEVEL=0' });
    const failure = connected({ tls });
    await expect(failure).rejects.toMatchObject({ isRefused: true, hint: expect.any(String) });
    await expect(failure).rejects.toThrow(reason);
  });

  it('reports that the broker requires a certificate', async () => {
    await withTls({ ...certificate('node'), ca, requestCert: true, rejectUnauthorized: true });
    await expect(connected({ tls: { ca } })).rejects.toMatchObject({
      isRefused: true,
      reason: 'the client certificate is missing or was rejected (TLS alert certificate_required)',
    });
    // Before TLS 1.3, OpenSSL has no specific alert for this.
    await expect(connected({ tls: { ca, maxVersion: 'TLSv1.2' } })).rejects.toMatchObject({
      isRefused: true,
      reason: expect.stringContaining('a client certificate is required'),
    });
    const link = await connected({ tls: { ca, ...certificate('client') } });
    expect(link.isOpen).toBe(true);
    link.close();
  });

  it('recognises a plaintext listener that closes the connection at the ClientHello', async () => {
    await listening(createServer((socket) => socket.once('data', () => socket.resetAndDestroy())));
    const connect = client({ tls: { ca } });
    await expect(connect()).rejects.toMatchObject({ speaks: undefined });
    await expect(connect()).rejects.toMatchObject({ reason: 'it does not use TLS', speaks: 'plaintext' });
  });
});

describe('SASL authentication', () => {
  it("reports a rejection with the broker's message and without the password", async () => {
    await listening(createServer(serve));
    const failure = connected({ login: plainLogin({ username: 'alice', password: 'bob-secret' }) });
    await expect(failure).rejects.toMatchObject({
      isRefused: true,
      brokerMessage: 'Authentication failed: Invalid username or password',
      message: expect.not.stringContaining('bob-secret'),
    });
  });

  it.each([
    ['never', true],
    ['scheduled', false],
  ] as const)(
    'names the identity provider and not the broker when a token fails (retry: %s)',
    async (retry, isRefused) => {
      await listening(createServer(serve));
      const message = 'identity provider https://id.test failed';
      const login = bearerLogin(() => Promise.reject(new TokenError(message, { hint: '', retry })));
      await expect(connected({ login })).rejects.toMatchObject({ message, isRefused, tokenRetry: retry });
    },
  );

  it('rejects a delegation token whose session expires immediately', async () => {
    await listening(createServer(serve));
    await expect(connected({ login: { ...alice, isToken: true } })).rejects.toMatchObject({
      isRefused: true,
      message: expect.stringContaining('the delegation token has expired'),
    });
    sessionLifetimeMs = 60_000;
    await connected({ login: { ...alice, isToken: true } });
  });

  it.each([
    [33, 'SASL mechanism PLAIN is not enabled; enabled mechanisms: PLAIN, SCRAM-SHA-512'],
    [34, 'this listener does not use SASL'],
  ])('fails if the handshake returns error %i', async (code, reason) => {
    handshakeCode = code;
    await listening(createServer(serve));
    await expect(connected({ login: alice })).rejects.toMatchObject({ isRefused: true, reason });
    expect(asked).toEqual([API_VERSIONS, HANDSHAKE]);
  });

  it('is repeated before the session expires, while requests wait', async () => {
    sessionLifetimeMs = 3_600_000;
    await listening(createServer(serve));
    const link = await connected({ login: alice });
    const ask = () => link.send(METADATA, 1, { topics: [] }, 30_000);
    await ask();
    passedMs += sessionLifetimeMs;
    asked = [];
    await Promise.all([ask(), ask(), ask()]);
    await ask();
    expect(asked).toEqual([HANDSHAKE, AUTHENTICATE, 3, 3, 3, 3]);
    link.close();
  });

  it('closes the connection if re-authentication fails, and a new connection may succeed', async () => {
    sessionLifetimeMs = 3_600_000;
    await listening(createServer(serve));
    let isAway = false;
    const login: SaslLogin = {
      ...alice,
      begin(broker) {
        if (isAway) throw new TypeError('fetch failed');
        return alice.begin(broker);
      },
    };
    const connect = client({ login });
    const link = await connect();
    passedMs += sessionLifetimeMs;
    isAway = true;
    const error = await link.send(METADATA, 1, { topics: [] }, 30_000).catch((thrown: unknown) => thrown);
    expect(error).toBeInstanceOf(LinkError);
    expect(error).toMatchObject({ reason: 'fetch failed', isRefused: false });
    isAway = false;
    (await connect()).close();
  });
});
