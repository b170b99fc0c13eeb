/**
 * AlterConfigs and IncrementalAlterConfigs. The controller applies the changes, but only this broker can validate its
 * own configs, so they are checked here and invalid ones are not forwarded. Log levels are changed locally.
 */
import { alterLoggersOf, checkNodeName } from '../../config/broker-loggers.ts';
import { usableConfigs } from '../../config/config-layers.ts';
import type { ConfigRules } from '../../config/rules/config-rules.ts';
import { dynamicBrokerConfigs } from '../../metadata/dynamic-broker-configs.ts';
import { ConfigResourceType, configsOf } from '../../metadata/image.ts';
import { type ApiRow, apiRow, type RequestContext } from '../../network/server/handler.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import { alterConfigsRequest, alterConfigsResponse } from '../../protocol/messages/alter-configs.ts';
import {
  incrementalAlterConfigsRequest,
  incrementalAlterConfigsResponse,
} from '../../protocol/messages/incremental-alter-configs.ts';
import type { Decoded, Encodable, Message } from '../../protocol/schema.ts';
import { configAuthorizationError } from '../../security/authorizer/config-permissions.ts';
import { forwardedRequest } from '../forwarded-request.ts';
import type { BrokerServices } from '../services.ts';

const SET = 0;
const DELETE = 1;
const APPEND = 2;
const SUBTRACT = 3;

interface Change {
  readonly name: string;
  readonly value: string | null;
  /** Absent in AlterConfigs. */
  readonly configOperation?: number;
}

interface Resource {
  readonly resourceType: number;
  readonly resourceName: string;
  readonly configs: readonly Change[];
}

interface ConfigsApi<Req extends Message, Res extends Message> {
  readonly request: Req;
  readonly response: Res;
  /** AlterConfigs replaces all configs of a resource. */
  readonly isIncremental: boolean;
}

interface AlterRequest {
  readonly resources: readonly Resource[];
  readonly validateOnly: boolean;
}

type AlterResponse = Encodable<typeof alterConfigsResponse>;
type ResourceResponse = AlterResponse['responses'][number];

export function alterConfigsRows(services: BrokerServices, rules: ConfigRules): ApiRow[] {
  return [
    alterRow(services, rules, {
      request: alterConfigsRequest,
      response: alterConfigsResponse,
      isIncremental: false,
    }),
    alterRow(services, rules, {
      request: incrementalAlterConfigsRequest,
      response: incrementalAlterConfigsResponse,
      isIncremental: true,
    }),
  ];
}

function alterRow<Req extends Message, Res extends Message>(
  services: BrokerServices,
  rules: ConfigRules,
  api: ConfigsApi<Req, Res>,
): ApiRow {
  return apiRow<Req, Res>({
    request: api.request,
    response: api.response,
    // The two APIs differ in one request field and have the same response shape.
    handle: (request: Decoded<Req>, context: RequestContext) =>
      alter(services, rules, api, request as AlterRequest, context) as Promise<Encodable<Res>>,
    errorResponse: (request: Decoded<Req>, code, message) =>
      ({
        throttleTimeMs: 0,
        responses: (request as AlterRequest).resources.map((resource) => resourceResponse(resource, code, message)),
      }) as Encodable<Res>,
  });
}

async function alter<Req extends Message, Res extends Message>(
  services: BrokerServices,
  rules: ConfigRules,
  api: ConfigsApi<Req, Res>,
  request: AlterRequest,
  context: RequestContext,
): Promise<AlterResponse> {
  const results = new Map<Resource, ResourceResponse>();
  for (const resource of request.resources) {
    if (!isAuthorized(services, resource, context)) {
      results.set(resource, resourceResponse(resource, ErrorCode.CLUSTER_AUTHORIZATION_FAILED, null));
      continue;
    }
    try {
      // Kafka cannot alter loggers with AlterConfigs. The controller returns that error.
      if (api.isIncremental && resource.resourceType === ConfigResourceType.BROKER_LOGGER) {
        alterLoggersOf(services.nodeId, services.logger, resource, request.validateOnly);
        results.set(resource, resourceResponse(resource, ErrorCode.NONE, null));
      } else validateBrokerConfigs(services, rules, resource, api.isIncremental);
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error;
      results.set(resource, resourceResponse(resource, error.code, error.message));
    }
  }
  const passed = request.resources.filter((resource) => !results.has(resource));
  if (passed.length === 0) return { throttleTimeMs: 0, responses: [...results.values()] };
  const rest = { ...request, resources: passed };
  const forwarded = results.size === 0 ? context : forwardedRequest(context, api.request, context.apiVersion, rest);
  const response = (await services.controller.forward(forwarded, api.response)) as AlterResponse;
  return { ...response, responses: [...results.values(), ...response.responses] };
}

/** Authorizes broker resources before they are validated here. The controller authorizes all other resources. */
function isAuthorized({ authorization }: BrokerServices, resource: Resource, context: RequestContext): boolean {
  const { resourceType } = resource;
  if (resourceType !== ConfigResourceType.BROKER && resourceType !== ConfigResourceType.BROKER_LOGGER) return true;
  return configAuthorizationError(authorization, context, 'ALTER_CONFIGS', resource) === ErrorCode.NONE;
}

function validateBrokerConfigs(
  services: BrokerServices,
  rules: ConfigRules,
  resource: Resource,
  isIncremental: boolean,
): void {
  const { resourceType, resourceName, configs } = resource;
  if (resourceType !== ConfigResourceType.BROKER) return;
  if (resourceName !== '') checkNodeName(services.nodeId, resourceName, 'Unexpected broker id, expected');
  const before = configsOf(services.image(), ConfigResourceType.BROKER, resourceName);
  const after = changed(isIncremental ? before : new Map(), configs);
  rules.checkAltered(before, after);
  rules.checkBroker(after, resourceName !== '');
  const dynamic = dynamicBrokerConfigs(services.image(), services.nodeId);
  const layer = resourceName === '' ? 'cluster' : 'node';
  rules.checkReconfiguration(dynamic, { ...dynamic, [layer]: usableConfigs(after, layer) });
}

function changed(before: ReadonlyMap<string, string>, changes: readonly Change[]): Map<string, string> {
  const after = new Map(before);
  for (const { name, value, configOperation = SET } of changes) {
    const entries = (after.get(name) ?? '').split(',').filter((entry) => entry !== '');
    const given = (value ?? '').split(',').filter((entry) => entry !== '');
    if (configOperation === DELETE || value === null) after.delete(name);
    else if (configOperation === APPEND) after.set(name, [...new Set([...entries, ...given])].join(','));
    else if (configOperation === SUBTRACT) after.set(name, entries.filter((entry) => !given.includes(entry)).join(','));
    else after.set(name, value);
  }
  return after;
}

function resourceResponse(resource: Resource, errorCode: number, errorMessage: string | null): ResourceResponse {
  const { resourceType, resourceName } = resource;
  return { errorCode, errorMessage, resourceType, resourceName };
}
