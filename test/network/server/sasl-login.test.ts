import { beforeEach, describe, expect, it } from 'vitest';
import { SILENT_LOGGER } from '../../../src/base/logger.ts';
import { SaslAuthenticator, type SaslOptions } from '../../../src/network/server/sasl-login.ts';
import { decodeResponseFrame, encodeRequestFrame } from '../../../src/protocol/frames.ts';
import { listGroupsResponse } from '../../../src/protocol/messages/list-groups.ts';
import { saslAuthenticateRequest, saslAuthenticateResponse } from '../../../src/protocol/messages/sasl-authenticate.ts';
import { saslHandshakeRequest, saslHandshakeResponse } from '../../../src/protocol/messages/sasl-handshake.ts';
import { PlainServer } from '../../../src/security/sasl/plain-server.ts';
import type { MemoryClient } from '../../support/memory-sockets.ts';
import {
  apiVersionsFrame,
  EMPTY_LIST,
  idsOf,
  listFrame,
  produceFrame,
  ServerHarness,
  settled,
} from '../server-harness.ts';

const PORT = 9094;
const users = new Map([
  ['alice', 'secret'],
  ['bob', 'secret'],
]);
let h: ServerHarness;
let principals: string[];

async function serve(more: Partial<SaslOptions> = {}, maxReauthMs = 0, maxConnections = 1000): Promise<void> {
  await h.serve({ limits: { maxConnections, maxConnectionsPerIp: 1000, perIpOverrides: new Map() } });
  h.behaviour.list = ({ principal }) => {
    principals.push(principal.name);
    return EMPTY_LIST;
  };
  const mechanism = (name: string) => [name, { name, maxReauthMs, newServer: () => new PlainServer(users) }] as const;
  const options: SaslOptions = {
    runtime: { clock: h.time, timers: h.time },
    logger: SILENT_LOGGER,
    mechanisms: new Map([mechanism('PLAIN'), mechanism('OTHER')]),
    maxReceiveBytes: 1000,
    failureDelayMs: 100,
    isReady: () => true,
    ...more,
  };
  await h.listen({ name: 'SASL', port: PORT, authenticator: new SaslAuthenticator(options) });
}

beforeEach(() => {
  h = new ServerHarness();
  principals = [];
});

const header = { correlationId: 7, clientId: 'test' };
const handshakeFrame = (version = 1, mechanism = 'PLAIN') =>
  encodeRequestFrame(saslHandshakeRequest, version, header, { mechanism });
const passwordFrame = (name: string, password = 'secret', version = 2) =>
  encodeRequestFrame(saslAuthenticateRequest, version, header, { authBytes: Buffer.from(`\0${name}\0${password}`) });

async function handshake(client: MemoryClient, version = 1, mechanism = 'PLAIN') {
  client.send(handshakeFrame(version, mechanism));
  await settled();
  return decodeResponseFrame(saslHandshakeResponse, version, client.frames()[0] ?? Buffer.alloc(0)).body;
}

async function authenticate(client: MemoryClient, name: string, password = 'secret') {
  client.send(passwordFrame(name, password));
  await settled();
  h.time.advance(100);
  await settled();
  return decodeResponseFrame(saslAuthenticateResponse, 2, client.frames()[0] ?? Buffer.alloc(0)).body;
}

