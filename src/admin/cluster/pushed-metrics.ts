/** Reads the metrics that clients have pushed to the brokers (KIP-714). Only kts brokers store them. */

import { compareNames } from '../../base/sorted.ts';
import { askAllBrokers } from '../../client/admin/all-brokers.ts';
import type { CallOptions } from '../../client/cluster/cluster-client.ts';
import { throwOnError } from '../../client/error-text.ts';
import { api } from '../../network/api.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import {
  type DescribeClientMetricsResponse,
  describeClientMetricsRequest,
  describeClientMetricsResponse,
} from '../../protocol/extensions/describe-client-metrics.ts';
import { hasErrorCode } from '../../protocol/kafka-error.ts';
import { type MetricPoint, pushedPoints } from '../../protocol/otlp/reader.ts';
import type { AdminClient } from '../admin-client.ts';

const DESCRIBE_CLIENT_METRICS = api(describeClientMetricsRequest, describeClientMetricsResponse);

type DescribedClient = DescribeClientMetricsResponse['clients'][number];

export interface PushingClient extends Omit<DescribedClient, 'compressionType' | 'metrics'> {
  readonly points: readonly MetricPoint[];
}

/**
 * Returns the clients with their latest metrics, sorted by client id. `clients` holds client ids or client instance
 * ids; an empty list selects all. Returns null if no broker collects metrics.
 */
export async function pushedMetrics(
  { cluster }: AdminClient,
  clients: readonly string[],
): Promise<PushingClient[] | null> {
  const about = { deadline: cluster.deadline(), operation: 'describeClientMetrics' };
  await cluster.refresh([], about);
  const results = await askAllBrokers(cluster, about, async (options) => {
    try {
      return await describe(options);
    } catch (error) {
      if (hasErrorCode(error, ErrorCode.UNSUPPORTED_VERSION)) return null;
      throw error;
    }
  });
  const received = results.filter((response) => response !== null);
  return received.length === 0 ? null : latest(received.flat());

  async function describe(options: CallOptions): Promise<readonly DescribedClient[]> {
    const response = await cluster.call(DESCRIBE_CLIENT_METRICS, { clients: [...clients] }, options);
    throwOnError(response.errorCode);
    return response.clients;
  }
}

/** Keeps the newest entry per client, because a client that switched brokers is known to both. */
function latest(found: readonly DescribedClient[]): PushingClient[] {
  const clients = new Map<string, DescribedClient>();
  for (const client of found) {
    const other = clients.get(client.clientInstanceId);
    if (other === undefined || client.ageMs < other.ageMs) clients.set(client.clientInstanceId, client);
  }
  return [...clients.values()]
    .sort((a, b) => compareNames(a.clientId, b.clientId))
    .map(({ compressionType, metrics, ...client }) => ({
      ...client,
      points: [...pushedPoints(compressionType, metrics)],
    }));
}
