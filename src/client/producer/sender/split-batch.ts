/** Splits a batch that a broker has rejected, so that the records that are not at fault can still be delivered. */
import { attributesAt, CODEC_MASK } from '../../../protocol/batch/batch.ts';
import { stampProducer, writeHeader } from '../../../protocol/batch/batch-header.ts';
import { type RecordData, readRecords } from '../../../protocol/batch/record.ts';
import type { Bytes } from '../../../protocol/batch/record-encoding.ts';
import { compress } from '../../../protocol/compression/compression.ts';
import { BatchWriter, batchSizeBound } from '../batch-writer.ts';
import { TAIL_ROOM } from '../produce-frame.ts';
import type { SealedBatch } from './partition-queue.ts';

function wholeBytes(buffer: Buffer | null): Bytes | null {
  return buffer === null ? null : { source: buffer, start: 0, end: buffer.length };
}

/** Builds the part whose first record has the index `first` in the whole batch. */
function buildPart(whole: SealedBatch, first: number, records: readonly RecordData[]): SealedBatch {
  const codec = attributesAt(whole.buffer, whole.start) & CODEC_MASK;
  const head = whole.start;
  const encoded = records.map((record) => ({
    timestamp: record.timestamp,
    key: wholeBytes(record.key),
    value: wholeBytes(record.value),
    headers: record.headers.map((header) => ({ key: Buffer.from(header.key), value: header.value })),
  }));
  let bound = 0;
  for (const record of encoded) bound += batchSizeBound(record.key, record.value, record.headers);
  const writer = new BatchWriter(Buffer.allocUnsafe(head + 61 + bound + TAIL_ROOM), head, head + 61 + bound);
  for (const record of encoded) writer.append(record.timestamp, record.key, record.value, record.headers);
  const sealed = sealInto(writer, codec, undefined);
  // This also writes the checksum, which the sender does again only for an idempotent producer.
  stampProducer(sealed.buffer, sealed.start, -1, -1, -1);
  const { createdAtMs, settle, owners } = whole;
  return {
    ...sealed,
    first: whole.first + first,
    count: records.length,
    createdAtMs,
    owners,
    settle,
    release: () => undefined,
  };
}

/** Finishes a writer's batch: in its own buffer, or compressed in a new one with the same free space in front. */
export function sealInto(
  writer: BatchWriter,
  codec: number,
  level: number | undefined,
): { readonly buffer: Buffer; readonly start: number; readonly end: number } {
  writer.seal(codec);
  const { buffer, start, end } = writer;
  if (codec === 0) return { buffer, start, end };
  const packed = compress(codec, level, buffer.subarray(start + 61, end));
  const target = Buffer.allocUnsafe(start + 61 + packed.length + TAIL_ROOM);
  packed.copy(target, start + 61);
  const { baseTimestamp, maxTimestamp, count } = writer;
  writeHeader(target, start, { size: 61 + packed.length, count, attributes: codec, baseTimestamp, maxTimestamp });
  return { buffer: target, start, end: start + 61 + packed.length };
}

/** Returns the indexes at which a new independent send starts, other than 0. */
function ownerChanges({ owners, first, count }: SealedBatch): number[] {
  const changes: number[] = [];
  for (let at = 1; owners !== undefined && at < count; at++) {
    if (owners[first + at] !== owners[first + at - 1]) changes.push(at);
  }
  return changes;
}

/** Returns the index at which to halve a batch. Independent sends stay whole while the batch has several. */
export function middleOf(batch: SealedBatch): number {
  const changes = ownerChanges(batch);
  return changes[changes.length >> 1] ?? Math.ceil(batch.count / 2);
}

export interface Isolation {
  /** The index of each part's first record. */
  readonly starts: readonly number[];
  /** For each part, whether all its sends are known to have an invalid record. */
  readonly isInvalid: readonly boolean[];
}

/**
 * Plans how to separate the sends with invalid records from the others. Returns undefined if all must fail. If the
 * broker has not named the records, the batch is halved.
 */
export function planIsolation(batch: SealedBatch, invalid: readonly number[]): Isolation | undefined {
  const { owners = [], first } = batch;
  const changes = ownerChanges(batch);
  if (changes.length === 0) return undefined;
  if (invalid.length === 0) return { starts: [0, middleOf(batch)], isInvalid: [false, false] };
  const failing = new Set(invalid.map((at) => owners[first + at]));
  const isFailing = (at: number) => failing.has(owners[first + at]);
  const starts = [0, ...changes.filter((at) => isFailing(at) !== isFailing(at - 1))];
  return starts.length === 1 ? undefined : { starts, isInvalid: starts.map(isFailing) };
}

/** `starts` begins with 0. The parts are copies, so the original batch is released. */
export function splitBatch(whole: SealedBatch, starts: readonly number[]): SealedBatch[] {
  const records = readRecords(whole.buffer, whole.start);
  const parts = starts.map((start, index) => buildPart(whole, start, records.slice(start, starts[index + 1])));
  whole.release();
  return parts;
}
