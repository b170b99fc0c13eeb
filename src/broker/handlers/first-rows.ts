/** The APIs that a broker answers as soon as it has started. All others are loaded while it runs. */
import type { BrokerConfig } from '../../config/broker-config.ts';
import { CLIENT_METRICS } from '../../config/keys/kts-keys.ts';
import type { ApiRow } from '../../network/server/handler.ts';
import { APIS, type Api, ApiKey, type ApiName, apiOf } from '../../protocol/apis.ts';
import type { BrokerServices } from '../services.ts';
import { fetchRow } from './fetch.ts';
import { listOffsetsRow } from './list-offsets.ts';
import { metadataRow } from './metadata.ts';
import { produceRow } from './produce.ts';

/** Kafka's brokers answer them, and this one does not. ApiVersions must not name them before all code is loaded either. */
const UNANSWERED: ReadonlySet<ApiName> = new Set<ApiName>(['GetTelemetrySubscriptions', 'PushTelemetry']);

const OF_TELEMETRY = ['GetTelemetrySubscriptions', 'PushTelemetry', 'DescribeClientMetrics'] as const;

const ALWAYS: readonly Api[] = APIS.filter(
  ({ name, listeners }) =>
    name !== 'ApiVersions' && listeners.some((kind) => kind === 'broker') && !UNANSWERED.has(name),
);

/** All APIs that this broker answers once its code is loaded. */
export function announcedApis(config: BrokerConfig): readonly Api[] {
  return config[CLIENT_METRICS] ? [...ALWAYS, ...OF_TELEMETRY.map((name) => apiOf(ApiKey[name]) as Api)] : ALWAYS;
}

export function firstRows(services: BrokerServices): ApiRow[] {
  return [produceRow(services), fetchRow(services), listOffsetsRow(services), metadataRow(services)];
}
