/** SCRAM credentials: AlterUserScramCredentials and DescribeUserScramCredentials. */
import { describeScramCredentialsRow } from '../../handlers/describe-scram-credentials.ts';
import { type ApiRow, apiRow } from '../../network/server/handler.ts';
import {
  type AlterUserScramCredentialsRequest,
  alterUserScramCredentialsRequest,
  alterUserScramCredentialsResponse,
} from '../../protocol/messages/alter-user-scram-credentials.ts';
import { alterScramCredentials } from '../users/scram-credentials.ts';
import type { ControllerDeps } from './deps.ts';

/** Builds the response for a request that failed as a whole, with one entry per distinct user. */
function rejectedUsers(
  { deletions, upsertions }: AlterUserScramCredentialsRequest,
  errorCode: number,
  errorMessage: string | null,
) {
  const users = new Set([...deletions, ...upsertions].map(({ name }) => name));
  return { throttleTimeMs: 0, results: [...users].map((user) => ({ user, errorCode, errorMessage })) };
}

export function scramRows({ controller, authorization }: ControllerDeps): ApiRow[] {
  return [
    describeScramCredentialsRow({ authorization, image: () => controller.committedImage }),
    apiRow({
      request: alterUserScramCredentialsRequest,
      response: alterUserScramCredentialsResponse,
      handle: async (request) => {
        const results = await controller.submit('alterUserScramCredentials', (context) =>
          alterScramCredentials(context, request),
        );
        return { throttleTimeMs: 0, results };
      },
      errorResponse: rejectedUsers,
    }),
  ];
}
