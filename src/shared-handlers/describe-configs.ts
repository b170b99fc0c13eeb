/**
 * DescribeConfigs, shared by brokers and controllers. Resources that the client may not describe are never looked up.
 */
import type { Steps } from '../base/steps.ts';
import { notDescribed } from '../config/describe-configs.ts';
import { type ApiRow, apiRow, type RequestContext, SlicedResponse } from '../network/server/handler.ts';
import { ErrorCode } from '../protocol/error-codes.ts';
import {
  type DescribeConfigsRequest,
  describeConfigsRequest,
  describeConfigsResponse,
} from '../protocol/messages/describe-configs.ts';
import type { Encodable } from '../protocol/schema.ts';
import type { Authorization } from '../security/authorizer/authorization.ts';
import { configAuthorizationError } from '../security/authorizer/config-permissions.ts';
import { denialMessage } from '../security/authorizer/denial-messages.ts';

type Results = NonNullable<Encodable<typeof describeConfigsResponse>['results']>;

/** Each resource has dozens of configs. */
const RESOURCES_PER_STEP = 16;

/**
 * `describe` receives the request with a few of the authorized resources at a time. It waits for the promise that
 * `prepare` returns for them, which must not reject.
 */
export function describeConfigsRow(
  authorization: Authorization,
  describe: (request: DescribeConfigsRequest, context: RequestContext) => Results,
  prepare?: (resources: DescribeConfigsRequest['resources']) => Promise<void> | undefined,
): ApiRow {
  function* respond(
    request: DescribeConfigsRequest,
    context: RequestContext,
  ): Steps<Encodable<typeof describeConfigsResponse>> {
    const described: Results[number][] = [];
    const rejected: Results[number][] = [];
    for (let first = 0; first < request.resources.length; first += RESOURCES_PER_STEP) {
      if (first > 0) yield;
      const resources = request.resources.slice(first, first + RESOURCES_PER_STEP).filter((resource) => {
        const code = configAuthorizationError(authorization, context, 'DESCRIBE_CONFIGS', resource);
        if (code !== ErrorCode.NONE) rejected.push(notDescribed(resource, code, denialMessage(code)));
        return code === ErrorCode.NONE;
      });
      const preparing = prepare?.(resources);
      if (preparing !== undefined) yield preparing;
      described.push(...describe({ ...request, resources }, context));
    }
    // Unauthorized resources come last, as in Kafka.
    return { throttleTimeMs: 0, results: [...described, ...rejected] };
  }
  return apiRow({
    request: describeConfigsRequest,
    response: describeConfigsResponse,
    handle: (request, context) => new SlicedResponse(() => respond(request, context)),
    errorResponse: (request, code, message) => ({
      throttleTimeMs: 0,
      results: request.resources.map((resource) => notDescribed(resource, code, message)),
    }),
  });
}
