/** Creates, renews and expires delegation tokens. The checks, their order and the records match Kafka's. */
import { randomUuid } from '../../base/uuid.ts';
import { MV } from '../../metadata/features.ts';
import { metadataVersionOf } from '../../metadata/image.ts';
import { metadataRecord } from '../../metadata/records.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { CreateDelegationTokenRequest } from '../../protocol/messages/create-delegation-token.ts';
import type { DelegationTokenRecord } from '../../protocol/records/metadata.ts';
import { cryptoModule } from '../../runtime/modules/builtin-modules.ts';
import { type Principal, principalText } from '../../security/principal.ts';
import {
  hmacOf,
  isExpired,
  isOwnerOrRenewer,
  rejectTokenRequest,
  tokenHmac,
} from '../../security/tokens/delegation-token.ts';
import type { TokenConfig } from '../controller-config.ts';
import type { OperationContext, OperationResult } from '../operation.ts';

export interface CreatedToken {
  readonly token: DelegationTokenRecord;
  readonly hmac: Buffer;
}

/** Returns the token settings. Throws if delegation tokens are disabled or unsupported. */
function enabled({ config, image }: OperationContext): TokenConfig {
  const { delegationTokens } = config;
  if (delegationTokens === undefined) rejectTokenRequest(ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED);
  if (metadataVersionOf(image) < MV.delegationTokens) rejectTokenRequest(ErrorCode.UNSUPPORTED_VERSION);
  return delegationTokens;
}

/** Clamps the result, because a configured period may be the maximum value for tokens that never expire. */
function timeIn(periodMs: number, nowMs: number): number {
  return Math.min(nowMs + periodMs, Number.MAX_SAFE_INTEGER);
}

/** Uses the requested period if it is positive, up to the configured limit. */
function within(limitMs: number, wantedMs: number): number {
  return wantedMs > 0 ? Math.min(limitMs, wantedMs) : limitMs;
}

export function createToken(
  context: OperationContext,
  { renewers, maxLifetimeMs }: CreateDelegationTokenRequest,
  { owner, requester }: { readonly owner: Principal; readonly requester: Principal },
): OperationResult<CreatedToken> {
  const config = enabled(context);
  if (renewers.some(({ principalType }) => principalType !== 'User'))
    rejectTokenRequest(ErrorCode.INVALID_PRINCIPAL_TYPE);
  const { nowMs, random } = context;
  const maxTimestamp = timeIn(within(config.maxLifetimeMs, maxLifetimeMs), nowMs);
  const token: DelegationTokenRecord = {
    owner: principalText(owner),
    requester: principalText(requester),
    renewers: renewers.map(({ principalType: type, principalName: name }) => principalText({ type, name })),
    issueTimestamp: nowMs,
    maxTimestamp,
    expirationTimestamp: Math.min(maxTimestamp, nowMs + config.expiryTimeMs),
    tokenId: randomUuid((size) => random.bytes(size)),
  };
  const hmac = tokenHmac(config.secretKey, token.tokenId);
  return { records: [metadataRecord('delegationToken', 0, token)], response: { token, hmac } };
}

/** Returns the token with this HMAC, or throws. */
function tokenFor(context: OperationContext, hmac: Uint8Array, secretKey: string): DelegationTokenRecord {
  const { timingSafeEqual } = cryptoModule();
  for (const record of context.image.delegationTokens.values()) {
    if (record.type !== 'delegationToken') continue;
    const expected = hmacOf(secretKey, record.value);
    if (hmac.length === expected.length && timingSafeEqual(hmac, expected)) return record.value;
  }
  return rejectTokenRequest(ErrorCode.DELEGATION_TOKEN_NOT_FOUND);
}

function expiringAt(token: DelegationTokenRecord, wantedMs: number): OperationResult<number> {
  const expirationTimestamp = Math.min(token.maxTimestamp, wantedMs);
  const record = metadataRecord('delegationToken', 0, { ...token, expirationTimestamp });
  return { records: [record], response: expirationTimestamp };
}

export interface TokenChange {
  readonly hmac: Uint8Array;
  readonly periodMs: number;
  readonly principal: Principal;
}

/** Responds with the token's new expiry time. */
export function renewToken(
  context: OperationContext,
  { hmac, periodMs, principal }: TokenChange,
): OperationResult<number> {
  const { secretKey, expiryTimeMs } = enabled(context);
  const token = tokenFor(context, hmac, secretKey);
  if (isExpired(token, context.nowMs)) rejectTokenRequest(ErrorCode.DELEGATION_TOKEN_EXPIRED);
  if (!isOwnerOrRenewer(token, principal)) rejectTokenRequest(ErrorCode.DELEGATION_TOKEN_OWNER_MISMATCH);
  return expiringAt(token, context.nowMs + within(expiryTimeMs, periodMs));
}

/** Responds with the token's new expiry time. A negative period removes the token immediately. */
export function expireToken(
  context: OperationContext,
  { hmac, periodMs, principal }: TokenChange,
): OperationResult<number> {
  const token = tokenFor(context, hmac, enabled(context).secretKey);
  if (!isOwnerOrRenewer(token, principal)) rejectTokenRequest(ErrorCode.DELEGATION_TOKEN_OWNER_MISMATCH);
  if (periodMs < 0) {
    const { tokenId } = token;
    return { records: [metadataRecord('removeDelegationToken', 0, { tokenId })], response: context.nowMs };
  }
  if (isExpired(token, context.nowMs)) rejectTokenRequest(ErrorCode.DELEGATION_TOKEN_EXPIRED);
  return expiringAt(token, context.nowMs + periodMs);
}
