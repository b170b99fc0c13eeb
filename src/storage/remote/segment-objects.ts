/**
 * The objects of a remote segment, in the layout of Aiven's plugin: `.log` is the segment file, `.indexes` is its
 * indexes joined, and `.rsm-manifest` describes both. The manifest is written last and removed first.
 */
import { isObject } from '../../base/is-object.ts';
import { tryJson } from '../../base/try-json.ts';
import { type ObjectStore, ObjectStoreError } from '../../object-store/object-store.ts';
import { OFFSET_NAME_LENGTH, offsetName } from '../file-names.ts';
import type { RemoteSegment, TopicIdPartition } from './remote-segments.ts';

export const LOG_OBJECT = '.log';
export const INDEXES_OBJECT = '.indexes';
export const MANIFEST_OBJECT = '.rsm-manifest';

/** In the order in which they are joined. */
export const INDEX_NAMES = ['offset', 'timestamp', 'producerSnapshot', 'leaderEpoch', 'transaction'] as const;
export type IndexName = (typeof INDEX_NAMES)[number];

export interface IndexRange {
  readonly position: number;
  readonly size: number;
}

export interface Manifest {
  readonly logBytes: number;
  /** The range of an absent transaction index is empty. */
  readonly indexes: Readonly<Record<IndexName, IndexRange>>;
}

const MANIFEST_VERSION = '1';
/** The manifest of a compressed segment lists its chunks, and must still be recognized. */
const MAX_MANIFEST_BYTES = 4 * 1024 * 1024;
const NO_RANGE: IndexRange = { position: 0, size: 0 };

export function partitionPrefix({ topic, topicId, partition }: TopicIdPartition): string {
  return `${topic}-${topicId}/${partition}/`;
}

/** What the keys of a segment's objects reveal. */
export type SegmentName = Pick<RemoteSegment, 'owner' | 'startOffset' | 'id'>;

export function objectKey({ owner, startOffset, id }: SegmentName, suffix: string): string {
  return `${partitionPrefix(owner)}${offsetName(startOffset)}-${id}${suffix}`;
}

/** Returns the start offset and the segment id in the key of one of the partition's objects. */
export function parseObjectKey(owner: TopicIdPartition, key: string): { startOffset: number; id: string } {
  const name = key.slice(partitionPrefix(owner).length);
  return {
    startOffset: Number(name.slice(0, OFFSET_NAME_LENGTH)),
    id: name.slice(OFFSET_NAME_LENGTH + 1, name.lastIndexOf('.')),
  };
}

export interface ManifestContent {
  readonly segment: RemoteSegment;
  readonly indexes: Readonly<Record<IndexName, Uint8Array>>;
  readonly chunkBytes: number;
  readonly brokerId: number;
  readonly nowMs: number;
}

export function encodeManifest({ segment, indexes, chunkBytes, brokerId, nowMs }: ManifestContent): Buffer {
  const { owner, sizeInBytes } = segment;
  const segmentIndexes: Partial<Record<IndexName, IndexRange | null>> = {};
  let position = 0;
  for (const name of INDEX_NAMES) {
    const size = indexes[name].length;
    segmentIndexes[name] = name === 'transaction' && size === 0 ? null : { position, size };
    position += size;
  }
  const manifest = {
    version: MANIFEST_VERSION,
    chunkIndex: {
      type: 'fixed',
      originalChunkSize: chunkBytes,
      originalFileSize: sizeInBytes,
      transformedChunkSize: chunkBytes,
      finalTransformedChunkSize: sizeInBytes % chunkBytes || Math.min(chunkBytes, sizeInBytes),
    },
    segmentIndexes,
    compression: false,
    remoteLogSegmentMetadata: {
      remoteLogSegmentId: {
        topicIdPartition: {
          topicId: owner.topicId,
          topicPartition: { topic: owner.topic, partition: owner.partition },
        },
        id: segment.id,
      },
      startOffset: segment.startOffset,
      endOffset: segment.endOffset,
      maxTimestampMs: segment.maxTimestampMs,
      brokerId,
      eventTimestampMs: nowMs,
      segmentLeaderEpochs: Object.fromEntries(segment.epochs.map(({ epoch, startOffset }) => [epoch, startOffset])),
      txnIdxEmpty: segment.hasNoAborts,
    },
  };
  return Buffer.from(JSON.stringify(manifest));
}

