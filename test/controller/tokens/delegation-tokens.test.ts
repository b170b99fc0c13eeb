/** The delegation token lifecycle in the controller. Checks and records match Apache Kafka 4.4.0. */
import { createHmac } from 'node:crypto';
import { beforeEach, describe, expect, it } from 'vitest';
import { createToken, expireToken, renewToken } from '../../../src/controller/tokens/delegation-tokens.ts';
import { errorName } from '../../../src/protocol/error-codes.ts';
import { KafkaError } from '../../../src/protocol/kafka-error.ts';
import { hmacOf } from '../../../src/security/tokens/delegation-token.ts';
import { Harness } from '../harness.ts';

const CONFIG = { secretKey: 'secret', maxLifetimeMs: 1000, expiryTimeMs: 100, checkIntervalMs: 500 };
const user = (name: string) => ({ type: 'User', name });
const ALICE = user('alice');
const BOB = user('bob');

let harness: Harness;

beforeEach(async () => {
  harness = await Harness.started({ config: { delegationTokens: CONFIG } });
});

function create({ renewers = ['bob'], maxLifetimeMs = -1, type = 'User' } = {}) {
  const request = {
    ownerPrincipalType: '',
    ownerPrincipalName: '',
    renewers: renewers.map((principalName) => ({ principalType: type, principalName })),
    maxLifetimeMs,
  };
  const principals = { owner: ALICE, requester: user('admin') };
  return harness.controller.submit('create', (context) => createToken(context, request, principals));
}

const change = (operation: typeof renewToken, hmac: Uint8Array, periodMs: number, principal = ALICE) =>
  harness.controller.submit('change', (context) => operation(context, { hmac, periodMs, principal }));

/** The name of the error that the promise rejects with. */
async function rejection(response: Promise<unknown>): Promise<string> {
  const error = await response.then(
    () => undefined,
    (reason: unknown) => reason,
  );
  return error instanceof KafkaError ? errorName(error.code) : String(error);
}

describe('a new token', () => {
  it('is recorded with its owner, requester, renewers and timestamps, and its HMAC depends on the secret key', async () => {
    const now = harness.time.nowMs();
    const { token, hmac } = await create();
    expect(token).toMatchObject({
      owner: 'User:alice',
      requester: 'User:admin',
      renewers: ['User:bob'],
      issueTimestamp: now,
      maxTimestamp: now + 1000,
      expirationTimestamp: now + 100,
    });
    expect(hmac).toEqual(createHmac('sha512', 'secret').update(token.tokenId).digest());
    expect(harness.take()).toEqual([
      expect.stringContaining('DelegationToken{owner:"User:alice", requester:"User:admin"'),
    ]);
  });

  it('has its HMAC computed once per key, however often it is looked up', async () => {
    const { token, hmac } = await create();
    expect(hmacOf('secret', token)).toEqual(hmac);
    expect(hmacOf('secret', token)).toBe(hmacOf('secret', token));
    expect(hmacOf('other', token)).not.toEqual(hmac);
  });

  it('gets the requested lifetime, capped by the configured maximum', async () => {
    const now = harness.time.nowMs();
    expect((await create({ maxLifetimeMs: 50 })).token).toMatchObject({
      maxTimestamp: now + 50,
      expirationTimestamp: now + 50,
    });
    expect((await create({ maxLifetimeMs: 5000 })).token.maxTimestamp).toBe(now + 1000);
  });

  it('never expires if configured so', async () => {
    const forever = { ...CONFIG, maxLifetimeMs: 2 ** 63, expiryTimeMs: 2 ** 63 };
    harness = await Harness.started({ config: { delegationTokens: forever } });
    const { token } = await create();
    expect([token.maxTimestamp, token.expirationTimestamp]).toEqual([2 ** 53 - 1, 2 ** 53 - 1]);
  });

  it('is rejected without resigning leadership when its name does not fit in a record', async () => {
    expect(await rejection(create({ renewers: ['x'.repeat(32_767)] }))).toBe('INVALID_REQUEST');
    expect(harness.raft.resigned).toBe(0);
    await create();
  });

  it('is rejected for non-user renewers, without a secret key, and before 3.6-IV2', async () => {
    expect(await rejection(create({ type: 'Group' }))).toBe('INVALID_PRINCIPAL_TYPE');
    harness = await Harness.started({ config: { delegationTokens: CONFIG }, levels: { 'metadata.version': 13 } });
    expect(await rejection(create())).toBe('UNSUPPORTED_VERSION');
    harness = await Harness.started();
    expect(await rejection(create())).toBe('DELEGATION_TOKEN_AUTH_DISABLED');
  });
});

describe('a token', () => {
  it('can be renewed by its owner and renewers up to its maximum lifetime', async () => {
    const now = harness.time.nowMs();
    const { hmac } = await create();
    expect(await change(renewToken, hmac, 60, BOB)).toBe(now + 60);
    expect(await change(renewToken, hmac, -1)).toBe(now + 100);
    expect(await rejection(change(renewToken, hmac, 60, user('eve')))).toBe('DELEGATION_TOKEN_OWNER_MISMATCH');
    expect(await rejection(change(renewToken, Buffer.alloc(64), 60))).toBe('DELEGATION_TOKEN_NOT_FOUND');
    harness.time.advance(101);
    expect(await rejection(change(renewToken, hmac, 60))).toBe('DELEGATION_TOKEN_EXPIRED');
  });

  it('expires at the requested time, or immediately', async () => {
    const now = harness.time.nowMs();
    const { hmac, token } = await create();
    expect(await change(expireToken, hmac, 30)).toBe(now + 30);
    expect(await rejection(change(expireToken, hmac, -1, user('eve')))).toBe('DELEGATION_TOKEN_OWNER_MISMATCH');
    harness.take();
    expect(await change(expireToken, hmac, -1)).toBe(now);
    expect(harness.take()).toEqual([`RemoveDelegationToken{tokenId:"${token.tokenId}"}`]);
    expect(await rejection(change(expireToken, hmac, -1))).toBe('DELEGATION_TOKEN_NOT_FOUND');
  });

  it('is removed after it expires', async () => {
    const { token } = await create();
    const { token: other } = await create({ maxLifetimeMs: 1000 });
    harness.take();
    harness.time.advance(500);
    expect(harness.take()).toEqual([token, other].map(({ tokenId }) => `RemoveDelegationToken{tokenId:"${tokenId}"}`));
    expect(harness.controller.image.delegationTokens.size).toBe(0);
  });
});
