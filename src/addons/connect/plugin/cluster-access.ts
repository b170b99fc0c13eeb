/** The part of a source task's context that only built-in connectors use. */
import type { ClusterClient } from '../../../client/cluster/cluster-client.ts';
import type { Properties, SourceContext } from './plugin.ts';

export interface ClusterAccess extends SourceContext {
  /** Returns a client with the connector's consumer settings and these overrides. It is closed with the task. */
  consumerCluster?(overrides: Properties): ClusterClient;
  /** Resolves once the offsets of the batches that `poll` has returned so far are committed. Call it only within `poll`. */
  commitPolled?(): Promise<void>;
}
