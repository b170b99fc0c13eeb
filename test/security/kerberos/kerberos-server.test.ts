import { beforeEach, describe, expect, it } from 'vitest';
import { KerberosError, MAX_TOKEN_BYTES } from '../../../src/runtime/node/gssapi/messages.ts';
import { type KerberosService, kerberosService } from '../../../src/security/kerberos/kerberos-server.ts';
import { MAX_QUEUED_BYTES, MAX_RUNNING_PER_ADDRESS } from '../../../src/security/kerberos/token-queue.ts';
import { FakeGssapi, FIRST_TOKEN } from './fake-gssapi.ts';

const CHOICE = '\x01\0\0\0';
let gssapi: FakeGssapi;
let service: KerberosService;

beforeEach(() => {
  gssapi = new FakeGssapi();
  const userNameOf = (principal: string) => (principal.endsWith('@A') ? 'mapped' : null);
  service = kerberosService({ settings: { principal: 'kafka/one', keytab: true }, userNameOf }, gssapi);
});

async function logIn(...messages: string[]) {
  const server = service.newServer();
  let step = await server.evaluate(FIRST_TOKEN);
  for (const message of messages) {
    expect(step.identity).toBeUndefined();
    step = await server.evaluate(Buffer.from(message));
  }
  return step;
}

describe('the GSSAPI server', () => {
  it.each(['', 'alice@A', 'alice', 'mapped'])("uses the mapped name with the authorization id '%s'", async (id) => {
    expect((await logIn(CHOICE + id)).identity?.principal.name).toBe('mapped');
  });

  it('accepts an id that ends with a zero byte, which librdkafka sends on Windows', async () => {
    expect((await logIn(`${CHOICE}alice@A\0`)).identity?.principal.name).toBe('mapped');
  });

  it.each(['kafka@alias', 'kafka/one', 'kafka/one@', 'kafka/one@A'])(
    "ignores the broker's name %s, which Python's clients send as the id",
    async (id) => {
      expect((await logIn(CHOICE + id)).identity?.principal.name).toBe('mapped');
    },
  );

  it('expects an empty message after it has proved its identity', async () => {
    gssapi.proof = 'AAAA';
    expect((await logIn('', CHOICE)).identity).toBeDefined();
    expect((await logIn(CHOICE)).rejection).toBe('');
  });

  it.each([
    ['alice@A', `${CHOICE}bob@A`, 'authorization id'],
    ['alice@A', `${CHOICE}bob@A\0`, 'authorization id'],
    ['alice@A', `${CHOICE}alice@A\0bob`, 'authorization id'],
    ['alice@A', `${CHOICE}kafka/two@A`, 'authorization id'],
    ['alice@A', `${CHOICE}kafka/two`, 'authorization id'],
    ['alice@A', `${CHOICE}kafka/one@B`, 'authorization id'],
    ['alice@A', `${CHOICE}kafka@A`, 'authorization id'],
    ['alice@A', `${CHOICE}kafka`, 'authorization id'],
    ['alice@A', `${CHOICE}kafka-admin@A`, 'authorization id'],
    ['alice@A', '\x04\0\0\0', 'security layers'],
    ['alice@A', '\x01', 'security layers'],
    ['alice@B', CHOICE, 'no rule'],
    ['WELLKNOWN/ANONYMOUS@A', CHOICE, 'anonymous'],
  ])('rejects %s with the choice %j', async (client, choice, text) => {
    gssapi.client = client;
    expect((await logIn(choice)).rejection).toContain(text);
  });

  it.each([
    ['an empty', Buffer.alloc(0)],
    ['a SPNEGO', Buffer.from('600a06062b0601050502a000', 'hex')],
    ['an NTLM', Buffer.from('NTLMSSP\0\x01')],
    ['an oversized', Buffer.concat([FIRST_TOKEN], MAX_TOKEN_BYTES + 1)],
  ])('keeps %s token from the library', async (_what, token) => {
    expect((await service.newServer().evaluate(token)).rejection).toBe('');
    expect(gssapi.log).toEqual([]);
  });

  it("keeps the library's error from the client", async () => {
    gssapi.fail('accept', new KerberosError('bad keytab', 'replace it'));
    expect(await logIn()).toMatchObject({ rejection: '', reason: 'bad keytab; replace it' });
  });

  it('frees the context of a connection that closes while its token is verified', async () => {
    const server = service.newServer();
    const { accept } = gssapi.calls;
    gssapi.calls.accept = (...args) => {
      server.close?.();
      return accept(...args);
    };
    await server.evaluate(FIRST_TOKEN);
    expect(gssapi.log.at(-1)).toEqual(['release', 'c']);
  });

  it('skips the token of a connection that has closed', async () => {
    const server = service.newServer();
    const step = server.evaluate(FIRST_TOKEN);
    server.close?.();
    await step;
    expect(gssapi.log).toEqual([]);
  });

  it('asks an address that floods the queue to retry, and serves another one ahead of its backlog', async () => {
    const token = Buffer.concat([FIRST_TOKEN], MAX_TOKEN_BYTES);
    const length = MAX_QUEUED_BYTES / MAX_TOKEN_BYTES;
    const flood = () => service.newServer('flooder').evaluate(token);
    const steps = Promise.all(Array.from({ length }, flood));
    expect((await logIn(CHOICE)).identity).toBeDefined();
    expect(gssapi.log.findIndex(([, sent]) => sent === FIRST_TOKEN.toString('base64'))).toBe(MAX_RUNNING_PER_ADDRESS);
    expect((await steps).filter((step) => step.isRetriable)).toHaveLength(length / 2);
    expect((await flood()).rejection).toBeUndefined();
  });
});
