/** ListConfigResources (KIP-1142): lists the names of all config resources, by type. */
import { ConfigResourceType, configResourceOf, type MetadataImage } from '../../metadata/image.ts';
import { type ApiRow, apiRow } from '../../network/server/handler.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import {
  listConfigResourcesRequest,
  listConfigResourcesResponse,
} from '../../protocol/messages/list-config-resources.ts';
import { Operation } from '../../security/authorizer/acl.ts';
import type { BrokerServices } from '../services.ts';

const { TOPIC, BROKER, BROKER_LOGGER, CLIENT_METRICS, GROUP } = ConfigResourceType;
const ALL_TYPES: readonly number[] = [TOPIC, BROKER, BROKER_LOGGER, CLIENT_METRICS, GROUP];

export function listConfigResourcesRow(services: BrokerServices): ApiRow {
  return apiRow({
    request: listConfigResourcesRequest,
    response: listConfigResourcesResponse,
    handle: (request, context) => {
      services.authorization.authorizeCluster(context, Operation.DESCRIBE_CONFIGS);
      // Version 0 lists client metrics subscriptions only.
      const requested = context.apiVersion === 0 ? [CLIENT_METRICS] : request.resourceTypes;
      const types = requested.length === 0 ? ALL_TYPES : [...new Set(requested)];
      if (types.some((type) => !ALL_TYPES.includes(type))) {
        return { throttleTimeMs: 0, errorCode: ErrorCode.UNSUPPORTED_VERSION, configResources: [] };
      }
      const image = services.image();
      const configResources = types.flatMap((resourceType) =>
        namesOf(image, resourceType).map((resourceName) => ({ resourceName, resourceType })),
      );
      return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, configResources };
    },
    errorResponse: (_request, code) => ({ throttleTimeMs: 0, errorCode: code, configResources: [] }),
  });
}

function namesOf(image: MetadataImage, type: number): string[] {
  if (type === TOPIC) return [...image.topics.names()];
  if (type === BROKER || type === BROKER_LOGGER) return [...image.brokers.keys()].map(String);
  const names: string[] = [];
  for (const key of image.configs.keys()) {
    const resource = configResourceOf(key);
    if (resource.type === type) names.push(resource.name);
  }
  return names;
}
