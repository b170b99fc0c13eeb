/**
 * The ACL requests, shared by brokers and controllers. As in Kafka, a request with an unknown resource type, operation
 * or permission type closes its connection before any other check. A node without an authorizer returns no ACLs.
 */

import { getOrCreate } from '../base/maps.ts';
import { forEachInSteps, type PureSteps } from '../base/steps.ts';
import { type ApiRow, apiRow, CLOSE_CONNECTION, type Handle, SlicedResponse } from '../network/server/handler.ts';
import { ErrorCode } from '../protocol/error-codes.ts';
import { type CreateAclsRequest, createAclsRequest, createAclsResponse } from '../protocol/messages/create-acls.ts';
import { type DeleteAclsRequest, deleteAclsRequest, deleteAclsResponse } from '../protocol/messages/delete-acls.ts';
import {
  type DescribeAclsRequest,
  describeAclsRequest,
  describeAclsResponse,
} from '../protocol/messages/describe-acls.ts';
import type { Encodable } from '../protocol/schema.ts';
import { type Acl, Operation } from '../security/authorizer/acl.ts';
import { matchesAcl } from '../security/authorizer/acl-filter.ts';
import type { Authorization } from '../security/authorizer/authorization.ts';

const UNKNOWN = 0;
const NO_AUTHORIZER = 'No Authorizer is configured on the broker';

type Filter = Pick<DescribeAclsRequest, 'resourceTypeFilter' | 'patternTypeFilter' | 'operation' | 'permissionType'>;

function isUnknownFilter({ resourceTypeFilter, patternTypeFilter, operation, permissionType }: Filter): boolean {
  return [resourceTypeFilter, patternTypeFilter, operation, permissionType].includes(UNKNOWN);
}

function isUnknownAcl(acl: CreateAclsRequest['creations'][number]): boolean {
  return [acl.resourceType, acl.resourcePatternType, acl.operation, acl.permissionType].includes(UNKNOWN);
}

/** Groups the matching ACLs by resource pattern, as the response requires. */
function* describeAcls(
  request: DescribeAclsRequest,
  acls: Iterable<Acl>,
): PureSteps<Encodable<typeof describeAclsResponse>> {
  const resources = new Map<string, Omit<Acl, 'principal'> & { readonly acls: Acl[] }>();
  yield* forEachInSteps(acls, (acl) => {
    if (!matchesAcl(request, acl)) return;
    const key = `${acl.resourceType} ${acl.patternType} ${acl.resourceName}`;
    getOrCreate(resources, key, () => ({ ...acl, acls: [] })).acls.push(acl);
  });
  return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, errorMessage: '', resources: [...resources.values()] };
}

export interface KnownAcls {
  readonly authorization: Authorization;
  /** Returns the ACLs of one immutable image. */
  readonly acls: () => Iterable<Acl>;
}

export function describeAclsRow({ authorization, acls }: KnownAcls): ApiRow {
  const response = (errorCode: number, errorMessage: string | null) => ({
    throttleTimeMs: 0,
    errorCode,
    errorMessage,
    resources: [],
  });
  return apiRow({
    request: describeAclsRequest,
    response: describeAclsResponse,
    handle: (request, context) => {
      if (isUnknownFilter(request)) return CLOSE_CONNECTION;
      authorization.authorizeCluster(context, Operation.DESCRIBE);
      if (!authorization.isEnforced) return response(ErrorCode.SECURITY_DISABLED, NO_AUTHORIZER);
      return new SlicedResponse(() => describeAcls(request, acls()));
    },
    errorResponse: (_request, code, message) => response(code, message),
  });
}

type HandleCreate = Handle<CreateAclsRequest, Encodable<typeof createAclsResponse>>;
type HandleDelete = Handle<DeleteAclsRequest, Encodable<typeof deleteAclsResponse>>;

export function createAclsRow(handle: HandleCreate): ApiRow {
  return apiRow({
    request: createAclsRequest,
    response: createAclsResponse,
    handle: (request, context) => (request.creations.some(isUnknownAcl) ? CLOSE_CONNECTION : handle(request, context)),
    errorResponse: ({ creations }, errorCode, errorMessage) => ({
      throttleTimeMs: 0,
      results: creations.map(() => ({ errorCode, errorMessage })),
    }),
  });
}

export function deleteAclsRow(handle: HandleDelete): ApiRow {
  return apiRow({
    request: deleteAclsRequest,
    response: deleteAclsResponse,
    handle: (request, context) => (request.filters.some(isUnknownFilter) ? CLOSE_CONNECTION : handle(request, context)),
    errorResponse: ({ filters }, errorCode, errorMessage) => ({
      throttleTimeMs: 0,
      filterResults: filters.map(() => ({ errorCode, errorMessage, matchingAcls: [] })),
    }),
  });
}
