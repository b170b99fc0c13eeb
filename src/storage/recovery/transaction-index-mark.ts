/**
 * Whether every aborted transaction in a log directory stands in a `.txnindex`. Segments without aborted transactions have
 * no such file, so that a missing one tells nothing, and only the records could. Earlier versions of kts wrote none.
 *
 * Therefore the directory says who used it last: a small file of this version, beside what Apache Kafka leaves. Without it, or
 * when an earlier version was there since, the records are read once.
 */
import { join } from 'node:path';
import type { Files } from '../../runtime/runtime.ts';
import type { CleanShutdown } from '../directories/clean-shutdown-file.ts';
import { INDEX_SUFFIX, parsePartitionDirectory, TRANSACTION_INDEX_MARK } from '../file-names.ts';

const IN_USE = 'in use';
/** One tells it; those that hold no index are few. */
const LOGS_ASKED = 50;
const INDEX_ENTRY_BYTES = 8;

/** While the directory is in use, and with the broker epoch of its clean stop. */
export function writeIndexMark(files: Files, directory: string, stoppedAt: number | null): void {
  files.writeFileSync(join(directory, TRANSACTION_INDEX_MARK), stoppedAt === null ? IN_USE : `stopped ${stoppedAt}`);
}

export function hasTransactionIndexes(
  files: Files,
  directory: string,
  found: { readonly cleanShutdown: CleanShutdown | null; readonly lockFile: boolean },
): boolean {
  const path = join(directory, TRANSACTION_INDEX_MARK);
  const mark = files.statSync(path) === null ? null : files.readFileSync(path).toString('latin1');
  if (found.cleanShutdown === null) return mark === IN_USE || wasKafkaKilled(files, directory);
  // Apache Kafka takes its lock file away at a clean stop, and kts leaves it.
  if (mark === `stopped ${found.cleanShutdown.brokerEpoch}` || !found.lockFile) return true;
  // An earlier version came after this one was killed. The next start could not tell, when this one is killed before it has read the records.
  if (mark === IN_USE) files.removeSync(path);
  return false;
}

/** Only a running Kafka has indexes that end with zeros, and every version of kts cuts them when it opens the log. */
function wasKafkaKilled(files: Files, directory: string): boolean {
  const logs = files.listSync(directory).filter((name) => parsePartitionDirectory(name)?.kind === 'live');
  return logs.slice(0, LOGS_ASKED).some((name) => {
    const path = join(directory, name);
    if (files.statSync(path)?.isDirectory !== true) return false;
    const names = files.listSync(path).filter((file) => file.endsWith(INDEX_SUFFIX));
    const active = names.sort().at(-1);
    return active !== undefined && endsWithZeros(files, join(path, active));
  });
}

function endsWithZeros(files: Files, path: string): boolean {
  const file = files.openSync(path, 'r');
  try {
    const last = Buffer.alloc(INDEX_ENTRY_BYTES, 1);
    const size = file.sizeSync();
    if (size >= INDEX_ENTRY_BYTES) file.readSync(last, 0, INDEX_ENTRY_BYTES, size - INDEX_ENTRY_BYTES);
    return last.every((byte) => byte === 0);
  } finally {
    file.close();
  }
}
