/** Builds the cluster's metadata from files. It only reads them, so that the node they belong to may run meanwhile. */
import { basename, dirname, join } from 'node:path';
import { EXIT, KtsError } from '../../base/kts-error.ts';
import { javaError } from '../../console/dump/java-error.ts';
import { LogFile } from '../../console/dump/log-file.ts';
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
import type { CommittedBatch } from '../../raft/raft-client.ts';
import { batchValues, compareSnapshotIds, parseSnapshotFileName, SnapshotContent } from '../../raft/snapshot-files.ts';
import type { Files } from '../../runtime/runtime.ts';

const METADATA_DIRECTORY = '__cluster_metadata-0';
const SEGMENT = /^\d{20}\.log$/;

/** So many records make one step of the image at most. */
const RECORDS_TOGETHER = 10_000;

interface LogBatch {
  readonly bytes: Uint8Array;
  readonly at: number;
  readonly size: number;
}

/**
 * Adds the batches of a log to an image. An idle quorum writes two batches a second, so consecutive ones are joined: a
 * step of the image costs more than a record.
 */
export class LogReplay {
  readonly #builder: ImageBuilder;
  /** Where the batches come from, for the message when one is damaged. */
  readonly #path: string;
  #joined: CommittedBatch | undefined;
  #values: Uint8Array[] = [];

  constructor(builder: ImageBuilder, path: string) {
    this.#builder = builder;
    this.#path = path;
  }

  /** Batches that are in the image already are passed over. */
  add({ bytes, at, size }: LogBatch): void {
    const lastOffset = lastOffsetAt(bytes, at);
    if (lastOffset <= (this.#joined?.lastOffset ?? this.#builder.image.offset)) return;
    const baseOffset = baseOffsetAt(bytes, at);
    if (!crcMatches(bytes, at)) throw damaged(this.#path, `the checksum of the batch at offset ${baseOffset}`);
    if (isControlAt(bytes, at)) return;
    // The offsets of records are counted from that of the first one.
    const isNext = baseOffset === (this.#joined?.lastOffset ?? -1) + 1;
    if (!isNext || this.#values.length >= RECORDS_TOGETHER) this.finish();
    // The bytes may be overwritten with the next batch.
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

  /** Adds what is joined. Call it after the last batch. */
  finish(): void {
    if (this.#joined !== undefined) this.#builder.applyBatch(this.#joined);
    this.#joined = undefined;
    this.#values = [];
  }
}

function damaged(path: string, what: string): KtsError {
  return new KtsError(`${path} is damaged: ${what} is wrong`, {
    hint: `kts dump-log ${path} shows how far it is whole`,
  });
}

/** Adds the batches of a log or a snapshot that are behind the image. An unfinished batch at the end is left out. */
function applyFile(builder: ImageBuilder, files: Files, path: string): void {
  const file = files.openSync(path, 'r');
  try {
    const replay = new LogReplay(builder, path);
    for (const batch of new LogFile(file).batches()) replay.add(batch);
    replay.finish();
  } catch (error) {
    if (error instanceof ProtocolError) throw new KtsError(`${path} holds no metadata: ${error.message}`);
    throw error;
  } finally {
    file.close();
  }
}

/** The latest snapshot, and the log behind it. */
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
  return javaError(`there is no file or directory ${path}`, {
    exception: 'java.nio.file.NoSuchFileException',
    text: path,
    hint: '--snapshot names a snapshot, a log, or the directory of a node; --bootstrap-server asks a running cluster',
    exitCode: EXIT.notFound,
  });
}

/** `path` is a file, the directory of the metadata log, or the log directory around it. */
export function readImage(files: Files, path: string): MetadataImage {
  const stat = files.statSync(path);
  if (stat === null) throw notFound(path);
  const builder = new ImageBuilder();
  if (stat.isDirectory) {
    const directory = basename(path) === METADATA_DIRECTORY ? path : join(path, METADATA_DIRECTORY);
    if (files.statSync(directory) === null) throw notFound(directory);
    applyDirectory(builder, files, directory);
  } else if (SEGMENT.test(basename(path)) && Number.parseInt(basename(path), 10) > 0) {
    throw new KtsError(`${path} has only what changed after a snapshot`, {
      hint: `--snapshot ${dirname(path)} reads the snapshot too`,
    });
  } else {
    applyFile(builder, files, path);
  }
  if (builder.image.features.size > 0) return builder.image;
  throw new KtsError(`${path} holds no metadata yet`, { exitCode: EXIT.notFound });
}