/** A segment that is intact, but was written with an option that kts cannot read. */
export class UnreadableSegmentError extends ObjectStoreError {
  constructor(message: string) {
    super('corrupt', message);
  }
}

export function corruptObject(store: ObjectStore, key: string, problem: string): ObjectStoreError {
  return new ObjectStoreError('corrupt', `${key} in ${store.location} is corrupt: ${problem}`);
}

export async function readManifestAt(store: ObjectStore, key: string): Promise<Manifest> {
  return parseManifest(store, key, await readManifestJson(store, key));
}

export async function readManifestJson(store: ObjectStore, key: string): Promise<Record<string, unknown>> {
  const manifest = tryJson((await store.get(key, MAX_MANIFEST_BYTES)).toString());
  if (!isObject(manifest)) throw corruptObject(store, key, 'it is not a JSON object');
  return manifest;
}

export function parseManifest(store: ObjectStore, key: string, manifest: Record<string, unknown>): Manifest {
  const unreadable = unreadableFeature(manifest);
  if (unreadable !== null) throw new UnreadableSegmentError(`${key} in ${store.location} ${unreadable}`);
  const { chunkIndex, segmentIndexes } = manifest;
  const logBytes = isObject(chunkIndex) ? chunkIndex['originalFileSize'] : undefined;
  if (!isSize(logBytes) || !isObject(segmentIndexes)) throw corruptObject(store, key, 'it has no size or no indexes');
  const rangeOf = (name: IndexName): [IndexName, IndexRange] => {
    const range = segmentIndexes[name];
    if (name === 'transaction' && range === null) return [name, NO_RANGE];
    const { position, size } = isObject(range) ? range : ({} as Record<string, unknown>);
    if (isSize(position) && isSize(size)) return [name, { position, size }];
    throw corruptObject(store, key, `it has no range for the ${name} index`);
  };
  return { logBytes, indexes: Object.fromEntries(INDEX_NAMES.map(rangeOf)) as Manifest['indexes'] };
}

export async function readManifest(store: ObjectStore, segment: RemoteSegment): Promise<Manifest> {
  const key = objectKey(segment, MANIFEST_OBJECT);
  const manifest = await readManifestAt(store, key);
  if (manifest.logBytes === segment.sizeInBytes) return manifest;
  throw corruptObject(store, key, `it describes ${manifest.logBytes} bytes instead of ${segment.sizeInBytes}`);
}

function unreadableFeature({ version, compression, encryption }: Record<string, unknown>): string | null {
  if (version !== MANIFEST_VERSION) return `has manifest version ${JSON.stringify(version)}, which kts cannot read`;
  if (compression === true) return 'was written with compression.enabled, which kts cannot read';
  return isObject(encryption) ? 'was written with encryption.enabled, which kts cannot read' : null;
}

function isSize(value: unknown): value is number {
  return Number.isInteger(value) && (value as number) >= 0 && (value as number) <= 0x7fff_ffff;
}

export function indexesBytes({ indexes }: Manifest): number {
  return Math.max(...INDEX_NAMES.map((name) => indexes[name].position + indexes[name].size));
}

/** Reads one whole index, without a cache. */
export async function readIndex(store: ObjectStore, segment: RemoteSegment, range: IndexRange): Promise<Buffer> {
  const bytes = Buffer.allocUnsafeSlow(range.size);
  if (range.size > 0) await store.read(objectKey(segment, INDEXES_OBJECT), bytes, range.position);
  return bytes;
}

/** Rejects unless the store holds all of the segment's objects, with their sizes and in a form that kts can read. */
export async function verifyObjects(store: ObjectStore, segment: RemoteSegment): Promise<void> {
  const manifest = await readManifest(store, segment);
  const sizes = { [LOG_OBJECT]: manifest.logBytes, [INDEXES_OBJECT]: indexesBytes(manifest) };
  const verify = async ([suffix, expected]: [string, number]): Promise<void> => {
    const key = objectKey(segment, suffix);
    const size = await store.sizeOf(key);
    if (size !== expected) throw corruptObject(store, key, `it has ${size} bytes instead of ${expected}`);
  };
  await Promise.all(Object.entries(sizes).map(verify));
}

export async function removeObjects(store: ObjectStore, segment: RemoteSegment): Promise<void> {
  await store.remove(objectKey(segment, MANIFEST_OBJECT));
  await Promise.all([LOG_OBJECT, INDEXES_OBJECT].map((suffix) => store.remove(objectKey(segment, suffix))));
}
