/**
 * Delegation tokens (KIP-48). A token is a metadata record with an id, plus an HMAC of the id that only nodes with
 * `delegation.token.secret.key` can compute. Anyone who has the HMAC can authenticate as the owner, so it is never
 * stored.
 */
import { errorName } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { DelegationTokenRecord } from '../../protocol/records/metadata.ts';
import { cryptoModule } from '../../runtime/modules/builtin-modules.ts';
import { ANONYMOUS, isSamePrincipal, type Principal, principalText } from '../principal.ts';

export function tokenHmac(secretKey: string, tokenId: string): Buffer {
  return cryptoModule().createHmac('sha512', secretKey).update(tokenId).digest();
}

const HMACS = new WeakMap<DelegationTokenRecord, { readonly secretKey: string; readonly hmac: Buffer }>();

/**
 * A token's HMAC, computed once. Any client may send an HMAC to the controller, which must compare it with those of all
 * tokens.
 */
export function hmacOf(secretKey: string, token: DelegationTokenRecord): Buffer {
  const known = HMACS.get(token);
  if (known?.secretKey === secretKey) return known.hmac;
  const hmac = tokenHmac(secretKey, token.tokenId);
  HMACS.set(token, { secretKey, hmac });
  return hmac;
}

export function isExpired({ maxTimestamp, expirationTimestamp }: DelegationTokenRecord, nowMs: number): boolean {
  return maxTimestamp < nowMs || expirationTimestamp < nowMs;
}

/** Whether the principal may renew and expire the token. */
export function isOwnerOrRenewer({ owner, renewers }: DelegationTokenRecord, principal: Principal): boolean {
  const text = principalText(principal);
  return owner === text || renewers.includes(text);
}

/**
 * Whether the principal may see the token without an ACL. That includes a client that requested it for another user.
 */
export function isParty(token: DelegationTokenRecord, principal: Principal): boolean {
  return token.requester === principalText(principal) || isOwnerOrRenewer(token, principal);
}

/**
 * Only a client with its own credentials may request tokens: neither an anonymous client nor one that authenticated
 * with a token.
 */
export function mayRequestTokens(principal: Principal): boolean {
  return principal.tokenAuthenticated !== true && !isSamePrincipal(principal, ANONYMOUS);
}

/** Token responses have an error code but no message. */
export function rejectTokenRequest(code: number): never {
  throw new KafkaError(code, errorName(code));
}
