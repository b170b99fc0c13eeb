/** What the parts of a broker's tiered storage share. */
import type { Logger } from '../../base/logger.ts';
import type { Turns } from '../../base/turns.ts';
import type { Uuid } from '../../base/uuid.ts';
import type { ObjectStore } from '../../object-store/object-store.ts';
import type { RemoteFiles } from '../../storage/remote/remote-files.ts';
import type { BrokerRequests } from '../broker-requests.ts';
import type { BrokerServices } from '../services.ts';
import type { KeptSegments } from './kept-segments.ts';
import type { Problems } from './problems.ts';
import type { RemoteMetadata } from './remote-metadata.ts';
import type { TieredSettings } from './settings.ts';
import type { Throttle } from './throttle.ts';
import type { UploadRemains } from './upload-remains.ts';

export type TieredServices = Pick<
  BrokerServices,
  'memory' | 'nodeId' | 'config' | 'runtime' | 'logger' | 'replicas' | 'logs' | 'controller' | 'image'
>;

export interface TieredContext {
  readonly services: TieredServices;
  readonly settings: TieredSettings;
  readonly logger: Logger;
  readonly store: ObjectStore;
  readonly files: RemoteFiles;
  readonly metadata: RemoteMetadata;
  readonly requests: Pick<BrokerRequests, 'send'>;
  readonly problems: Problems;
  readonly kept: KeptSegments;
  readonly remains: UploadRemains;
  /** The tiered topics whose deletion this node has read in the cluster metadata since it started. */
  readonly removedTopics: ReadonlySet<Uuid>;
  readonly copies: Turns;
  readonly deletions: Turns;
  readonly copyQuota: Throttle;
  readonly fetchQuota: Throttle;
  /** Writes a log directory's checkpoints. Concurrent callers share one pass over its logs. */
  checkpoint(directory: string): Promise<void>;
  /**
   * Resolves if the store is still the one that the node has used, and a log directory names it. Without that note, an
   * offloaded log cannot restart during an outage.
   */
  checkStore(): Promise<void>;
  isStopped(): boolean;
}
