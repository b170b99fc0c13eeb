/** SCRAM credentials: the broker describes them from its metadata and forwards changes to the controller. */
import { describeScramCredentialsRow } from '../../handlers/describe-scram-credentials.ts';
import type { ApiRow } from '../../network/server/handler.ts';
import {
  alterUserScramCredentialsRequest,
  alterUserScramCredentialsResponse,
} from '../../protocol/messages/alter-user-scram-credentials.ts';
import type { BrokerServices } from '../services.ts';
import { forwardedRow } from './forwarded.ts';

export function scramCredentialRows(services: BrokerServices): ApiRow[] {
  return [
    describeScramCredentialsRow(services),
    forwardedRow(services, {
      request: alterUserScramCredentialsRequest,
      response: alterUserScramCredentialsResponse,
      errorResponse: ({ deletions, upsertions }, errorCode, errorMessage) => {
        const users = new Set([...deletions, ...upsertions].map(({ name }) => name));
        return { throttleTimeMs: 0, results: [...users].map((user) => ({ user, errorCode, errorMessage })) };
      },
    }),
  ];
}
