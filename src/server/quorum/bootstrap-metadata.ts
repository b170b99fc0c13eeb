/**
 * A cluster's initial metadata: the features, and any SCRAM credentials, that `storage format` wrote. From Kafka 4.4 on
 * they are in the metadata log's first snapshot; before that they are in `bootstrap.checkpoint`.
 */
import { join } from 'node:path';
import type { BootstrapMetadata } from '../../controller/controller-config.ts';
import { METADATA_VERSION, MV } from '../../metadata/features.ts';
import { decodeRecord, type MetadataRecord, metadataRecord } from '../../metadata/records.ts';
import { BOOTSTRAP_SNAPSHOT, SnapshotContent, snapshotFileName } from '../../raft/log/snapshot-files.ts';
import type { Files } from '../../runtime/runtime.ts';
import { METADATA_TOPIC_DIRECTORY } from '../../storage/file-names.ts';

const BOOTSTRAP_CHECKPOINT = 'bootstrap.checkpoint';

/** Reads a directory's bootstrap metadata. If there is none, Kafka's default is just the latest metadata.version. */
export function readBootstrap(files: Files, directory: string): BootstrapMetadata {
  const snapshot = join(directory, METADATA_TOPIC_DIRECTORY, snapshotFileName(BOOTSTRAP_SNAPSHOT));
  const records = snapshotRecords(files, snapshot);
  // The first snapshot of older releases holds only voters.
  if (records !== null && records.length > 0) return { records, source: 'bootstrap' };
  const path = join(directory, BOOTSTRAP_CHECKPOINT);
  const older = snapshotRecords(files, path);
  if (older !== null) return { records: older, source: `the binary bootstrap metadata file: ${path}` };
  const latest = metadataRecord('featureLevel', 0, { name: METADATA_VERSION, featureLevel: MV.latest });
  return { records: [latest], source: 'the default bootstrap' };
}

function snapshotRecords(files: Files, path: string): MetadataRecord[] | null {
  if (files.statSync(path) === null) return null;
  const content = new SnapshotContent(BOOTSTRAP_SNAPSHOT, files.readFileSync(path), path);
  return [...content.batches()].flatMap((values) => values.map((value) => decodeRecord(value)));
}
