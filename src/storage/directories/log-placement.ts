/** Chooses one of several log directories for a new replica. */
import { join } from 'node:path';
import { UNASSIGNED_DIR, type Uuid, ZERO_UUID } from '../../base/uuid.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { Files } from '../../runtime/runtime.ts';
import type { LogDirectory } from './log-directory.ts';

/** Remembers, until the node stops, where to create a log that does not exist yet (KIP-113). */
export function requestDirectory(directories: readonly LogDirectory[], name: string, target: LogDirectory): void {
  for (const { requestedLogs } of directories) requestedLogs.delete(name);
  target.requestedLogs.set(name, true);
}

/**
 * Returns the online directory for a new log: the one that the controller assigned or an administrator requested, or
 * else the uncordoned one with the fewest logs. A cordoned directory is used if there is no other, because the replica
 * may have been assigned before all were cordoned. If a failed attempt left a partition directory, it is reused,
 * because two directories of one partition would prevent the node from starting.
 */
export function chooseDirectory(
  directories: readonly LogDirectory[],
  name: string,
  id: Uuid | undefined,
  files: Files,
): LogDirectory {
  const live = directories.filter((directory) => !directory.offline);
  checkNotInOfflineDirectory(directories, live, name, id);
  if (live.length > 1) {
    const existing = live.find((directory) => files.statSync(join(directory.path, name)) !== null);
    if (existing !== undefined) return existing;
  }
  const wanted =
    live.find((directory) => directory.id === id && id !== ZERO_UUID) ??
    live.find((directory) => directory.requestedLogs.has(name) && rank(directory) === 0);
  if (wanted !== undefined) return wanted;
  const emptiest = live.toSorted((a, b) => rank(a) - rank(b) || logCount(a) - logCount(b))[0];
  if (emptiest === undefined) throw new KafkaError(ErrorCode.KAFKA_STORAGE_ERROR, 'No log directory is online');
  return emptiest;
}

/** Creating a log on a disk that hangs would block the node. */
function rank({ isCordoned, disk }: LogDirectory): number {
  return (isCordoned ? 2 : 0) + (disk.mayBlock ? 1 : 0);
}

function logCount({ logs, deferred }: LogDirectory): number {
  return logs.size + deferred.size;
}

/** A replica whose assigned directory is offline may have its records there, so it must not be recreated elsewhere. */
function checkNotInOfflineDirectory(
  directories: readonly LogDirectory[],
  live: readonly LogDirectory[],
  name: string,
  id: Uuid | undefined,
): void {
  if (id === undefined || id === UNASSIGNED_DIR || live.length === directories.length) return;
  if (live.some((directory) => directory.id === id)) return;
  throw new KafkaError(
    ErrorCode.KAFKA_STORAGE_ERROR,
    `Cannot create the log for ${name}: there are offline log directories, and its log may exist there (directory id ${id})`,
  );
}
