/** Life of a delegation token in the controller. Checks and records are those of Apache Kafka 4.4.0. */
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

/** The name of the error with which it is refused. */
async function refusal(answer: Promise<unknown>): Promise<string> {
  const error = await answer.then(
    () => undefined,
    (reason: unknown) => reason,
  );
  return error instanceof KafkaError ? errorName(error.code) : String(error);
}

describe('a new token', () => {
  it('has its owner, requester, renewers and times in a record, and an HMAC that only the key gives', async () => {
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

  it('has its HMAC computed once for each key, however often it is looked for', async () => {
    const { token, hmac } = await create();
    expect(hmacOf('secret', token)).toEqual(hmac);
    expect(hmacOf('secret', token)).toBe(hmacOf('secret', token));
    expect(hmacOf('other', token)).not.toEqual(hmac);
  });

  it('lives as long as it is asked to, and never longer than the configuration allows', async () => {
    const now = harness.time.nowMs();
    expect((await create({ maxLifetimeMs: 50 })).token).toMatchObject({
      maxTimestamp: now + 50,
      expirationTimestamp: now + 50,
    });
    expect((await create({ maxLifetimeMs: 5000 })).token.maxTimestamp).toBe(now + 1000);
  });

  it('never ends where the configuration says so', async () => {
    const forever = { ...CONFIG, maxLifetimeMs: 2 ** 63, expiryTimeMs: 2 ** 63 };
    harness = await Harness.started({ config: { delegationTokens: forever } });
    const { token } = await create();
    expect([token.maxTimestamp, token.expirationTimestamp]).toEqual([2 ** 53 - 1, 2 ** 53 - 1]);
  });

  it('is refused with a name that no record can hold, and costs nobody the leadership', async () => {
    expect(await refusal(create({ renewers: ['x'.repeat(32_767)] }))).toBe('INVALID_REQUEST');
    expect(harness.raft.resigned).toBe(0);
    await create();
  });

  it('is refused for renewers that are no users, without a secret key, and before 3.6-IV2', async () => {
    expect(await refusal(create({ type: 'Group' }))).toBe('INVALID_PRINCIPAL_TYPE');
    harness = await Harness.started({ config: { delegationTokens: CONFIG }, levels: { 'metadata.version': 13 } });
    expect(await refusal(create())).toBe('UNSUPPORTED_VERSION');
    harness = await Harness.started();
    expect(await refusal(create())).toBe('DELEGATION_TOKEN_AUTH_DISABLED');
  });
});

describe('a token', () => {
  it('is renewed by owner and renewers, up to its last day', async () => {
    const now = harness.time.nowMs();
    const { hmac } = await create();
    expect(await change(renewToken, hmac, 60, BOB)).toBe(now + 60);
    expect(await change(renewToken, hmac, -1)).toBe(now + 100);
    expect(await refusal(change(renewToken, hmac, 60, user('eve')))).toBe('DELEGATION_TOKEN_OWNER_MISMATCH');
    expect(await refusal(change(renewToken, Buffer.alloc(64), 60))).toBe('DELEGATION_TOKEN_NOT_FOUND');
    harness.time.advance(101);
    expect(await refusal(change(renewToken, hmac, 60))).toBe('DELEGATION_TOKEN_EXPIRED');
  });

  it('expires when it is told to, or at once', async () => {
    const now = harness.time.nowMs();
    const { hmac, token } = await create();
    expect(await change(expireToken, hmac, 30)).toBe(now + 30);
    expect(await refusal(change(expireToken, hmac, -1, user('eve')))).toBe('DELEGATION_TOKEN_OWNER_MISMATCH');
    harness.take();
    expect(await change(expireToken, hmac, -1)).toBe(now);
    expect(harness.take()).toEqual([`RemoveDelegationToken{tokenId:"${token.tokenId}"}`]);
    expect(await refusal(change(expireToken, hmac, -1))).toBe('DELEGATION_TOKEN_NOT_FOUND');
  });

  it('is removed once its time is over', async () => {
    const { token } = await create();
    const { token: other } = await create({ maxLifetimeMs: 1000 });
    harness.take();
    harness.time.advance(500);
    expect(harness.take()).toEqual([token, other].map(({ tokenId }) => `RemoveDelegationToken{tokenId:"${tokenId}"}`));
    expect(harness.controller.image.delegationTokens.size).toBe(0);
  });
});
