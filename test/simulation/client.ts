/** The clients of a simulation: what they run on, and their connections to the cluster. */

import type { Seeded } from '../../src/base/seeded.ts';
import { ClusterClient } from '../../src/client/cluster/cluster-client.ts';
import type { Runtime } from '../../src/runtime/runtime.ts';

export interface ClientOptions {
  readonly runtime: Runtime;
  readonly random: Seeded;
  readonly bootstrapServers: string;
}

export function clusterClient({ runtime, random, bootstrapServers }: ClientOptions, clientId: string): ClusterClient {
  return new ClusterClient({
    runtime,
    settings: {
      bootstrapServers,
      clientId,
      requestTimeoutMs: random.pick([1_500, 3_000, 10_000]),
      apiTimeoutMs: 15_000,
      bootstrapTimeoutMs: 120_000,
      connectTimeoutMs: 1_000,
      connectTimeoutMaxMs: 2_000,
      retryBackoffMs: 50,
      metadataMaxAgeMs: 5_000,
    },
  });
}
