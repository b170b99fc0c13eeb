/** Finds the topics and segments in the store of tiered storage from the keys of its objects. It only reads. */
import { resolve } from 'node:path';
import { EXIT, KtsError } from '../../../base/kts-error.ts';
import { mapConcurrently } from '../../../base/map-concurrently.ts';
import { getOrCreate } from '../../../base/maps.ts';
import { isMissingOrCorrupt, type ObjectStore, ObjectStoreError } from '../../../object-store/object-store.ts';
import { openObjectStore } from '../../../object-store/open-store.ts';
import { parseStoreUrl } from '../../../object-store/store-location.ts';
import type { Runtime } from '../../../runtime/runtime.ts';
import { LOG_OBJECT, type SegmentName } from '../../../storage/remote/segment-objects.ts';
import { readStoredSegment, type StoredSegment } from '../../../storage/remote/stored-segments.ts';
import type { StoredTieredTopic } from './types.ts';

/** `FOLDER/TOPIC-ID/PARTITION/OFFSET-ID.SUFFIX` */
const OBJECT_KEY = /^(.*\/)?([\w.-]+)-([\w-]{22})\/(\d{1,6})\/(\d{20})-([\w-]{22})(\.(?:log|indexes|rsm-manifest))$/;

export interface ListedSegment extends SegmentName {
  /** The key of its objects without their suffix. */
  readonly stem: string;
  /** Null if the object with the records is missing. */
  logBytes: number | null;
}

export interface ListedTopic extends Pick<StoredTieredTopic, 'name' | 'topicId' | 'folder'> {
  /** By partition, in the order of their start offsets. */
  readonly segments: ListedSegment[][];
}

/** Opens the store for `work`, and turns its failures into KtsErrors. */
export async function withStore<Result>(
  runtime: Runtime,
  url: string,
  work: (store: ObjectStore) => Promise<Result>,
): Promise<Result> {
  const location = parseStoreUrl(url === '' || url.includes(':') ? url : resolve(url));
  const store = await openObjectStore(location, runtime);
  try {
    return await work(store);
  } catch (cause) {
    if (!(cause instanceof ObjectStoreError)) throw cause;
    // The store's own advice is for a broker, which may start with an empty directory.
    if (location.kind === 'directory' && /directory .* does not exist/.test(cause.message)) {
      const hint = "use the brokers' kts.remote.storage.url, and check that its disk is mounted";
      throw new KtsError(`the directory ${store.location} does not exist`, { hint, cause });
    }
    if (cause.failure !== 'unavailable') throw new KtsError(cause.message, { cause });
    throw new KtsError(cause.message, {
      hint: 'try again when the store is available',
      exitCode: EXIT.unreachable,
      cause,
    });
  } finally {
    store.close();
  }
}

/** Throws if there is no topic. */
export async function findTopics(store: ObjectStore, throwIfStopped?: () => void): Promise<ListedTopic[]> {
  const topics = new Map<string, ListedTopic>();
  const segments = new Map<string, ListedSegment>();
  for await (const { key, size } of store.list('')) {
    throwIfStopped?.();
    const [, folder = '', name, topicId = '', index, offset, id = '', suffix = ''] = OBJECT_KEY.exec(key) ?? [];
    if (name === undefined) continue;
    const stem = key.slice(0, -suffix.length);
    const segment = getOrCreate(segments, stem, () => {
      const owner = { topic: name, topicId, partition: Number(index) };
      const listed: ListedSegment = { owner, id, startOffset: Number(offset), stem, logBytes: null };
      const topic = getOrCreate(
        topics,
        folder + name + topicId,
        (): ListedTopic => ({ name, topicId, folder, segments: [] }),
      );
      while (topic.segments.length <= owner.partition) topic.segments.push([]);
      topic.segments[owner.partition]?.push(listed);
      return listed;
    });
    if (suffix === LOG_OBJECT) segment.logBytes = size;
  }
  if (topics.size > 0) return [...topics.values()];
  const hint = "use the brokers' kts.remote.storage.url; for the directory of kts backup, use kts restore";
  throw new KtsError(`${store.location} has no segments of tiered storage`, { hint, exitCode: EXIT.notFound });
}

/** Returns the error if the manifest is missing or corrupt. An outage or a denial says nothing about it, and is thrown. */
export function describeSegment(store: ObjectStore, listed: ListedSegment): Promise<StoredSegment | Error> {
  return readStoredSegment(store, listed.stem, listed).catch((error: Error) => {
    if (isMissingOrCorrupt(error)) return error;
    throw error;
  });
}

async function lastUploadOf(store: ObjectStore, segments: readonly ListedSegment[]): Promise<number> {
  // The upload of the last segment may have been interrupted.
  for (const listed of segments.slice(-3).reverse()) {
    const described = await describeSegment(store, listed);
    if (!(described instanceof Error)) return described.uploadedMs;
  }
  return -1;
}

export function listStoredTopics(runtime: Runtime, url: string): Promise<StoredTieredTopic[]> {
  return withStore(runtime, url, async (store) => {
    const summarize = async ({ segments, ...topic }: ListedTopic): Promise<StoredTieredTopic> => {
      const uploads = await mapConcurrently(segments, (partition) => lastUploadOf(store, partition));
      const lastMs = uploads.reduce((a, b) => Math.max(a, b));
      const all = segments.flat();
      const bytes = all.reduce((sum, { logBytes }) => sum + (logBytes ?? 0), 0);
      return {
        ...topic,
        partitions: segments.length,
        segments: all.length,
        bytes,
        lastUploadMs: lastMs < 0 ? null : lastMs,
      };
    };
    return mapConcurrently(await findTopics(store), summarize, 4);
  });
}
