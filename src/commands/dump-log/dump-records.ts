/** Shows the selected records of any number of partitions. Corrupt batches are reported and skipped. */

import { dirname } from 'node:path';
import type { Filter } from '../../admin/records/filter/filter.ts';
import { type LogBatch, LogFile, NoBatchError } from '../../cli/dump/log-file.ts';
import { baseOffsetAt, isControlAt, MAGIC_V2, magicAt } from '../../protocol/batch/batch.ts';
import { RecordCursor } from '../../protocol/batch/record.ts';
import { ProtocolError } from '../../protocol/kafka-error.ts';
import type { Files } from '../../runtime/runtime.ts';
import { isIntact } from './batch-line.ts';
import type { Decoder, RecordText, StoredRecord } from './decoder.ts';
import { partitionOf, type StoredPartition } from './find-files.ts';
import { legacyRecords } from './legacy-batch.ts';
import { withReadErrors } from './read-error.ts';
import { decodedRecord, type RecordView, type TimedRecord } from './record-view.ts';
import type { PartitionSelection, Selection } from './selection.ts';

export interface RecordDump {
  readonly files: Files;
  readonly selection: Selection;
  readonly filter: Filter | undefined;
  readonly view: RecordView;
  readonly maxBytes: number;
  /** Returns undefined for topics whose keys and values need no decoder. */
  readonly decoderOf: (topic: string) => Promise<Decoder | undefined>;
  readonly onCorruption: (message: string) => void;
}

interface Partition {
  readonly place: StoredPartition;
  readonly selection: PartitionSelection;
  readonly decoder: Decoder | undefined;
}

export async function dumpRecords(paths: readonly string[], dump: RecordDump): Promise<void> {
  const { files, view } = dump;
  try {
    for (const [directory, segments] of Map.groupBy(paths, dirname)) {
      const place = partitionOf(segments[0] as string) ?? { topic: directory, partition: 0 };
      const selection = dump.selection.of(files, segments);
      const decoder = await dump.decoderOf(place.topic);
      for (const [i, path] of segments.entries()) {
        const start = selection.startIn(files, path, segments[i + 1]);
        if (start !== undefined)
          withReadErrors(path, () => dumpSegment(path, start, { place, selection, decoder }, dump));
      }
    }
  } finally {
    view.flush();
  }
}

function dumpSegment(path: string, start: number, partition: Partition, dump: RecordDump): void {
  const { selection } = partition;
  const file = dump.files.openSync(path, 'r');
  try {
    const log = new LogFile(file, dump.maxBytes);
    for (const batch of log.batches(start)) {
      // In the legacy formats, a compressed wrapper message has the offset of its last inner message.
      const isOld = magicAt(batch.bytes, batch.at) < MAGIC_V2;
      if (!isOld && selection.isPastEnd(baseOffsetAt(batch.bytes, batch.at))) return;
      if (!selection.hasBatch(batch)) continue;
      if (!isIntact(batch)) {
        dump.onCorruption(`${path}: the batch at position ${batch.position} has an invalid checksum`);
      }
      try {
        showBatch(batch, partition, dump);
      } catch (error) {
        if (!(error instanceof ProtocolError)) throw error;
        dump.onCorruption(`${path}: the batch at position ${batch.position} cannot be read: ${error.message}`);
      }
    }
  } catch (error) {
    // The start of the next batch in this file is unknown. The remaining files are still shown.
    if (!(error instanceof NoBatchError)) throw error;
    dump.onCorruption(error.message);
  } finally {
    file.close();
  }
}

function showBatch(batch: LogBatch, { place, selection, decoder }: Partition, { view, filter }: RecordDump): void {
  const show = (record: TimedRecord): void => {
    if (!selection.has(record)) return;
    const text = decoder?.(record);
    if (filter?.matches(decodedRecord(record, text), place.partition, place.topic) === false) return;
    if (selection.matches(text ?? plainText(record))) view.show(record, place, text);
  };
  const { bytes, at } = batch;
  if (magicAt(bytes, at) < MAGIC_V2) {
    for (const record of legacyRecords(batch)) {
      show({ ...record, isLogAppendTime: record.timestampType === 'LogAppendTime', headers: [] });
    }
    return;
  }
  if (isControlAt(bytes, at)) return;
  const cursor = RecordCursor.open(bytes, at);
  while (cursor.next()) show(cursor);
}

/** Decodes the text lazily, because most runs have no pattern to match. */
function plainText({ key, value }: StoredRecord): RecordText {
  return {
    get key() {
      return key?.toString();
    },
    get value() {
      return value?.toString();
    },
  };
}
