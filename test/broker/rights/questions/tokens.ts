/** Delegation tokens. User `mine` has one, and the requesting users have none. */
import type { Question } from './question.ts';

const NO_TOKEN = Buffer.from('nothing');
const OF_THE_TOKEN = ['tokenRequesterPrincipalName', 'issueTimestamp', 'expiryTimestamp', 'maxTimestamp', 'tokenId'];

/** The renewer is invalid, so no token is created. */
function create(owner: string) {
  return {
    ownerPrincipalType: 'User',
    ownerPrincipalName: owner,
    renewers: [{ principalType: 'Group', principalName: 'g' }],
    maxLifetimeMs: -1,
  };
}

export const TOKEN_QUESTIONS: readonly Question[] = [
  {
    api: 'CreateDelegationToken',
    title: 'for another user',
    needs: ['CreateTokens User'],
    since: 3,
    ask: () => create('mine'),
    hidden: OF_THE_TOKEN,
  },
  {
    api: 'CreateDelegationToken',
    title: 'for a user of others',
    needs: ['CreateTokens User'],
    since: 3,
    ask: () => create('theirs'),
    hidden: OF_THE_TOKEN,
  },
  {
    api: 'DescribeDelegationToken',
    title: 'all',
    needs: ['DescribeTokens User'],
    ask: () => ({ owners: null }),
    hidden: OF_THE_TOKEN,
  },
  {
    api: 'RenewDelegationToken',
    title: 'one that is unknown',
    needs: ['CreateTokens User'],
    ask: () => ({ hmac: NO_TOKEN, renewPeriodMs: 1000 }),
    hidden: OF_THE_TOKEN,
  },
  {
    api: 'ExpireDelegationToken',
    title: 'one that is unknown',
    needs: ['CreateTokens User'],
    ask: () => ({ hmac: NO_TOKEN, expiryTimePeriodMs: -1 }),
    hidden: OF_THE_TOKEN,
  },
];
