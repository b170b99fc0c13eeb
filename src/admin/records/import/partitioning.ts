/**
 * Chooses the partition of each imported record. A record keeps its partition number if the source and the target have
 * the same partition count. Otherwise its key decides, so that it shares a partition with later records of that key.
 */
import { partitionForKey } from '../../../client/producer/partitioner.ts';
import type { Chunks } from './decompress.ts';
import type { ImportNotice } from './notices.ts';
import { type ImportedRecord, InvalidLineError, parseRecordLine } from './record-lines.ts';
import { textLines } from './text-lines.ts';

export type PartitionBy = 'key' | 'number';

/** The number of distinct keys from which the partition count of a topic is inferred. */
const SAMPLE_KEYS = 100;
/** A larger partition count is never inferred, so that one wrong line cannot create a huge topic. */
const MAX_INFERRED_PARTITIONS = 10_000;

function hashPartition(key: Buffer | string, partitions: number): number {
  const bytes = typeof key === 'string' ? Buffer.from(key) : key;
  return partitionForKey(bytes, 0, bytes.length, partitions);
}

interface Survey {
  highest: number;
  /** Partitions by key, with the key's bytes as a Latin-1 string. */
  readonly sample: Map<string, number>;
}

export interface InferredCount {
  readonly count: number;
  /** The default partitioner did not place the keys, so the source may have had more partitions. */
  readonly isLowerBound: boolean;
}

/** The highest partitions may be empty, so the count is the lowest one that explains where the keys are. */
function inferCount({ highest, sample }: Survey): InferredCount {
  const keys = [...sample].map(([key, partition]) => ({ key: Buffer.from(key, 'latin1'), partition }));
  // With few keys, some large count would fit by chance.
  const limit = keys.length < 3 ? highest + 1 : 4 * (highest + 1);
  for (let count = highest + 1; count <= limit; count++) {
    if (keys.every(({ key, partition }) => hashPartition(key, count) === partition))
      return { count, isLowerBound: false };
  }
  return { count: highest + 1, isLowerBound: true };
}

function addToSurvey(surveys: Map<string | undefined, Survey>, text: string): void {
  try {
    const { topic, partition, key, isExported } = parseRecordLine(text);
    if (!isExported || partition === undefined || partition >= MAX_INFERRED_PARTITIONS) return;
    const survey = surveys.get(topic) ?? { highest: 0, sample: new Map() };
    surveys.set(topic, survey);
    survey.highest = Math.max(survey.highest, partition);
    if (key !== null && survey.sample.size < SAMPLE_KEYS)
      survey.sample.set(Buffer.from(key).toString('latin1'), partition);
  } catch (error) {
    if (!(error instanceof InvalidLineError)) throw error;
  }
}

/** Infers the partition count of each source topic from files that do not state it. Reads the files to their end. */
export async function inferPartitionCounts(
  files: readonly (() => Chunks)[],
  isStopped: () => boolean,
): Promise<Map<string | undefined, InferredCount>> {
  const surveys = new Map<string | undefined, Survey>();
  for (const open of files) {
    try {
      for await (const lines of textLines(open())) {
        if (isStopped()) break;
        for (const { text } of lines) if (text !== undefined) addToSurvey(surveys, text);
      }
    } catch {
      // The import reports an unreadable or corrupt file when it reaches the same position.
    }
  }
  return new Map([...surveys].map(([topic, survey]) => [topic, inferCount(survey)]));
}

export interface PlacementOptions {
  readonly topic: string;
  readonly partitions: number;
  /** The partition count of the source topic, if it is known. */
  readonly sourcePartitions: number | undefined;
  readonly partitionBy: PartitionBy | undefined;
  readonly notify: (notice: ImportNotice) => void;
}

/** Places the records of one source topic in one target topic. */
export class Placement {
  readonly #options: PlacementOptions;
  readonly #byKey: boolean;
  #checksKeys: boolean;
  #reportedMissing = false;

  constructor(options: PlacementOptions) {
    const { topic, partitions, sourcePartitions, partitionBy, notify } = options;
    const differs = sourcePartitions !== undefined && sourcePartitions !== partitions;
    this.#options = options;
    this.#byKey = partitionBy === undefined ? differs : partitionBy === 'key';
    this.#checksKeys = partitionBy === undefined && sourcePartitions === undefined;
    if (differs && partitionBy === undefined) notify({ kind: 'repartitioned', topic, partitions, sourcePartitions });
  }

  /** Returns undefined to leave the choice to the producer's partitioner. */
  partitionOf(record: ImportedRecord): number | undefined {
    const { topic, partitions, notify } = this.#options;
    const { partition, key } = record;
    if (partition === undefined) return undefined;
    // Records without a key stay together, which preserves their order.
    if (this.#byKey) return key === null ? partition % partitions : undefined;
    if (partition >= partitions) {
      if (!this.#reportedMissing) notify({ kind: 'missing-partition', topic, partition });
      this.#reportedMissing = true;
      return undefined;
    }
    if (this.#checksKeys && isMisplaced(record, partitions)) {
      notify({ kind: 'keys-may-split', topic, partitions });
      this.#checksKeys = false;
    }
    return partition;
  }
}

/** Returns whether an exported record's partition is not the one that the default partitioner chooses for its key. */
export function isMisplaced({ partition, key, isExported }: ImportedRecord, partitions: number): boolean {
  if (!isExported || partition === undefined) return false;
  return partition >= partitions || (key !== null && hashPartition(key, partitions) !== partition);
}
