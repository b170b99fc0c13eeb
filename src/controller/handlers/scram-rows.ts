/** SCRAM credentials: AlterUserScramCredentials and DescribeUserScramCredentials. */
import { type ApiRow, apiRow } from '../../network/server/handler.ts';
import { ALTER_USER_SCRAM_CREDENTIALS } from '../../shared-handlers/controller-apis.ts';
import { describeScramCredentialsRow } from '../../shared-handlers/describe-scram-credentials.ts';
import { alterScramCredentials } from '../users/scram-credentials.ts';
import type { ControllerDeps } from './deps.ts';

export function scramRows({ controller, authorization }: ControllerDeps): ApiRow[] {
  return [
    describeScramCredentialsRow({ authorization, image: () => controller.committedImage }),
    apiRow({
      ...ALTER_USER_SCRAM_CREDENTIALS,
      handle: async (request) => {
        const results = await controller.submit('alterUserScramCredentials', (context) =>
          alterScramCredentials(context, request),
        );
        return { throttleTimeMs: 0, results };
      },
    }),
  ];
}
