/** Provides the producer snapshot at the start of a closed segment without waiting for the disk on the event loop. */
import type { Files } from '../../runtime/runtime.ts';
import type { UnifiedLog } from '../log/unified-log.ts';
import { snapshotPath } from '../producers/producer-loading.ts';
import { decodeProducerSnapshot } from '../producers/producer-snapshot.ts';
import type { LogSegment } from '../segment/log-segment.ts';

/**
 * Reads the snapshot in the thread pool, because an old file is rarely cached and uploads keep the disk busy. A missing
 * or torn file is rebuilt from the records. Returns null if the segment has been deleted in the meantime.
 */
export async function readSnapshotBefore(files: Files, log: UnifiedLog, segment: LogSegment): Promise<Buffer | null> {
  const stored = await readValid(files, snapshotPath(log.path, segment.baseOffset)).catch(() => null);
  if (segment.isDiscarded) return null;
  return stored ?? log.snapshotBefore(segment);
}

async function readValid(files: Files, path: string): Promise<Buffer> {
  const file = files.openSync(path, 'r');
  try {
    const bytes = Buffer.alloc(await file.size());
    await file.read(bytes, 0, bytes.length, 0);
    decodeProducerSnapshot(bytes, path);
    return bytes;
  } finally {
    file.close();
  }
}
