/**
 * Reads the parts of a stopped node's metadata that decide whether kts may use its directories. No file is changed, so
 * the log is not recovered: reading ends at the first invalid batch, and records that may be uncommitted are included.
 */
import { join } from 'node:path';
import type { Uuid } from '../../base/uuid.ts';
import type { MetadataDelta } from '../../metadata/delta.ts';
import { KRAFT_VERSION } from '../../metadata/features.ts';
import { ConfigResourceType } from '../../metadata/image.ts';
import { decodeRecord, type MetadataRecord, recordTypeOf } from '../../metadata/records.ts';
import type { ClusterState } from '../../metadata/supported-state.ts';
import { crcMatches, forEachBatch, isControlAt, lastOffsetAt } from '../../protocol/batch/batch.ts';
import { readControlBatch } from '../../raft/log/control-records.ts';
import {
  batchValues,
  compareSnapshotIds,
  parseSnapshotFileName,
  snapshotFileName,
} from '../../raft/log/snapshot-files.ts';
import type { Files } from '../../runtime/runtime.ts';
import { LOG_SUFFIX, METADATA_TOPIC_DIRECTORY, offsetName, offsetOfName } from '../../storage/file-names.ts';
import { walkBatches } from '../../storage/segment/batch-scan.ts';

/** Partition records, which are most of a large cluster's metadata, are decoded only on request. */
const DECODED_TYPES: ReadonlySet<string> = new Set([
  'topic',
  'removeTopic',
  'config',
  'featureLevel',
  'zkMigrationState',
]);

const TOPIC_TYPES: ReadonlySet<string> = new Set(['topic', 'removeTopic', 'partition', 'partitionChange']);

export class StoredMetadata implements ClusterState {
  readonly features = new Map<string, number>();
  zkMigrationState: number | undefined;
  /** The config overrides of every topic, by topic name. */
  readonly topics = new Map<string, Map<string, string>>();
  readonly #topicNames = new Map<Uuid, string>();
  readonly #partitions: MetadataDelta | undefined;

  /**
   * Throws a ProtocolError for a record that this version cannot decode. The records of topics and partitions are also
   * replayed into `partitions`.
   */
  constructor(files: Files, metadataLogDir: string, partitions?: MetadataDelta) {
    this.#partitions = partitions;
    const directory = join(metadataLogDir, METADATA_TOPIC_DIRECTORY);
    const names = files.statSync(directory) === null ? [] : files.listSync(directory);
    const snapshots = names.flatMap((name) => parseSnapshotFileName(name) ?? []);
    const snapshot = snapshots.sort(compareSnapshotIds).at(-1);
    if (snapshot !== undefined) {
      const content = files.readFileSync(join(directory, snapshotFileName(snapshot)));
      forEachBatch(content, (bytes, at) => this.#replayBatch(bytes, at));
    }
    const from = snapshot?.endOffset ?? 0;
    const baseOffsets = names.map((name) => offsetOfName(name, LOG_SUFFIX)).filter((offset) => offset >= 0);
    for (const [i, baseOffset] of baseOffsets.sort((a, b) => a - b).entries()) {
      if ((baseOffsets[i + 1] ?? Number.POSITIVE_INFINITY) <= from) continue;
      if (!this.#replaySegment(files, join(directory, offsetName(baseOffset) + LOG_SUFFIX), from)) return;
    }
  }

  /** Returns false if the segment has an invalid batch. */
  #replaySegment(files: Files, path: string, fromOffset: number): boolean {
    const file = files.openSync(path, 'r');
    try {
      const size = file.sizeSync();
      const { position } = walkBatches(file, 0, size, (bytes, at) =>
        lastOffsetAt(bytes, at) < fromOffset || this.#replayBatch(bytes, at) ? true : null,
      );
      return position === size;
    } finally {
      file.close();
    }
  }

  /** Returns false if the batch is corrupt. */
  #replayBatch(bytes: Uint8Array, at: number): boolean {
    if (!crcMatches(bytes, at)) return false;
    if (isControlAt(bytes, at)) {
      const { kraftVersion } = readControlBatch(bytes, at);
      if (kraftVersion !== undefined) this.features.set(KRAFT_VERSION, kraftVersion);
      return true;
    }
    for (const value of batchValues(bytes, at)) {
      const type = recordTypeOf(value);
      if (DECODED_TYPES.has(type)) this.#replay(decodeRecord(value));
      if (TOPIC_TYPES.has(type)) this.#partitions?.replay(decodeRecord(value));
    }
    return true;
  }

  #replay({ type, value }: MetadataRecord): void {
    if (type === 'featureLevel') this.features.set(value.name, value.featureLevel);
    else if (type === 'zkMigrationState') this.zkMigrationState = value.zkMigrationState;
    else if (type === 'removeTopic') this.topics.delete(this.#topicNames.get(value.topicId) ?? '');
    else if (type === 'topic') {
      this.#topicNames.set(value.topicId, value.name);
      this.topics.set(value.name, new Map());
    } else if (type === 'config' && value.resourceType === ConfigResourceType.TOPIC) {
      const overrides = this.topics.get(value.resourceName);
      if (value.value === null) overrides?.delete(value.name);
      else overrides?.set(value.name, value.value);
    }
  }
}
