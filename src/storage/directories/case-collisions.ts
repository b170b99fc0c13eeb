/**
 * Case-insensitive file systems, the default on macOS and Windows. There, topics whose names differ only in case would
 * share their partition directories, so each would serve and overwrite the other's records.
 */
import { join } from 'node:path';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import type { Files } from '../../runtime/runtime.ts';
import { META_PROPERTIES } from '../file-names.ts';

/** Reports whether a formatted log directory ignores case. Returns false if the directory cannot be read. */
export function ignoresCase(files: Files, directory: string): boolean {
  try {
    return files.statSync(join(directory, META_PROPERTIES.toUpperCase())) !== null;
  } catch {
    return false;
  }
}

/**
 * Throws if `name` resolves to the directory of another topic's partition. The controller rejects such topics when its
 * own disk ignores case; this check covers brokers whose disks differ from the controller's.
 */
export function checkNoCaseCollision(files: Files, directory: string, name: string): void {
  if (!ignoresCase(files, directory) || files.statSync(join(directory, name)) === null) return;
  const actual = files.listSync(directory).find((entry) => entry.toLowerCase() === name.toLowerCase());
  if (actual === undefined || actual === name) return;
  throw new KafkaError(
    ErrorCode.KAFKA_STORAGE_ERROR,
    `Cannot create the log for partition ${name}: ${directory} is on a case-insensitive file system and already contains ${actual}. Delete one of the two topics, or move log.dirs to a case-sensitive file system.`,
  );
}