describe('a connection to a listener with SASL', () => {
  it('belongs to the user who logs in, and waits with requests that come early', async () => {
    await serve();
    const client = h.dial(undefined, PORT);
    client.send(apiVersionsFrame(1, 3));
    expect(idsOf(client.frames())).toEqual([1]);
    client.send(Buffer.concat([handshakeFrame(), passwordFrame('alice'), listFrame(2), listFrame(3)]));
    await settled();
    expect(idsOf(client.frames())).toEqual([7, 7, 2, 3]);
    expect(principals).toEqual(['alice', 'alice']);
    expect(h.time.timerCount).toBe(0);
  });

  it('takes bare messages after version 0 of the handshake', async () => {
    await serve();
    const client = h.dial(undefined, PORT);
    expect(await handshake(client, 0)).toEqual({ errorCode: 0, mechanisms: ['PLAIN', 'OTHER'] });
    client.send(Buffer.from('\0\0\0\x0d\0alice\0secret'));
    await settled();
    expect(client.received).toEqual(Buffer.alloc(4));
    client.frames();
    client.send(listFrame(2));
    expect(principals).toEqual(['alice']);
  });

  it.each([
    ['a request of another kind', listFrame(2)],
    ['a password without its handshake', passwordFrame('alice')],
    ['what is no request', Buffer.from('\0\0\0\x08\x60\x01\x02\x03\x04\x05\x06\x07')],
    ['a handshake of the future', handshakeFrame(1).fill(9, 7, 8)],
  ])('ends over %s, without an answer and after a while', async (_what, frame) => {
    await serve();
    const client = h.dial(undefined, PORT);
    client.send(frame);
    await settled();
    expect(client.isClosed).toBe(false);
    h.time.advance(100);
    await settled();
    expect(client.isClosed).toBe(true);
    expect(client.received).toHaveLength(0);
    expect(principals).toEqual([]);
  });

  it('is told the mechanisms when it asks for another one, and ends', async () => {
    await serve({ logger: h.logger });
    const client = h.dial(undefined, PORT);
    client.send(handshakeFrame(1, 'GSSAPI'));
    await settled();
    h.time.advance(100);
    await settled();
    const { body } = decodeResponseFrame(saslHandshakeResponse, 1, client.frames()[0] as Buffer);
    expect(body).toEqual({ errorCode: 33, mechanisms: ['PLAIN', 'OTHER'] });
    expect(client.isClosed).toBe(true);
    expect(h.logger.lines).toEqual([expect.stringMatching(/Unsupported SASL mechanism GSSAPI\)$/)]);
  });

  it('is refused a request between the messages of its log-in, and ends', async () => {
    await serve();
    const client = h.dial(undefined, PORT);
    await handshake(client);
    client.send(listFrame(2));
    await settled();
    h.time.advance(100);
    await settled();
    const { body } = decodeResponseFrame(listGroupsResponse, 0, client.frames()[0] as Buffer);
    expect(body.errorCode).toBe(34);
    expect([client.isClosed, principals]).toEqual([true, []]);
  });

  it('learns of a wrong password after a while, and ends', async () => {
    await serve();
    const client = h.dial(undefined, PORT);
    await handshake(client);
    client.send(passwordFrame('alice', 'wrong'));
    await settled();
    expect([client.received.length, client.isClosed]).toEqual([0, false]);
    h.time.advance(100);
    await settled();
    const { body } = decodeResponseFrame(saslAuthenticateResponse, 2, client.frames()[0] as Buffer);
    expect(body).toMatchObject({ errorCode: 58, errorMessage: 'Authentication failed: Invalid username or password' });
    expect(client.isClosed).toBe(true);
  });

  it('sends small frames and is quick, or ends', async () => {
    await serve();
    const large = h.dial(undefined, PORT);
    large.send(Buffer.from([0, 0, 4, 0]));
    expect(large.isClosed).toBe(true);
    const slow = h.dial(undefined, PORT);
    slow.send(apiVersionsFrame(1, 3));
    h.time.advance(29_999);
    expect(slow.isClosed).toBe(false);
    h.time.advance(1);
    expect(slow.isClosed).toBe(true);
  });

  it('does not hold up the large requests of others with large log-ins that never come', async () => {
    await serve({ maxReceiveBytes: 524_288 });
    const liars = Array.from({ length: 130 }, () => h.dial(undefined, PORT));
    for (const liar of liars) liar.send(Buffer.from([0, 7, 0xff, 0xff, 0]));
    const client = h.dial();
    const large = produceFrame(1, 3_000_000);
    client.send(large.subarray(0, 100));
    client.send(large.subarray(100));
    expect(idsOf(client.frames())).toEqual([1]);
    const late = h.dial(undefined, PORT);
    await handshake(late);
    expect((await authenticate(late, 'alice')).errorCode).toBe(0);
  });

  it('keeps its place without a log-in only until others wait for it', async () => {
    await serve({}, 0, 2);
    const [user, stranger] = [h.dial(undefined, PORT), h.dial(undefined, PORT)];
    await handshake(user);
    await authenticate(user, 'alice');
    h.time.advance(10_000);
    expect(stranger.isClosed).toBe(false);
    const [next, last] = [h.dial(undefined, PORT), h.dial(undefined, PORT)];
    h.time.advance(500);
    expect([user, stranger, next].map(({ isClosed }) => isClosed)).toEqual([false, true, false]);
    h.time.advance(1_500);
    expect(next.isClosed).toBe(false);
    h.time.advance(500);
    expect([user, next, last].map(({ isClosed }) => isClosed)).toEqual([false, true, false]);
    last.send(apiVersionsFrame(1, 3));
    expect(idsOf(last.frames())).toEqual([1]);
  });

  it('has two seconds to log in where others waited before it came', async () => {
    await serve({}, 0, 1);
    const user = h.dial(undefined, PORT);
    await handshake(user);
    await authenticate(user, 'alice');
    const [next, last] = [h.dial(undefined, PORT), h.dial(undefined, PORT)];
    h.time.advance(10_000);
    user.own.destroy();
    h.time.advance(2_000);
    expect([next, last].map(({ isClosed }) => isClosed)).toEqual([true, false]);
    last.send(apiVersionsFrame(1, 3));
    expect(idsOf(last.frames())).toEqual([1]);
  });

  it('ends without a word while the node does not know its users', async () => {
    await serve({ isReady: async () => false });
    const client = h.dial(undefined, PORT);
    await handshake(client);
    client.send(passwordFrame('alice'));
    await settled();
    expect([client.received.length, client.isClosed]).toEqual([0, true]);
  });
});

