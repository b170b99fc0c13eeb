import type { RemoteSegment } from '../../../src/storage/remote/remote-segments.ts';
import { LOG_OBJECT, objectKey } from '../../../src/storage/remote/segment-objects.ts';

/** A segment in the given state, and a store that has only its log object. */
export function storedSegment(state: number) {
  const owner = { topic: 't', topicId: 'id', partition: 0 };
  const segment = { owner, id: 'segment', startOffset: 0, endOffset: 9, state } as RemoteSegment;
  const objects = new Set([objectKey(segment, LOG_OBJECT)]);
  const store = { remove: async (key: string) => objects.delete(key), abortUploads: async () => {} };
  return { segment, objects, store };
}
