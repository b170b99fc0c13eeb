/**
 * The requests that change delegation tokens, shared by brokers and controllers. A broker validates and forwards them.
 * The controller validates them again, because clients may contact it directly.
 */

import { type ApiRow, apiRow, type Handle, type RequestContext } from '../network/server/handler.ts';
import { ErrorCode } from '../protocol/error-codes.ts';
import {
  type CreateDelegationTokenRequest,
  createDelegationTokenRequest,
  createDelegationTokenResponse,
} from '../protocol/messages/create-delegation-token.ts';
import {
  type ExpireDelegationTokenRequest,
  expireDelegationTokenRequest,
  expireDelegationTokenResponse,
} from '../protocol/messages/expire-delegation-token.ts';
import {
  type RenewDelegationTokenRequest,
  renewDelegationTokenRequest,
  renewDelegationTokenResponse,
} from '../protocol/messages/renew-delegation-token.ts';
import type { Encodable } from '../protocol/schema.ts';
import { Operation, ResourceType } from '../security/authorizer/acl.ts';
import type { Authorization } from '../security/authorizer/authorization.ts';
import { isSamePrincipal, type Principal, principalText } from '../security/principal.ts';
import { mayRequestTokens, rejectTokenRequest } from '../security/tokens/delegation-token.ts';

const NO_BYTES = Buffer.alloc(0);
const NEVER = -1;
/**
 * Errors that reject a request before the controller looks up any token. Kafka returns -1 for all timestamps with these
 * errors, and 0 with others.
 */
const EARLY_ERRORS: readonly number[] = [
  ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED,
  ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED,
  ErrorCode.INVALID_PRINCIPAL_TYPE,
];

/** From version 3, responses name the principal that requested the token. */
export function requesterFields({ type, name }: Principal, apiVersion: number) {
  return apiVersion < 3 ? {} : { tokenRequesterPrincipalType: type, tokenRequesterPrincipalName: name };
}

const errorTimestamp = (errorCode: number) => (EARLY_ERRORS.includes(errorCode) ? NEVER : 0);

/** The owner of the new token: the requester, unless the request names another owner. */
export function tokenOwner(request: CreateDelegationTokenRequest, requester: Principal): Principal {
  const { ownerPrincipalType, ownerPrincipalName: name } = request;
  return name ? { type: ownerPrincipalType ?? '', name } : requester;
}

export function requireOwnCredentials({ principal }: RequestContext): void {
  if (!mayRequestTokens(principal)) rejectTokenRequest(ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED);
}

/** Any user may create tokens for themselves. Creating one for another user needs CreateTokens. */
export function authorizeOwner(
  authorization: Authorization,
  request: CreateDelegationTokenRequest,
  context: RequestContext,
): void {
  const owner = tokenOwner(request, context.principal);
  if (isSamePrincipal(owner, context.principal)) return;
  if (authorization.authorize(context, Operation.CREATE_TOKENS, ResourceType.USER, principalText(owner))) return;
  rejectTokenRequest(ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED);
}

function createErrorResponse(request: CreateDelegationTokenRequest, errorCode: number, context: RequestContext) {
  const { principal, apiVersion } = context;
  const owner = tokenOwner(request, principal);
  const time = errorTimestamp(errorCode);
  return {
    errorCode,
    principalType: owner.type,
    principalName: owner.name,
    ...requesterFields(principal, apiVersion),
    issueTimestampMs: time,
    expiryTimestampMs: time,
    maxTimestampMs: time,
    tokenId: '',
    hmac: NO_BYTES,
    throttleTimeMs: 0,
  };
}

export interface TokenHandlers {
  readonly create: Handle<CreateDelegationTokenRequest, Encodable<typeof createDelegationTokenResponse>>;
  readonly renew: Handle<RenewDelegationTokenRequest, Encodable<typeof renewDelegationTokenResponse>>;
  readonly expire: Handle<ExpireDelegationTokenRequest, Encodable<typeof expireDelegationTokenResponse>>;
}

export function tokenRows({ create, renew, expire }: TokenHandlers): ApiRow[] {
  const rejected = (_request: unknown, errorCode: number) => ({
    errorCode,
    expiryTimestampMs: errorTimestamp(errorCode),
    throttleTimeMs: 0,
  });
  return [
    apiRow({
      request: createDelegationTokenRequest,
      response: createDelegationTokenResponse,
      handle: create,
      errorResponse: (request, code, _message, context) => createErrorResponse(request, code, context),
    }),
    apiRow({
      request: renewDelegationTokenRequest,
      response: renewDelegationTokenResponse,
      handle: renew,
      errorResponse: rejected,
    }),
    apiRow({
      request: expireDelegationTokenRequest,
      response: expireDelegationTokenResponse,
      handle: expire,
      errorResponse: rejected,
    }),
  ];
}
