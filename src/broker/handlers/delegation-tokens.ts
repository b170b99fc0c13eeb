/** Delegation tokens: the broker describes them from its metadata and forwards changes to the controller. */

import type { ApiRow } from '../../network/server/handler.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { createDelegationTokenResponse } from '../../protocol/messages/create-delegation-token.ts';
import { expireDelegationTokenResponse } from '../../protocol/messages/expire-delegation-token.ts';
import { renewDelegationTokenResponse } from '../../protocol/messages/renew-delegation-token.ts';
import { rejectTokenRequest } from '../../security/tokens/delegation-token.ts';
import { authorizeOwner, requireOwnCredentials, tokenRows } from '../../shared-handlers/delegation-tokens.ts';
import { describeDelegationTokenRow } from '../../shared-handlers/describe-delegation-token.ts';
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

export function delegationTokenRows(services: BrokerServices): ApiRow[] {
  return [
    ...changeRows(services),
    describeDelegationTokenRow({
      authorization: services.authorization,
      image: () => services.image(),
      secretKey: () => services.config['delegation.token.secret.key'],
    }),
  ];
}
