/** Builds a metadata image from files. The files are only read, so their node may be running. */
import { basename, dirname, join } from 'node:path';
import { EXIT, KtsError } from '../../base/kts-error.ts';
import { javaError } from '../../cli/dump/java-error.ts';
import { LogFile } from '../../cli/dump/log-file.ts';
import type { MetadataImage } from '../../metadata/image.ts';
import { ImageBuilder } from '../../metadata/image-builder.ts';
import {
  baseOffsetAt,
  crcMatches,
  isControlAt,
  lastOffsetAt,
  maxTimestampAt,
  partitionLeaderEpochAt,
} from '../../protocol/batch/batch.ts';
import { ProtocolError } from '../../protocol/kafka-error.ts';
import {
  batchValues,
  compareSnapshotIds,
  parseSnapshotFileName,
  SnapshotContent,
} from '../../raft/log/snapshot-files.ts';
import type { CommittedBatch } from '../../raft/raft-client.ts';
import type { Files } from '../../runtime/runtime.ts';

const METADATA_DIRECTORY = '__cluster_metadata-0';
const SEGMENT = /^\d{20}\.log$/;

/** The maximum number of records to apply to the image in one step. */
const MAX_MERGED_RECORDS = 10_000;

interface LogBatch {
  readonly bytes: Uint8Array;
  readonly at: number;
  readonly size: number;
}

/**
 * Applies the batches of a log to an image. An idle quorum writes two batches per second, and each image update costs
 * more than a record does, so consecutive batches are merged.
 */
export class LogReplay {
  readonly #builder: ImageBuilder;
  /** The source of the batches, for error messages. */
  readonly #path: string;
  #joined: CommittedBatch | undefined;
  #values: Uint8Array[] = [];

  constructor(builder: ImageBuilder, path: string) {
    this.#builder = builder;
    this.#path = path;
  }

  /** Skips batches that the image already includes. */
  add({ bytes, at, size }: LogBatch): void {
    const lastOffset = lastOffsetAt(bytes, at);
    if (lastOffset <= (this.#joined?.lastOffset ?? this.#builder.image.offset)) return;
    const baseOffset = baseOffsetAt(bytes, at);
    if (!crcMatches(bytes, at)) throw corruptionError(this.#path, `the checksum of the batch at offset ${baseOffset}`);
    if (isControlAt(bytes, at)) return;
    // Record offsets are derived from the base offset, so only contiguous batches can be merged.
    const isNext = baseOffset === (this.#joined?.lastOffset ?? -1) + 1;
    if (!isNext || this.#values.length >= MAX_MERGED_RECORDS) this.finish();
    // Copy the values, because the next batch may overwrite the buffer.
    for (const value of batchValues(bytes, at)) this.#values.push(value.slice());
    this.#joined = {
      baseOffset: this.#joined?.baseOffset ?? baseOffset,
      lastOffset,
      epoch: partitionLeaderEpochAt(bytes, at),
      appendTimestampMs: maxTimestampAt(bytes, at),
      sizeInBytes: size + (this.#joined?.sizeInBytes ?? 0),
      values: this.#values,
    };
  }

  /** Applies the merged batches. Call this after the last batch. */
  finish(): void {
    if (this.#joined !== undefined) this.#builder.applyBatch(this.#joined);
    this.#joined = undefined;
    this.#values = [];
  }
}

function corruptionError(path: string, what: string): KtsError {
  return new KtsError(`${path} is corrupt: ${what} is invalid`, {
    hint: `kts dump-log ${path} shows which batches are valid`,
  });
}

/** Applies the batches of a segment or snapshot that are newer than the image. An incomplete final batch is ignored. */
function applyFile(builder: ImageBuilder, files: Files, path: string): void {
  const file = files.openSync(path, 'r');
  try {
    const replay = new LogReplay(builder, path);
    for (const batch of new LogFile(file).batches()) replay.add(batch);
    replay.finish();
  } catch (error) {
    if (error instanceof ProtocolError) throw new KtsError(`${path} is not a metadata log: ${error.message}`);
    throw error;
  } finally {
    file.close();
  }
}

/** Applies the latest snapshot and the log after it. */
function applyDirectory(builder: ImageBuilder, files: Files, directory: string): void {
  const names = files.listSync(directory).sort();
  const snapshots = names.flatMap((name) => parseSnapshotFileName(name) ?? []).sort(compareSnapshotIds);
  const latest = snapshots.at(-1);
  if (latest !== undefined) {
    const path = join(directory, names.find((name) => isSnapshot(name, latest)) as string);
    builder.applySnapshot(new SnapshotContent(latest, files.readFileSync(path), path));
  }
  for (const name of names) if (SEGMENT.test(name)) applyFile(builder, files, join(directory, name));
}

function isSnapshot(name: string, id: NonNullable<ReturnType<typeof parseSnapshotFileName>>): boolean {
  const other = parseSnapshotFileName(name);
  return other !== null && compareSnapshotIds(other, id) === 0;
}

function notFound(path: string): Error {
  return javaError(`${path} does not exist`, {
    exception: 'java.nio.file.NoSuchFileException',
    text: path,
    hint: 'give a snapshot, segment or log directory with --snapshot, or a running cluster with --bootstrap-server',
    exitCode: EXIT.notFound,
  });
}

/** `path` is a file, the metadata log's directory, or the log directory that contains it. */
export function readImage(files: Files, path: string): MetadataImage {
  const stat = files.statSync(path);
  if (stat === null) throw notFound(path);
  const builder = new ImageBuilder();
  if (stat.isDirectory) {
    const directory = basename(path) === METADATA_DIRECTORY ? path : join(path, METADATA_DIRECTORY);
    if (files.statSync(directory) === null) throw notFound(directory);
    applyDirectory(builder, files, directory);
  } else if (SEGMENT.test(basename(path)) && Number.parseInt(basename(path), 10) > 0) {
    throw new KtsError(`${path} contains only the changes after a snapshot`, {
      hint: `use --snapshot ${dirname(path)} to read the snapshot as well`,
    });
  } else {
    applyFile(builder, files, path);
  }
  if (builder.image.features.size > 0) return builder.image;
  throw new KtsError(`${path} contains no metadata yet`, { exitCode: EXIT.notFound });
}
