/**
 * Tracks whether every aborted transaction in a log directory is recorded in a `.txnindex` file. Segments without
 * aborted transactions have no such file, so its absence proves nothing, and earlier versions of kts wrote none.
 *
 * A marker file, next to Kafka's own files, therefore records that the indexes are complete. Without it, the
 * records are scanned once, unless Apache Kafka used the directory last.
 */
import { join } from 'node:path';
import type { Files } from '../../runtime/runtime.ts';
import type { CleanShutdown } from '../directories/clean-shutdown-file.ts';
import { INDEX_SUFFIX, parsePartitionDirectory, TRANSACTION_INDEX_MARK } from '../file-names.ts';

/** The number of logs to inspect. One is usually enough, because few logs have no index. */
const LOGS_TO_INSPECT = 50;
const INDEX_ENTRY_BYTES = 8;

export function writeIndexMark(files: Files, directory: string): void {
  files.writeFileSync(join(directory, TRANSACTION_INDEX_MARK), '');
}

export function hasTransactionIndexes(
  files: Files,
  directory: string,
  found: { readonly cleanShutdown: CleanShutdown | null; readonly lockFile: boolean },
): boolean {
  if (files.statSync(join(directory, TRANSACTION_INDEX_MARK)) !== null) return true;
  // Apache Kafka deletes its lock file on a clean shutdown, whereas kts keeps it.
  return found.cleanShutdown === null ? wasKafkaKilled(files, directory) : !found.lockFile;
}

/**
 * Only a running Kafka broker has indexes padded with zeros; every version of kts trims them when it opens the log. A power
 * failure can zero an index too, which `minIndexBytes` excludes.
 */
export function wasKafkaKilled(files: Files, directory: string, minIndexBytes = INDEX_ENTRY_BYTES): boolean {
  const logs = files.listSync(directory).filter((name) => parsePartitionDirectory(name)?.kind === 'live');
  return logs.slice(0, LOGS_TO_INSPECT).some((name) => {
    const path = join(directory, name);
    if (files.statSync(path)?.isDirectory !== true) return false;
    const names = files.listSync(path).filter((file) => file.endsWith(INDEX_SUFFIX));
    const active = names.sort().at(-1);
    return active !== undefined && endsWithZeros(files, join(path, active), minIndexBytes);
  });
}

function endsWithZeros(files: Files, path: string, minBytes: number): boolean {
  const file = files.openSync(path, 'r');
  try {
    const last = Buffer.alloc(INDEX_ENTRY_BYTES, 1);
    const size = file.sizeSync();
    if (size >= minBytes) file.readSync(last, 0, INDEX_ENTRY_BYTES, size - INDEX_ENTRY_BYTES);
    return last.every((byte) => byte === 0);
  } finally {
    file.close();
  }
}
