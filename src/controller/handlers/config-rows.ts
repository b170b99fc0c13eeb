/** Configs and features: AlterConfigs, IncrementalAlterConfigs, DescribeConfigs, UpdateFeatures. */
import { alterLoggersOf } from '../../config/broker-loggers.ts';
import { describeResources } from '../../metadata/describe-resources.ts';
import { ConfigResourceType } from '../../metadata/image.ts';
import { MERGED_REPORTS, REPORT_TYPE } from '../../metadata/reported-settings.ts';
import { type ApiRow, apiRow, type RequestContext } from '../../network/server/handler.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { alterConfigsRequest, alterConfigsResponse } from '../../protocol/messages/alter-configs.ts';
import {
  type IncrementalAlterConfigsRequest,
  incrementalAlterConfigsRequest,
  incrementalAlterConfigsResponse,
} from '../../protocol/messages/incremental-alter-configs.ts';
import {
  type UpdateFeaturesRequest,
  updateFeaturesRequest,
  updateFeaturesResponse,
} from '../../protocol/messages/update-features.ts';
import { CLUSTER_NAME, Operation, ResourceType } from '../../security/authorizer/acl.ts';
import type { Authorization } from '../../security/authorizer/authorization.ts';
import { configAuthorizationError } from '../../security/authorizer/config-permissions.ts';
import { denialMessage } from '../../security/authorizer/denial-messages.ts';
import { describeConfigsRow } from '../../shared-handlers/describe-configs.ts';
import { alterConfigs, incrementalAlterConfigs } from '../configs/alter-configs.ts';
import { reportSettings } from '../configs/report-settings.ts';
import { featureUpdates, updateFeatures } from '../features/update-features.ts';
import type { ControllerDeps, OwnNode } from './deps.ts';
import { isForwarded } from './envelope.ts';

const { BROKER_LOGGER } = ConfigResourceType;

interface Resources {
  readonly resources: readonly { readonly resourceType: number; readonly resourceName: string }[];
}

function rejectAll(request: Resources, errorCode: number, errorMessage: string | null) {
  return {
    throttleTimeMs: 0,
    responses: request.resources.map(({ resourceType, resourceName }) => ({
      errorCode,
      errorMessage,
      resourceType,
      resourceName,
    })),
  };
}

/** Splits a request into the resources that the client may alter and error responses for the rest. */
function admitResources<Resource extends Resources['resources'][number]>(
  authorization: Authorization,
  context: RequestContext,
  resources: readonly Resource[],
) {
  const admitted: Resource[] = [];
  const rejected: ReturnType<typeof rejectAll>['responses'] = [];
  for (const resource of resources) {
    const code = configAuthorizationError(authorization, context, 'ALTER_CONFIGS', resource);
    if (code === ErrorCode.NONE) admitted.push(resource);
    else rejected.push(...rejectAll({ resources: [resource] }, code, denialMessage(code)).responses);
  }
  return { admitted, rejected };
}

/** Brokers report their settings with a request of their own, never with a client's. */
function isReport({ resourceType, resourceName }: Resources['resources'][number], context: RequestContext): boolean {
  return resourceType === REPORT_TYPE && resourceName.startsWith(MERGED_REPORTS) && !isForwarded(context);
}

function alterConfigsRow({ controller, authorization }: ControllerDeps): ApiRow {
  return apiRow({
    request: alterConfigsRequest,
    response: alterConfigsResponse,
    handle: async (request, requestContext) => {
      const [first] = request.resources;
      if (request.resources.length === 1 && first !== undefined && isReport(first, requestContext)) {
        authorization.authorizeCluster(requestContext, Operation.CLUSTER_ACTION);
        const settings = new Map(first.configs.map(({ name, value }) => [name, value ?? '']));
        await controller.submit('reportSettings', (context) => reportSettings(context, first.resourceName, settings));
        return rejectAll(request, ErrorCode.NONE, null);
      }
      const { admitted, rejected } = admitResources(authorization, requestContext, request.resources);
      const altered = await controller.submit('legacyAlterConfigs', (context) =>
        alterConfigs(context, { ...request, resources: admitted }, isForwarded(requestContext)),
      );
      return { throttleTimeMs: 0, responses: [...rejected, ...altered] };
    },
    errorResponse: rejectAll,
  });
}

