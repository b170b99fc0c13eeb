/** The APIs that each broker of a cluster supports, and the versions that this client would use. */
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import type { BrokerView } from '../../client/cluster/metadata.ts';
import { throwOnError } from '../../client/error-text.ts';
import { API_VERSIONS, SOFTWARE } from '../../network/client/client-link.ts';
import type { VersionRange } from '../../network/client/link.ts';
import { APIS, apiOf } from '../../protocol/apis.ts';
import { parseVersions } from '../../protocol/schema.ts';

export interface BrokerApi {
  readonly key: number;
  /** Undefined for an API that this client does not know. */
  readonly name: string | undefined;
  /** Undefined if the broker does not support the API. */
  readonly range: VersionRange | undefined;
  readonly usable: number | 'too old' | 'too new' | undefined;
}

export interface BrokerApis {
  readonly broker: BrokerView;
  /** The APIs sorted by key, or the error if the broker did not respond. */
  readonly apis: readonly BrokerApi[] | Error;
}

/** All APIs that are served on broker listeners. */
const BROKER_APIS = APIS.filter(({ listeners }) => listeners.includes('broker')).map(({ key }) => key);

export function brokerApi(key: number, range: VersionRange | undefined): BrokerApi {
  const api = apiOf(key);
  const name = api?.name;
  const own = api === undefined ? null : parseVersions(api.versions);
  if (own === null || range === undefined) return { key, name, range, usable: undefined };
  const usable = own.max < range.min ? 'too new' : range.max < own.min ? 'too old' : Math.min(own.max, range.max);
  return { key, name, range, usable };
}

export async function brokerApis(cluster: ClusterClient): Promise<BrokerApis[]> {
  await cluster.refresh([], { operation: 'METADATA' });
  const brokers = [...cluster.metadata.brokers].sort((a, b) => a.id - b.id);
  return Promise.all(
    brokers.map(async (broker) => {
      const apis = await apisOf(cluster, broker.id).catch((error: Error) => error);
      return { broker, apis };
    }),
  );
}

/** Returns the APIs of the given node, or of any connected node. A controller needs a separate client. */
export async function apisOf(cluster: ClusterClient, node?: number): Promise<BrokerApi[]> {
  const response = await cluster.call(API_VERSIONS, SOFTWARE, {
    ...(node === undefined ? {} : { node }),
    operation: 'apiVersions',
  });
  throwOnError(response.errorCode);
  const ranges = new Map(
    response.apiKeys.map(({ apiKey, minVersion: min, maxVersion: max }) => [apiKey, { min, max }]),
  );
  const keys = new Set([...ranges.keys(), ...BROKER_APIS]);
  return [...keys].sort((a, b) => a - b).map((key) => brokerApi(key, ranges.get(key)));
}
