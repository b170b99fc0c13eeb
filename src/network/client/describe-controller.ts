/** Sends DescribeCluster to a controller's own listener, over a separate connection. */
import {
  type DescribeClusterResponse,
  describeClusterRequest,
  describeClusterResponse,
} from '../../protocol/messages/describe-cluster.ts';
import type { Runtime } from '../../runtime/runtime.ts';
import type { Address } from '../address.ts';
import { api } from '../api.ts';
import { type ChannelSecurity, PLAINTEXT } from './channel-security.ts';
import { ClientLink } from './client-link.ts';

const DESCRIBE_CLUSTER = api(describeClusterRequest, describeClusterResponse);
const TIMEOUT_MS = 2_000;

/** The kind of nodes that DescribeCluster returns. */
export const EndpointType = { brokers: 1, controllers: 2 } as const;

/**
 * Returns one response per endpoint type, or null if the node is not a controller. Rejects if the node does not
 * respond.
 */
export async function describeController(
  address: Address,
  endpointTypes: readonly number[],
  runtime: Runtime,
  security: ChannelSecurity = PLAINTEXT,
): Promise<DescribeClusterResponse[] | null> {
  const timeouts = { connectTimeoutMs: TIMEOUT_MS, requestTimeoutMs: TIMEOUT_MS, idleMs: -1 };
  const link = await ClientLink.open({ runtime, security, address, clientId: 'kts', ...timeouts });
  try {
    const version = link.version(DESCRIBE_CLUSTER);
    if (version === undefined || version < 1) return null;
    const responses: DescribeClusterResponse[] = [];
    for (const endpointType of endpointTypes) {
      const request = { includeClusterAuthorizedOperations: true, endpointType, includeFencedBrokers: true };
      responses.push(await link.send(DESCRIBE_CLUSTER, version, request, TIMEOUT_MS));
    }
    return responses;
  } finally {
    link.close();
  }
}
