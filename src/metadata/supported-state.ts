/**
 * Recognizes cluster state that Apache Kafka can create and kts cannot maintain. A node that ignored such state would
 * corrupt it, for example by omitting it from the next snapshot.
 */
import { KtsError } from '../base/kts-error.ts';
import { KAFKA_VERSION } from '../base/versions.ts';
import { METADATA_VERSION, metadataVersionName, supportedRange } from './features.ts';

/** The ZkMigrationState values PRE_MIGRATION and MIGRATION, in which ZooKeeper still holds a copy of the metadata. */
const MIGRATING_STATES: readonly number[] = [1, 2];

export interface ClusterState {
  /** The finalized feature levels, including `kraft.version`. */
  readonly features: Iterable<readonly [name: string, level: number]>;
  /** The value of the last ZkMigrationStateRecord, if there is one. */
  readonly zkMigrationState: number | undefined;
}

/** Returns the reason why no kts node may run in this cluster, or null if there is none. */
export function unsupportedStateError({ features, zkMigrationState }: ClusterState): KtsError | null {
  for (const [name, level] of features) {
    const { min, max } = supportedRange(name) ?? { min: 0, max: 0 };
    if (level === 0 || (level >= min && level <= max)) continue;
    const text = name === METADATA_VERSION ? metadataVersionName(level) : String(level);
    return new KtsError(`The cluster uses ${name}=${text}, which kts does not support.`, {
      hint: `kts supports the stable feature levels of Apache Kafka ${KAFKA_VERSION}. Run this node with Apache Kafka or a later kts.`,
    });
  }
  if (zkMigrationState === undefined || !MIGRATING_STATES.includes(zkMigrationState)) return null;
  return new KtsError('The cluster is being migrated from ZooKeeper, which kts does not support.', {
    hint: 'Finalize the migration with Apache Kafka 3.9, then switch to kts.',
  });
}
