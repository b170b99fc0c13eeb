/**
 * Handles SASL requests from a client that needs no authentication or has already authenticated. Every listener
 * advertises these APIs, because clients check for them first. During authentication, sasl-login.ts takes the requests
 * before any handler sees them.
 */

import { type ApiRow, apiRow } from '../network/server/handler.ts';
import { ErrorCode } from '../protocol/error-codes.ts';
import { saslAuthenticateRequest, saslAuthenticateResponse } from '../protocol/messages/sasl-authenticate.ts';
import { saslHandshakeRequest, saslHandshakeResponse } from '../protocol/messages/sasl-handshake.ts';

const ALREADY_AUTHENTICATED = 'SaslAuthenticate request received after successful authentication';

export function saslRows(): ApiRow[] {
  const rejected = (errorCode: number, errorMessage: string | null) => ({
    errorCode,
    errorMessage,
    authBytes: Buffer.alloc(0),
  });
  return [
    apiRow({
      request: saslHandshakeRequest,
      response: saslHandshakeResponse,
      handle: () => ({ errorCode: ErrorCode.ILLEGAL_SASL_STATE, mechanisms: [] }),
      errorResponse: (_request, errorCode) => ({ errorCode, mechanisms: [] }),
    }),
    apiRow({
      request: saslAuthenticateRequest,
      response: saslAuthenticateResponse,
      handle: () => rejected(ErrorCode.ILLEGAL_SASL_STATE, ALREADY_AUTHENTICATED),
      errorResponse: (_request, errorCode, errorMessage) => rejected(errorCode, errorMessage),
    }),
  ];
}
