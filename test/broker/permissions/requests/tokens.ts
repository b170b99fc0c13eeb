/** Delegation tokens. User `mine` has one, and the requesting users have none. */
import type { RequestCase } from './request-case.ts';

const NO_TOKEN = Buffer.from('nothing');
const TOKEN_FIELDS = ['tokenRequesterPrincipalName', 'issueTimestamp', 'expiryTimestamp', 'maxTimestamp', 'tokenId'];

/** The renewer is invalid, so no token is created. */
function create(owner: string) {
  return {
    ownerPrincipalType: 'User',
    ownerPrincipalName: owner,
    renewers: [{ principalType: 'Group', principalName: 'g' }],
    maxLifetimeMs: -1,
  };
}

export const TOKEN_CASES: readonly RequestCase[] = [
  {
    api: 'CreateDelegationToken',
    title: 'for another user',
    needs: ['CreateTokens User'],
    since: 3,
    body: () => create('mine'),
    hidden: TOKEN_FIELDS,
  },
  {
    api: 'CreateDelegationToken',
    title: 'for a denied user',
    needs: ['CreateTokens User'],
    since: 3,
    body: () => create('theirs'),
    hidden: TOKEN_FIELDS,
  },
  {
    api: 'DescribeDelegationToken',
    title: 'all',
    needs: ['DescribeTokens User'],
    body: () => ({ owners: null }),
    hidden: TOKEN_FIELDS,
  },
  {
    api: 'RenewDelegationToken',
    title: 'an unknown one',
    needs: ['CreateTokens User'],
    body: () => ({ hmac: NO_TOKEN, renewPeriodMs: 1000 }),
    hidden: TOKEN_FIELDS,
  },
  {
    api: 'ExpireDelegationToken',
    title: 'an unknown one',
    needs: ['CreateTokens User'],
    body: () => ({ hmac: NO_TOKEN, expiryTimePeriodMs: -1 }),
    hidden: TOKEN_FIELDS,
  },
];
