/** Reads and changes the feature levels of a cluster. */
import { type FeatureUpdate, updateFeatures } from '../../client/admin/cluster.ts';
import type { ClusterClient } from '../../client/cluster/cluster-client.ts';
import { throwOnError } from '../../client/error-text.ts';
import { API_VERSIONS, SOFTWARE } from '../../network/client/client-link.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';

export interface FeatureLevel {
  readonly name: string;
  readonly minSupported: number;
  readonly maxSupported: number;
  /** 0 when the feature is not in use. */
  readonly finalized: number;
}

export interface FeatureLevels {
  /** The metadata offset at which the node read the levels. */
  readonly epoch: number;
  /** The features sorted by name. */
  readonly features: readonly FeatureLevel[];
}

/** Returns the levels as reported by `node`, or by any node. */
export async function featureLevels(cluster: ClusterClient, node?: number): Promise<FeatureLevels> {
  const options = { operation: 'describeFeatures', ...(node === undefined ? {} : { node }) };
  const response = await cluster.call(API_VERSIONS, SOFTWARE, options);
  throwOnError(response.errorCode);
  const finalized = new Map(response.finalizedFeatures.map(({ name, maxVersionLevel }) => [name, maxVersionLevel]));
  const features = response.supportedFeatures.map(({ name, minVersion, maxVersion }) => {
    return { name, minSupported: minVersion, maxSupported: maxVersion, finalized: finalized.get(name) ?? 0 };
  });
  return {
    epoch: response.finalizedFeaturesEpoch,
    features: features.sort((a, b) => (a.name < b.name ? -1 : 1)),
  };
}

/** Changes all levels atomically. Returns the cluster's error, or null on success. */
export async function changeFeatures(
  cluster: ClusterClient,
  updates: readonly FeatureUpdate[],
  validateOnly: boolean,
): Promise<KafkaError | null> {
  try {
    await updateFeatures(cluster, updates, { validateOnly });
    return null;
  } catch (error) {
    if (error instanceof KafkaError) return error;
    throw error;
  }
}
