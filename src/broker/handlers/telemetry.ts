/**
 * GetTelemetrySubscriptions and PushTelemetry (KIP-714), and the kts-only DescribeClientMetrics. These APIs are neither
 * served nor advertised unless the node is configured to receive client metrics.
 */
import { ZERO_UUID } from '../../base/uuid.ts';
import { type ApiRow, apiRow } from '../../network/server/handler.ts';
import { CODEC } from '../../protocol/compression/compression.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import {
  describeClientMetricsRequest,
  describeClientMetricsResponse,
} from '../../protocol/extensions/describe-client-metrics.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import {
  getTelemetrySubscriptionsRequest,
  getTelemetrySubscriptionsResponse,
} from '../../protocol/messages/get-telemetry-subscriptions.ts';
import { pushTelemetryRequest, pushTelemetryResponse } from '../../protocol/messages/push-telemetry.ts';
import { Operation } from '../../security/authorizer/acl.ts';
import type { BrokerServices } from '../services.ts';
import type { ClientInstance } from '../telemetry/client-instance.ts';
import type { ClientMetricsManager } from '../telemetry/client-metrics-manager.ts';

/** In order of preference, as in Kafka. */
const ACCEPTED_CODECS = [CODEC.zstd, CODEC.lz4, CODEC.gzip, CODEC.snappy];

const NO_SUBSCRIPTION = {
  throttleTimeMs: 0,
  clientInstanceId: ZERO_UUID,
  subscriptionId: 0,
  acceptedCompressionTypes: [],
  pushIntervalMs: 0,
  telemetryMaxBytes: 0,
  deltaTemporality: false,
  requestedMetrics: [],
};

export function telemetryRows(services: BrokerServices): ApiRow[] {
  const { clientMetrics } = services;
  if (clientMetrics === null) return [];
  return [subscriptionsRow(services, clientMetrics), pushRow(clientMetrics), describeRow(services, clientMetrics)];
}

function subscriptionsRow(services: BrokerServices, manager: ClientMetricsManager): ApiRow {
  return apiRow({
    request: getTelemetrySubscriptionsRequest,
    response: getTelemetrySubscriptionsResponse,
    handle: ({ clientInstanceId }, context) => {
      const instance = manager.subscribe(clientInstanceId, context);
      if (instance === null)
        throw new KafkaError(ErrorCode.THROTTLING_QUOTA_EXCEEDED, 'requested before the push interval elapsed');
      return {
        throttleTimeMs: 0,
        errorCode: ErrorCode.NONE,
        clientInstanceId: instance.client.instanceId,
        subscriptionId: instance.subscriptionId,
        acceptedCompressionTypes: ACCEPTED_CODECS,
        pushIntervalMs: instance.wanted.intervalMs,
        telemetryMaxBytes: services.config['telemetry.max.bytes'],
        // Kafka requests deltas. kts requests cumulative values, which do not depend on earlier pushes and which
        // Prometheus reads directly.
        deltaTemporality: false,
        requestedMetrics: [...instance.wanted.metrics],
      };
    },
    errorResponse: (_request, errorCode) => ({ ...NO_SUBSCRIPTION, errorCode }),
  });
}

function pushRow(manager: ClientMetricsManager): ApiRow {
  return apiRow({
    request: pushTelemetryRequest,
    response: pushTelemetryResponse,
    handle: (request, context) => ({ throttleTimeMs: 0, errorCode: manager.push(request, context) }),
    errorResponse: (_request, errorCode) => ({ throttleTimeMs: 0, errorCode }),
  });
}

function describeRow({ authorization, runtime }: BrokerServices, manager: ClientMetricsManager): ApiRow {
  return apiRow({
    request: describeClientMetricsRequest,
    response: describeClientMetricsResponse,
    handle: ({ clients }, context) => {
      authorization.authorizeCluster(context, Operation.DESCRIBE);
      const nowMs = runtime.clock.monotonicMs();
      const wanted = manager.pushed().filter(({ client: { clientId, instanceId } }) => {
        return clients.length === 0 || clients.includes(clientId) || clients.includes(instanceId);
      });
      const described = wanted.map((instance) => describe(instance, nowMs));
      return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, clients: described };
    },
    errorResponse: (_request, errorCode) => ({ throttleTimeMs: 0, errorCode, clients: [] }),
  });
}

function describe({ client, push, wanted, isTerminating }: ClientInstance, nowMs: number) {
  const { instanceId, ...about } = client;
  return {
    ...about,
    clientInstanceId: instanceId,
    ageMs: Math.round(nowMs - (push?.atMs ?? nowMs)),
    pushIntervalMs: wanted.intervalMs,
    terminating: isTerminating,
    compressionType: push?.compressionType ?? CODEC.none,
    metrics: push?.metrics ?? Buffer.of(),
  };
}
