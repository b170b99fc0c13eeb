/** Which clients may use the delegation token APIs, and which tokens they see. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { metadataRecord } from '../../../src/metadata/records.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { Operation } from '../../../src/security/authorizer/acl.ts';
import type { Action } from '../../../src/security/authorizer/authorization.ts';
import type { Principal } from '../../../src/security/principal.ts';
import { tokenHmac } from '../../../src/security/tokens/delegation-token.ts';
import { BrokerHarness } from '../harness.ts';

const [CREATE, RENEW, EXPIRE, DESCRIBE] = [38, 39, 40, 41];
const user = (name: string): Principal => ({ type: 'User', name });
const ALICE = user('alice');

/** `boss` may create and describe alice's tokens. */
const authorizer = {
  authorize: ({ principal }: { principal: Principal }, { operation, resource }: Action) =>
    principal.name === 'boss' &&
    resource.name === 'User:alice' &&
    [Operation.CREATE_TOKENS, Operation.DESCRIBE_TOKENS].includes(operation),
  authorizeByResourceType: () => false,
};

let broker: BrokerHarness;

const token = (tokenId: string, owner: string, renewers: string[], requester = owner) =>
  metadataRecord('delegationToken', 0, {
    ...{ tokenId, owner, requester, renewers },
    ...{ issueTimestamp: 1, maxTimestamp: 3, expirationTimestamp: 2 },
  });

beforeAll(async () => {
  broker = await BrokerHarness.start({ authorizer, properties: { 'delegation.token.secret.key': 'secret' } });
  broker.apply(token('of-alice', 'User:alice', ['User:bob']), token('of-carol', 'User:carol', []));
});

afterAll(() => broker.remove());

const ask = (api: number, request: object, principal?: Principal) =>
  broker.ask(api, 2, request, principal === undefined ? {} : { principal }).answer;

describe('without credentials of its own', () => {
  it.each([
    ['nobody', undefined],
    ['a token', { ...ALICE, tokenAuthenticated: true }],
  ])('a client authenticated with %s cannot use the token APIs', async (_with, principal) => {
    const rejected = { errorCode: ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED };
    const hmac = Buffer.alloc(1);
    expect(await ask(CREATE, { renewers: [], maxLifetimeMs: -1 }, principal)).toMatchObject(rejected);
    expect(await ask(RENEW, { hmac, renewPeriodMs: 1 }, principal)).toMatchObject({
      ...rejected,
      expiryTimestampMs: -1,
    });
    expect(await ask(EXPIRE, { hmac, expiryTimePeriodMs: 1 }, principal)).toMatchObject(rejected);
    expect(await ask(DESCRIBE, { owners: null }, principal)).toMatchObject({ ...rejected, tokens: [] });
  });
});

describe('a token', () => {
  const idsFor = async (principal: Principal, owners: string[] | null = null) => {
    const wanted = owners?.map((principalName) => ({ principalType: 'User', principalName })) ?? null;
    const { tokens } = await ask(DESCRIBE, { owners: wanted }, principal);
    return tokens.map(({ tokenId }: { tokenId: string }) => tokenId);
  };

  it("is visible to its owner, its renewers and users who may describe the owner's tokens", async () => {
    expect(await idsFor(ALICE)).toEqual(['of-alice']);
    expect(await idsFor(user('bob'))).toEqual(['of-alice']);
    expect(await idsFor(user('boss'))).toEqual(['of-alice']);
    expect(await idsFor(user('carol'))).toEqual(['of-carol']);
    expect(await idsFor(user('eve'))).toEqual([]);
  });

  it('matches an owner filter that names its owner or a renewer', async () => {
    expect(await idsFor(ALICE, ['carol'])).toEqual([]);
    expect(await idsFor(ALICE, ['carol', 'bob'])).toEqual(['of-alice']);
    expect(await idsFor(ALICE, [])).toEqual([]);
  });

  it('is visible to the client that requested it for another user', async () => {
    broker.apply(token('of-dave', 'User:dave', [], 'User:agent'));
    expect(await idsFor(user('agent'))).toEqual(['of-dave']);
    expect(await idsFor(user('agent'), ['agent'])).toEqual(['of-dave']);
    expect(await idsFor(user('dave'), ['agent'])).toEqual(['of-dave']);
  });

  it('includes its HMAC', async () => {
    const { tokens } = await ask(DESCRIBE, { owners: null }, ALICE);
    expect(tokens).toMatchObject([
      {
        ...{ principalType: 'User', principalName: 'alice', issueTimestamp: 1, expiryTimestamp: 2, maxTimestamp: 3 },
        hmac: tokenHmac('secret', 'of-alice'),
        renewers: [{ principalType: 'User', principalName: 'bob' }],
      },
    ]);
  });

  it('for another user requires permission, and its renewers must be users', async () => {
    const create = async (principal: Principal, renewer = 'User') => {
      const request = {
        ...{ ownerPrincipalType: 'User', ownerPrincipalName: 'alice', maxLifetimeMs: -1 },
        renewers: [{ principalType: renewer, principalName: 'x' }],
      };
      return (await broker.ask(CREATE, 3, request, { principal }).answer).errorCode;
    };
    expect(await create(user('eve'))).toBe(ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED);
    expect(await create(ALICE, 'Group')).toBe(ErrorCode.INVALID_PRINCIPAL_TYPE);
    // Both requests pass the checks and fail only because there is no controller.
    expect(await create(ALICE)).toBe(ErrorCode.NOT_CONTROLLER);
    expect(await create(user('boss'))).toBe(ErrorCode.NOT_CONTROLLER);
  });
});
