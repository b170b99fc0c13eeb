/** DescribeDelegationToken, which brokers and controllers serve from their own metadata. */
import type { MetadataImage } from '../metadata/image.ts';
import { type ApiRow, apiRow, type RequestContext } from '../network/server/handler.ts';
import { ErrorCode } from '../protocol/error-codes.ts';
import {
  type DescribeDelegationTokenRequest,
  describeDelegationTokenRequest,
  describeDelegationTokenResponse,
} from '../protocol/messages/describe-delegation-token.ts';
import type { DelegationTokenRecord } from '../protocol/records/metadata.ts';
import { Operation, ResourceType } from '../security/authorizer/acl.ts';
import type { Authorization } from '../security/authorizer/authorization.ts';
import { principalOf } from '../security/principal.ts';
import { hmacOf, isParty, rejectTokenRequest } from '../security/tokens/delegation-token.ts';
import { requesterFields, requireOwnCredentials } from './delegation-tokens.ts';

interface TokenSource {
  readonly authorization: Authorization;
  readonly image: () => MetadataImage;
  /** Returns null if tokens are disabled. */
  readonly secretKey: () => string | null;
}

/**
 * Principals named in a token can see it. Others need permission to describe the token or all of its owner's tokens.
 */
function maySee({ authorization }: TokenSource, context: RequestContext, token: DelegationTokenRecord): boolean {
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

export function describeDelegationTokenRow(source: TokenSource): ApiRow {
  return apiRow({
    request: describeDelegationTokenRequest,
    response: describeDelegationTokenResponse,
    handle: (request, context) => {
      requireOwnCredentials(context);
      const secretKey = source.secretKey();
      if (!secretKey) rejectTokenRequest(ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED);
      const all = [...source.image().delegationTokens.values()];
      const tokens = all.flatMap((record) => (record.type === 'delegationToken' ? [record.value] : []));
      const visible = tokens.filter((token) => isWanted(request, token) && maySee(source, context, token));
      return {
        errorCode: ErrorCode.NONE,
        tokens: visible.map((token) => described(token, secretKey, context.apiVersion)),
        throttleTimeMs: 0,
      };
    },
    errorResponse: (_request, errorCode) => ({ errorCode, tokens: [], throttleTimeMs: 0 }),
  });
}
