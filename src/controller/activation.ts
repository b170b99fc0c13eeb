/**
 * The records that a controller writes when it becomes active: on an empty log, the bootstrap metadata inside a
 * transaction; otherwise, an abort for any transaction that the previous controller left open.
 */
import { ELIGIBLE_LEADER_REPLICAS_VERSION, METADATA_VERSION, MV } from '../metadata/features.ts';
import { ConfigResourceType, type MetadataImage } from '../metadata/image.ts';
import { type MetadataRecord, metadataRecord } from '../metadata/records.ts';
import { configRecord } from '../metadata/snapshot-records.ts';
import type { BootstrapMetadata } from './controller-config.ts';

export const MIN_INSYNC_REPLICAS = 'min.insync.replicas';

export interface Activation {
  readonly records: readonly MetadataRecord[];
  /** The reason, for log messages. */
  readonly reason: string;
}

function levelIn(records: readonly MetadataRecord[], feature: string): number {
  for (const record of records) {
    if (record.type === 'featureLevel' && record.value.name === feature) return record.value.featureLevel;
  }
  return 0;
}

/** ELR depends on the minimum ISR, so a cluster with ELR needs one minimum that all brokers agree on. */
function bootstrapContent(bootstrap: BootstrapMetadata, minInsyncReplicas: number): MetadataRecord[] {
  const records = [...bootstrap.records];
  if (levelIn(records, ELIGIBLE_LEADER_REPLICAS_VERSION) >= 1) {
    records.push(configRecord(ConfigResourceType.BROKER, '', MIN_INSYNC_REPLICAS, String(minInsyncReplicas)));
  }
  return records;
}

function bootstrapRecords(bootstrap: BootstrapMetadata, minInsyncReplicas: number): MetadataRecord[] {
  const content = bootstrapContent(bootstrap, minInsyncReplicas);
  if (levelIn(content, METADATA_VERSION) < MV.transactions) return content;
  return [
    metadataRecord('beginTransaction', 0, { name: 'Bootstrap records' }),
    ...content,
    metadataRecord('endTransaction', 0, {}),
  ];
}

/** `image` is the committed image, which excludes the records of an open transaction. */
export function activationRecords(
  image: MetadataImage,
  openTransaction: boolean,
  bootstrap: BootstrapMetadata,
  minInsyncReplicas: number,
): Activation {
  const abort = openTransaction ? [metadataRecord('abortTransaction', 0, { reason: 'Controller failover' })] : [];
  const empty = image.features.size === 0 && image.topics.size === 0 && image.brokers.size === 0;
  if (!empty) {
    return {
      records: abort,
      reason: openTransaction
        ? 'Aborting the partially written transaction of a previous controller.'
        : `Loaded metadata.version ${image.features.get(METADATA_VERSION) ?? MV.unset}.`,
    };
  }
  const records = bootstrapRecords(bootstrap, minInsyncReplicas);
  return {
    records: [...abort, ...records],
    reason: `The metadata log appears to be empty. Appending ${records.length} bootstrap record(s) from ${bootstrap.source}.`,
  };
}
