/** Delegation tokens (KIP-48), which let programs authenticate without credentials of their own. */
import { api } from '../../network/api.ts';
import {
  createDelegationTokenRequest,
  createDelegationTokenResponse,
} from '../../protocol/messages/create-delegation-token.ts';
import {
  describeDelegationTokenRequest,
  describeDelegationTokenResponse,
} from '../../protocol/messages/describe-delegation-token.ts';
import {
  expireDelegationTokenRequest,
  expireDelegationTokenResponse,
} from '../../protocol/messages/expire-delegation-token.ts';
import {
  renewDelegationTokenRequest,
  renewDelegationTokenResponse,
} from '../../protocol/messages/renew-delegation-token.ts';
import type { ClusterClient } from '../cluster/cluster-client.ts';
import { throwOnError } from '../error-text.ts';

const CREATE = api(createDelegationTokenRequest, createDelegationTokenResponse);
const DESCRIBE = api(describeDelegationTokenRequest, describeDelegationTokenResponse);
const EXPIRE = api(expireDelegationTokenRequest, expireDelegationTokenResponse);
const RENEW = api(renewDelegationTokenRequest, renewDelegationTokenResponse);

/** A principal such as `User:alice`, split into type and name. */
export interface Principal {
  readonly principalType: string;
  readonly principalName: string;
}

/** A delegation token. Its timestamps are in epoch milliseconds. */
export interface DelegationToken {
  readonly tokenId: string;
  readonly hmac: Uint8Array;
  readonly owner: Principal;
  readonly requester: Principal;
  readonly renewers: readonly Principal[];
  readonly issueTimestamp: number;
  readonly expiryTimestamp: number;
  readonly maxTimestamp: number;
}

/** The options of `createDelegationToken`. */
export interface NewToken {
  /** The default, -1, means the maximum that the brokers allow. */
  readonly maxLifetimeMs?: number;
  /** The principals that may renew the token, in addition to its owner. */
  readonly renewers?: readonly Principal[];
  /** Defaults to the requesting user. */
  readonly owner?: Principal | undefined;
}

export async function createToken(
  cluster: ClusterClient,
  { maxLifetimeMs = -1, renewers = [], owner }: NewToken = {},
): Promise<DelegationToken> {
  const ofOwner =
    owner === undefined ? {} : { ownerPrincipalType: owner.principalType, ownerPrincipalName: owner.principalName };
  const operation = 'createDelegationToken';
  const response = await cluster.call(CREATE, { maxLifetimeMs, renewers, ...ofOwner }, { operation });
  throwOnError(response.errorCode);
  const { tokenId, hmac, principalType, principalName } = response;
  return {
    ...{ tokenId, hmac, renewers },
    owner: { principalType, principalName },
    requester: {
      principalType: response.tokenRequesterPrincipalType,
      principalName: response.tokenRequesterPrincipalName,
    },
    issueTimestamp: response.issueTimestampMs,
    expiryTimestamp: response.expiryTimestampMs,
    maxTimestamp: response.maxTimestampMs,
  };
}

/** Lists the tokens of the given owners. Without owners, lists all tokens that the user may see. */
export async function describeTokens(
  cluster: ClusterClient,
  owners: readonly Principal[] = [],
): Promise<DelegationToken[]> {
  const operation = 'describeDelegationToken';
  const response = await cluster.call(DESCRIBE, { owners: owners.length === 0 ? null : owners }, { operation });
  throwOnError(response.errorCode);
  return response.tokens.map((token) => ({
    ...token,
    owner: { principalType: token.principalType, principalName: token.principalName },
    requester: {
      principalType: token.tokenRequesterPrincipalType,
      principalName: token.tokenRequesterPrincipalName,
    },
  }));
}

/** Returns the token's new expiry time in epoch milliseconds. */
export async function renewToken(cluster: ClusterClient, hmac: Uint8Array, renewPeriodMs: number): Promise<number> {
  const response = await cluster.call(RENEW, { hmac, renewPeriodMs }, { operation: 'renewDelegationToken' });
  throwOnError(response.errorCode);
  return response.expiryTimestampMs;
}

/** Returns the token's new expiry time in epoch milliseconds. A period of -1 expires it immediately. */
export async function expireToken(
  cluster: ClusterClient,
  hmac: Uint8Array,
  expiryTimePeriodMs: number,
): Promise<number> {
  const response = await cluster.call(EXPIRE, { hmac, expiryTimePeriodMs }, { operation: 'expireDelegationToken' });
  throwOnError(response.errorCode);
  return response.expiryTimestampMs;
}
