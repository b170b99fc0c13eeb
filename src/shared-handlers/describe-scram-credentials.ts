/** DescribeUserScramCredentials, which brokers and controllers serve from their own metadata. */

import { inSetOrder } from '../base/java/order.ts';
import { appendTo } from '../base/maps.ts';
import { forEachInSteps, mapInSteps, type PureSteps } from '../base/steps.ts';
import type { MetadataImage, VerbatimRecords } from '../metadata/image.ts';
import { scramCredentials } from '../metadata/scram-credentials.ts';
import { type ApiRow, apiRow, SlicedResponse } from '../network/server/handler.ts';
import { ErrorCode } from '../protocol/error-codes.ts';
import {
  type DescribeUserScramCredentialsRequest,
  describeUserScramCredentialsRequest,
  describeUserScramCredentialsResponse,
} from '../protocol/messages/describe-user-scram-credentials.ts';
import type { Encodable } from '../protocol/schema.ts';
import { Operation } from '../security/authorizer/acl.ts';
import type { Authorization } from '../security/authorizer/authorization.ts';

interface CredentialInfo {
  readonly mechanism: number;
  readonly iterations: number;
}

const rejected = (user: string, errorCode: number, errorMessage: string) => ({
  user,
  errorCode,
  errorMessage: `${errorMessage}: ${user}`,
  credentialInfos: [],
});

function* describeUsers(
  records: VerbatimRecords,
  { users }: DescribeUserScramCredentialsRequest,
): PureSteps<Encodable<typeof describeUserScramCredentialsResponse>> {
  const known = new Map<string, CredentialInfo[]>();
  yield* forEachInSteps(scramCredentials(records), ({ name, mechanism, iterations }) =>
    appendTo(known, name, { mechanism, iterations }),
  );
  const isDuplicate = new Map<string, boolean>();
  yield* forEachInSteps(users ?? [], ({ name }) => isDuplicate.set(name, isDuplicate.has(name)));
  const names = inSetOrder([...(users?.length ? isDuplicate : known).keys()], (name) => name);
  const results = yield* mapInSteps(names, (user) => {
    if (isDuplicate.get(user)) {
      const message = 'Cannot describe SCRAM credentials for the same user twice in a single request';
      return rejected(user, ErrorCode.DUPLICATE_RESOURCE, message);
    }
    const infos = known.get(user)?.sort((credential, other) => credential.mechanism - other.mechanism);
    if (infos !== undefined) return { user, errorCode: ErrorCode.NONE, errorMessage: null, credentialInfos: infos };
    const message = 'Attempt to describe a user credential that does not exist';
    return rejected(user, ErrorCode.RESOURCE_NOT_FOUND, message);
  });
  return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, errorMessage: null, results };
}

export function describeScramCredentialsRow(services: {
  readonly authorization: Authorization;
  readonly image: () => MetadataImage;
}): ApiRow {
  return apiRow({
    request: describeUserScramCredentialsRequest,
    response: describeUserScramCredentialsResponse,
    handle: (request, context) => {
      services.authorization.authorizeCluster(context, Operation.DESCRIBE);
      return new SlicedResponse(() => describeUsers(services.image().scram, request));
    },
    errorResponse: ({ users }, errorCode, errorMessage) => ({
      throttleTimeMs: 0,
      errorCode,
      errorMessage,
      // Kafka leaves the user names empty here.
      results: (users ?? []).map(() => ({ user: '', errorCode, errorMessage, credentialInfos: [] })),
    }),
  });
}
