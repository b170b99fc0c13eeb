/** Delegation tokens: the active controller creates, renews and expires them. Any node describes them. */

import type { ApiRow, RequestContext } from '../../network/server/handler.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { rejectTokenRequest } from '../../security/tokens/delegation-token.ts';
import {
  authorizeOwner,
  requesterFields,
  requireOwnCredentials,
  tokenOwner,
  tokenRows,
} from '../../shared-handlers/delegation-tokens.ts';
import { describeDelegationTokenRow } from '../../shared-handlers/describe-delegation-token.ts';
import { createToken, expireToken, renewToken, type TokenChange } from '../tokens/delegation-tokens.ts';
import type { ControllerDeps } from './deps.ts';
import { isForwarded } from './envelope.ts';

/** For a forwarded request, the broker has already checked the client's connection. */
function requireAllowed(context: RequestContext): void {
  if (!isForwarded(context)) requireOwnCredentials(context);
  if (context.principal.tokenAuthenticated) rejectTokenRequest(ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED);
}

export function delegationTokenRows(deps: ControllerDeps): ApiRow[] {
  const { controller, authorization } = deps;
  const describeRow = describeDelegationTokenRow({
    authorization,
    image: () => controller.committedImage,
    secretKey: () => controller.config.delegationTokens?.secretKey ?? null,
  });
  return [...changeRows(deps), describeRow];
}

function changeRows({ controller, authorization }: ControllerDeps): ApiRow[] {
  const changed = async (
    name: string,
    operation: typeof renewToken,
    change: Omit<TokenChange, 'principal'>,
    request: RequestContext,
  ) => {
    requireAllowed(request);
    const wanted = { ...change, principal: request.principal };
    const expiryTimestampMs = await controller.submit(name, (context) => operation(context, wanted));
    return { errorCode: ErrorCode.NONE, expiryTimestampMs, throttleTimeMs: 0 };
  };
  return tokenRows({
    create: async (request, requestContext) => {
      requireAllowed(requestContext);
      authorizeOwner(authorization, request, requestContext);
      const requester = requestContext.principal;
      const owner = tokenOwner(request, requester);
      const { token, hmac } = await controller.submit('createDelegationToken', (context) =>
        createToken(context, request, { owner, requester }),
      );
      return {
        errorCode: ErrorCode.NONE,
        principalType: owner.type,
        principalName: owner.name,
        ...requesterFields(requester, requestContext.apiVersion),
        issueTimestampMs: token.issueTimestamp,
        expiryTimestampMs: token.expirationTimestamp,
        maxTimestampMs: token.maxTimestamp,
        tokenId: token.tokenId,
        hmac,
        throttleTimeMs: 0,
      };
    },
    renew: ({ hmac, renewPeriodMs: periodMs }, context) =>
      changed('renewDelegationToken', renewToken, { hmac, periodMs }, context),
    expire: ({ hmac, expiryTimePeriodMs: periodMs }, context) =>
      changed('expireDelegationToken', expireToken, { hmac, periodMs }, context),
  });
}
