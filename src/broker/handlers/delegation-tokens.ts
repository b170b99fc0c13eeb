/** Delegation tokens: the broker describes them from its metadata and forwards changes to the controller. */

import { authorizeOwner, requesterFields, requireOwnCredentials, tokenRows } from '../../handlers/delegation-tokens.ts';
import { type ApiRow, apiRow, type RequestContext } from '../../network/server/handler.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { createDelegationTokenResponse } from '../../protocol/messages/create-delegation-token.ts';
import {
  type DescribeDelegationTokenRequest,
  describeDelegationTokenRequest,
  describeDelegationTokenResponse,
} from '../../protocol/messages/describe-delegation-token.ts';
import { expireDelegationTokenResponse } from '../../protocol/messages/expire-delegation-token.ts';
import { renewDelegationTokenResponse } from '../../protocol/messages/renew-delegation-token.ts';
import type { DelegationTokenRecord } from '../../protocol/records/metadata.ts';
import { Operation, ResourceType } from '../../security/authorizer/acl.ts';
import { principalOf } from '../../security/principal.ts';
import { hmacOf, isParty, rejectTokenRequest } from '../../security/tokens/delegation-token.ts';
import type { BrokerServices } from '../services.ts';

function changeRows({ controller, authorization }: BrokerServices): ApiRow[] {
  return tokenRows({
    create: (request, context) => {
      requireOwnCredentials(context);
      authorizeOwner(authorization, request, context);
      if (request.renewers.some(({ principalType }) => principalType !== 'User')) {
        rejectTokenRequest(ErrorCode.INVALID_PRINCIPAL_TYPE);
      }
      return controller.forward(context, createDelegationTokenResponse);
    },
    renew: (_request, context) => {
      requireOwnCredentials(context);
      return controller.forward(context, renewDelegationTokenResponse);
    },
    expire: (_request, context) => {
      requireOwnCredentials(context);
      return controller.forward(context, expireDelegationTokenResponse);
    },
  });
}

/**
 * Principals named in a token can see it. Others need permission to describe the token or all of its owner's tokens.
 */
function maySee({ authorization }: BrokerServices, context: RequestContext, token: DelegationTokenRecord): boolean {
  return (
    isParty(token, context.principal) ||
    authorization.authorize(context, Operation.DESCRIBE, ResourceType.DELEGATION_TOKEN, token.tokenId) ||
    authorization.authorize(context, Operation.DESCRIBE_TOKENS, ResourceType.USER, token.owner)
  );
}

function isWanted({ owners }: DescribeDelegationTokenRequest, token: DelegationTokenRecord): boolean {
  return (
    owners === null || owners.some(({ principalType: type, principalName: name }) => isParty(token, { type, name }))
  );
}

function described(token: DelegationTokenRecord, secretKey: string, apiVersion: number) {
  const owner = principalOf(token.owner);
  return {
    principalType: owner.type,
    principalName: owner.name,
    ...requesterFields(principalOf(token.requester), apiVersion),
    issueTimestamp: token.issueTimestamp,
    expiryTimestamp: token.expirationTimestamp,
    maxTimestamp: token.maxTimestamp,
    tokenId: token.tokenId,
    hmac: hmacOf(secretKey, token),
    renewers: token.renewers.map(principalOf).map(({ type, name }) => ({ principalType: type, principalName: name })),
  };
}

function describeRow(services: BrokerServices): ApiRow {
  return apiRow({
    request: describeDelegationTokenRequest,
    response: describeDelegationTokenResponse,
    handle: (request, context) => {
      requireOwnCredentials(context);
      const secretKey = services.config['delegation.token.secret.key'];
      if (!secretKey) rejectTokenRequest(ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED);
      const all = [...services.image().delegationTokens.values()];
      const tokens = all.flatMap((record) => (record.type === 'delegationToken' ? [record.value] : []));
      const visible = tokens.filter((token) => isWanted(request, token) && maySee(services, context, token));
      return {
        errorCode: ErrorCode.NONE,
        tokens: visible.map((token) => described(token, secretKey, context.apiVersion)),
        throttleTimeMs: 0,
      };
    },
    errorResponse: (_request, errorCode) => ({ errorCode, tokens: [], throttleTimeMs: 0 }),
  });
}

export function delegationTokenRows(services: BrokerServices): ApiRow[] {
  return [...changeRows(services), describeRow(services)];
}
