/** DescribeUserScramCredentials, which brokers and controllers serve from their own metadata. */
import { inMapOrder } from '../base/java/order.ts';
import { appendTo } from '../base/maps.ts';
import type { MetadataImage, VerbatimRecords } from '../metadata/image.ts';
import { scramCredentials } from '../metadata/scram-credentials.ts';
import { type ApiRow, apiRow } from '../network/server/handler.ts';
import { ErrorCode } from '../protocol/error-codes.ts';
import {
  type DescribeUserScramCredentialsRequest,
  describeUserScramCredentialsRequest,
  describeUserScramCredentialsResponse,
} from '../protocol/messages/describe-user-scram-credentials.ts';
import { Operation } from '../security/authorizer/acl.ts';
import type { Authorization } from '../security/authorizer/authorization.ts';

interface CredentialInfo {
  readonly mechanism: number;
  readonly iterations: number;
}

function byUser(records: VerbatimRecords): Map<string, CredentialInfo[]> {
  const users = new Map<string, CredentialInfo[]>();
  for (const { name, mechanism, iterations } of scramCredentials(records)) {
    appendTo(users, name, { mechanism, iterations });
  }
  return users;
}

const rejected = (user: string, errorCode: number, errorMessage: string) => ({
  user,
  errorCode,
  errorMessage: `${errorMessage}: ${user}`,
  credentialInfos: [],
});

/** Maps each requested user to whether the request lists it more than once. */
function requestedUsers({ users }: DescribeUserScramCredentialsRequest, known: Iterable<string>): Map<string, boolean> {
  const requested = new Map<string, boolean>();
  if (users === null || users.length === 0) for (const name of known) requested.set(name, false);
  for (const { name } of users ?? []) requested.set(name, requested.has(name));
  return inMapOrder(requested);
}

function describedUsers(records: VerbatimRecords, request: DescribeUserScramCredentialsRequest) {
  const known = byUser(records);
  return Array.from(requestedUsers(request, known.keys()), ([user, isDuplicate]) => {
    if (isDuplicate) {
      const message = 'Cannot describe SCRAM credentials for the same user twice in a single request';
      return rejected(user, ErrorCode.DUPLICATE_RESOURCE, message);
    }
    const infos = known.get(user)?.sort((one, other) => one.mechanism - other.mechanism);
    if (infos !== undefined) return { user, errorCode: ErrorCode.NONE, errorMessage: null, credentialInfos: infos };
    const message = 'Attempt to describe a user credential that does not exist';
    return rejected(user, ErrorCode.RESOURCE_NOT_FOUND, message);
  });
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
      const results = describedUsers(services.image().scram, request);
      return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, errorMessage: null, results };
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
