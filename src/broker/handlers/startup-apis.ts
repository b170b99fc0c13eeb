/** The APIs that a broker serves as soon as it starts. The other handlers are loaded in the background. */
import type { BrokerConfig } from '../../config/broker-config.ts';
import { CLIENT_METRICS } from '../../config/keys/kts-keys.ts';
import type { ApiRow } from '../../network/server/handler.ts';
import { APIS, type Api, ApiKey, type ApiName, apiOf } from '../../protocol/apis.ts';
import type { BrokerServices } from '../services.ts';
import { fetchRow } from './fetch.ts';
import { listOffsetsRow } from './list-offsets.ts';
import { metadataRow } from './metadata.ts';
import { produceRow } from './produce.ts';

/**
 * APIs that Kafka's brokers support and kts does not by default. ApiVersions must omit them even before all handlers
 * load.
 */
const UNSUPPORTED: ReadonlySet<ApiName> = new Set<ApiName>(['GetTelemetrySubscriptions', 'PushTelemetry']);

const TELEMETRY_APIS = ['GetTelemetrySubscriptions', 'PushTelemetry', 'DescribeClientMetrics'] as const;

const ALWAYS: readonly Api[] = APIS.filter(
  ({ name, listeners }) =>
    name !== 'ApiVersions' && listeners.some((kind) => kind === 'broker') && !UNSUPPORTED.has(name),
);

/** Returns every API that this broker serves once all handlers are loaded. */
export function advertisedApis(config: BrokerConfig): readonly Api[] {
  const others = [...(config[CLIENT_METRICS] ? TELEMETRY_APIS : []), 'DeleteIdleState'] as const;
  return [...ALWAYS, ...others.map((name) => apiOf(ApiKey[name]) as Api)];
}

export function startupRows(services: BrokerServices): ApiRow[] {
  return [produceRow(services), fetchRow(services), listOffsetsRow(services), metadataRow(services)];
}