describe('a session with a limit', () => {
  const MAX_MS = 10_000;
  let client: MemoryClient;

  beforeEach(async () => {
    await serve({}, MAX_MS);
    client = h.dial(undefined, PORT);
    await handshake(client);
    expect(await authenticate(client, 'alice')).toMatchObject({ errorCode: 0, sessionLifetimeMs: MAX_MS });
  });

  it('ends at the first request behind it, without a warning', async () => {
    client.send(listFrame(2));
    expect(idsOf(client.frames())).toEqual([2]);
    h.time.advance(MAX_MS + 1);
    expect(client.isClosed).toBe(false);
    client.send(listFrame(3));
    await settled();
    expect([client.received.length, client.isClosed]).toEqual([0, true]);
    expect([h.logger.lines, h.server.metrics.protocolErrors]).toEqual([[], 0]);
  });

  it('goes on when the same user logs in again', async () => {
    h.time.advance(MAX_MS - 1);
    await handshake(client);
    expect(await authenticate(client, 'alice')).toMatchObject({ errorCode: 0, sessionLifetimeMs: MAX_MS });
    h.time.advance(MAX_MS - 200);
    client.send(listFrame(3));
    expect(idsOf(client.frames())).toEqual([3]);
  });

  it('cannot become that of another user, nor of another mechanism', async () => {
    await handshake(client);
    expect(await authenticate(client, 'bob')).toMatchObject({
      errorCode: 58,
      errorMessage: 'Cannot change principals during re-authentication from User.alice: User.bob',
    });
    expect(client.isClosed).toBe(true);
    client = h.dial(undefined, PORT);
    await handshake(client);
    await authenticate(client, 'alice');
    await handshake(client, 1, 'OTHER');
    client.send(passwordFrame('alice'));
    await settled();
    h.time.advance(100);
    await settled();
    expect([client.received.length, client.isClosed]).toEqual([0, true]);
  });
});

it('a connection ends whose client cannot be told from its certificate', async () => {
  await serve();
  const open = (): never => {
    throw new RangeError('an ASN.1 value is cut off');
  };
  await h.listen({ name: 'SSL', port: PORT + 1, authenticator: { open } });
  const client = h.dial(undefined, PORT + 1);
  client.send(listFrame(1));
  expect([client.isClosed, client.received.length, principals.length]).toEqual([true, 0, 0]);
  expect(h.logger.lines.at(-1)).toMatch(/^WARN Closing connection .* on listener SSL: an ASN\.1 value is cut off$/);
});
