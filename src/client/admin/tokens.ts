/** Delegation tokens (KIP-48), with which programs sign in that have no credentials of their own. */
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
import { toKafkaError } from '../error-text.ts';

const CREATE = api(createDelegationTokenRequest, createDelegationTokenResponse);
const DESCRIBE = api(describeDelegationTokenRequest, describeDelegationTokenResponse);
const EXPIRE = api(expireDelegationTokenRequest, expireDelegationTokenResponse);
const RENEW = api(renewDelegationTokenRequest, renewDelegationTokenResponse);

/** Whose token it is, as `User:alice` in two parts. */
export interface Principal {
  readonly principalType: string;
  readonly principalName: string;
}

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

export interface NewToken {
  /** -1, the default, means as long as the brokers allow. */
  readonly maxLifetimeMs?: number;
  /** Who may renew it beside its owner. */
  readonly renewers?: readonly Principal[];
  /** By default the owner is who asks. */
  readonly owner?: Principal | undefined;
}

export async function createToken(
  cluster: ClusterClient,
  { maxLifetimeMs = -1, renewers = [], owner }: NewToken = {},
): Promise<DelegationToken> {
  const ofOwner =
    owner === undefined ? {} : { ownerPrincipalType: owner.principalType, ownerPrincipalName: owner.principalName };
  const doing = 'createDelegationToken';
  const response = await cluster.call(CREATE, { maxLifetimeMs, renewers, ...ofOwner }, { doing });
  if (response.errorCode !== 0) throw toKafkaError(response.errorCode);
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

/** Lists the tokens of these owners; without owners all that the asking user may see. */
export async function describeTokens(
  cluster: ClusterClient,
  owners: readonly Principal[] = [],
): Promise<DelegationToken[]> {
  const doing = 'describeDelegationToken';
  const response = await cluster.call(DESCRIBE, { owners: owners.length === 0 ? null : owners }, { doing });
  if (response.errorCode !== 0) throw toKafkaError(response.errorCode);
  return response.tokens.map((token) => ({
    ...token,
    owner: { principalType: token.principalType, principalName: token.principalName },
    requester: {
      principalType: token.tokenRequesterPrincipalType,
      principalName: token.tokenRequesterPrincipalName,
    },
  }));
}

/** Returns the new end of the token, in ms since 1970. */
export async function renewToken(cluster: ClusterClient, hmac: Uint8Array, renewPeriodMs: number): Promise<number> {
  const response = await cluster.call(RENEW, { hmac, renewPeriodMs }, { doing: 'renewDelegationToken' });
  if (response.errorCode !== 0) throw toKafkaError(response.errorCode);
  return response.expiryTimestampMs;
}

/** Returns the new end of the token, in ms since 1970; with -1 it ends at once. */
export async function expireToken(
  cluster: ClusterClient,
  hmac: Uint8Array,
  expiryTimePeriodMs: number,
): Promise<number> {
  const response = await cluster.call(EXPIRE, { hmac, expiryTimePeriodMs }, { doing: 'expireDelegationToken' });
  if (response.errorCode !== 0) throw toKafkaError(response.errorCode);
  return response.expiryTimestampMs;
}