type AlteredResource = IncrementalAlterConfigsRequest['resources'][number];

/** Log levels are local to this node and are not stored in the metadata. */
function alterOwnLoggers({ config, logger }: OwnNode, resource: AlteredResource, validateOnly: boolean) {
  try {
    alterLoggersOf(config.nodeId, logger, resource, validateOnly);
    return rejectAll({ resources: [resource] }, ErrorCode.NONE, null).responses;
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error;
    return rejectAll({ resources: [resource] }, error.code, error.message).responses;
  }
}

function incrementalAlterConfigsRow({ controller, authorization, node }: ControllerDeps): ApiRow {
  return apiRow({
    request: incrementalAlterConfigsRequest,
    response: incrementalAlterConfigsResponse,
    handle: async (request, requestContext) => {
      const isOwn = ({ resourceType }: AlteredResource) => node !== null && resourceType === BROKER_LOGGER;
      const own = request.resources.filter(isOwn).flatMap((resource) => {
        // Kafka requires a different permission for a controller's log levels than for a broker's.
        if (authorization.authorize(requestContext, Operation.CLUSTER_ACTION, ResourceType.CLUSTER, CLUSTER_NAME)) {
          return alterOwnLoggers(node as OwnNode, resource, request.validateOnly);
        }
        const code = ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
        return rejectAll({ resources: [resource] }, code, denialMessage(code)).responses;
      });
      const others = request.resources.filter((resource) => !isOwn(resource));
      const { admitted: resources, rejected } = admitResources(authorization, requestContext, others);
      // Any controller can alter its loggers, but only the active one can alter metadata.
      if (resources.length === 0) return { throttleTimeMs: 0, responses: [...rejected, ...own] };
      const altered = await controller.submit('incrementalAlterConfigs', (context) =>
        incrementalAlterConfigs(context, { ...request, resources }, isForwarded(requestContext)),
      );
      return { throttleTimeMs: 0, responses: [...rejected, ...own, ...altered] };
    },
    errorResponse: rejectAll,
  });
}

function describeOwnRow({ controller, authorization }: ControllerDeps, { config, logger }: OwnNode): ApiRow {
  return describeConfigsRow(authorization, (request) =>
    describeResources({ config, logger, image: controller.committedImage }, request),
  );
}

const FIRST_VERSION_WITHOUT_RESULTS = 2;

/**
 * One error fails all features. Newer clients read it from the top level of the response, older ones from each feature.
 */
function featuresResponse(request: UpdateFeaturesRequest, apiVersion: number, error: KafkaError | null) {
  const results =
    apiVersion >= FIRST_VERSION_WITHOUT_RESULTS
      ? []
      : request.featureUpdates.map(({ feature }) => ({
          feature,
          errorCode: error?.code ?? ErrorCode.NONE,
          errorMessage: error?.message ?? null,
        }));
  return {
    throttleTimeMs: 0,
    errorCode: error?.code ?? ErrorCode.NONE,
    errorMessage: error?.message ?? null,
    results,
  };
}

function updateFeaturesRow({ controller }: ControllerDeps): ApiRow {
  return apiRow({
    request: updateFeaturesRequest,
    response: updateFeaturesResponse,
    handle: async (request, { apiVersion }) => {
      const updates = featureUpdates(request, apiVersion);
      try {
        await controller.submit('updateFeatures', (context) => updateFeatures(context, updates, request.validateOnly));
        return featuresResponse(request, apiVersion, null);
      } catch (error) {
        if (!(error instanceof KafkaError) || error.code !== ErrorCode.INVALID_UPDATE_VERSION) throw error;
        const message = `The update failed for all features since the following feature had an error: ${error.message}`;
        return featuresResponse(request, apiVersion, new KafkaError(error.code, message));
      }
    },
    errorResponse: (request, code, message, { apiVersion }) =>
      featuresResponse(request, apiVersion, new KafkaError(code, message ?? '')),
  });
}

export function configRows(deps: ControllerDeps): ApiRow[] {
  return [
    alterConfigsRow(deps),
    incrementalAlterConfigsRow(deps),
    updateFeaturesRow(deps),
    ...(deps.node === null ? [] : [describeOwnRow(deps, deps.node)]),
  ];
}
