/**
 * Completes or rolls back a segment swap, by Kafka or by kts, that a crash interrupted. Until all new files have the
 * `.swap` suffix, nothing has been replaced and the new files are deleted. After that point the swap is completed,
 * regardless of which old segments remain.
 */
import { join } from 'node:path';
import { lastOffsetAt } from '../../protocol/batch/batch.ts';
import { KafkaError } from '../../protocol/kafka-error.ts';
import {
  CLEANED_SUFFIX,
  DELETED_SUFFIX,
  INDEX_SUFFIX,
  LOG_SUFFIX,
  offsetOfName,
  SWAP_SUFFIX,
  TIME_INDEX_SUFFIX,
  TXN_INDEX_SUFFIX,
} from '../file-names.ts';
import type { LogContext } from '../log/log-context.ts';
import { walkHeaders } from '../segment/batch-scan.ts';
import { discardFile } from '../segment/segment-removal.ts';

const REPLACED = [LOG_SUFFIX, INDEX_SUFFIX, TIME_INDEX_SUFFIX, TXN_INDEX_SUFFIX];

/** Returns the names that remain in the directory. */
export function settleRenames(context: LogContext, directory: string, names: string[]): string[] {
  const { files } = context;
  const marked = names.filter(
    (name) => name.endsWith(DELETED_SUFFIX) || name.endsWith(CLEANED_SUFFIX) || name.endsWith(SWAP_SUFFIX),
  );
  if (marked.length === 0) return names;
  const cleaned = marked.filter((name) => name.endsWith(CLEANED_SUFFIX)).map(baseOf);
  const smallestCleaned = Math.min(Number.MAX_SAFE_INTEGER, ...cleaned);
  const swaps: string[] = [];
  // A split produces several segments, which are renamed from last to first. If any file has not been renamed yet, the
  // old segment is still intact.
  for (const name of marked.sort()) {
    if (name.endsWith(SWAP_SUFFIX) && baseOf(name) < smallestCleaned) swaps.push(name);
    else if (name.endsWith(DELETED_SUFFIX)) discardFile(context, join(directory, name));
    else if (!name.endsWith(CLEANED_SUFFIX)) files.removeSync(join(directory, name));
  }
  // Remove these last, because without them a related `.swap` file would look complete.
  for (const name of marked) if (name.endsWith(CLEANED_SUFFIX)) files.removeSync(join(directory, name));
  for (const swap of swaps) if (isLog(swap)) removeReplaced(context, directory, swap, names);
  // Rename the log file first: as long as it has the suffix, every index without the suffix belongs to the old segment.
  for (const swap of [...swaps.filter(isLog), ...swaps.filter((name) => !isLog(name))]) {
    files.renameSync(join(directory, swap), join(directory, swap.slice(0, -SWAP_SUFFIX.length)));
  }
  return files.listSync(directory);
}

function baseOf(name: string): number {
  return Number.parseInt(name.slice(0, 20), 10);
}

function isLog(swap: string): boolean {
  return swap.endsWith(LOG_SUFFIX + SWAP_SUFFIX);
}

function removeReplaced(context: LogContext, directory: string, swap: string, names: readonly string[]): void {
  context.logger.info(
    `Found log file ${join(directory, swap)} from interrupted swap operation, which is recoverable from ${SWAP_SUFFIX} files by renaming.`,
  );
  const first = baseOf(swap);
  const end = Math.max(first, lastOffsetOf(context, directory, swap)) + 1;
  for (const name of names) {
    const base = Math.max(...REPLACED.map((suffix) => offsetOfName(name, suffix)));
    if (base >= first && base < end) context.files.removeSync(join(directory, name));
  }
}

function lastOffsetOf(context: LogContext, directory: string, name: string): number {
  const file = context.files.openSync(join(directory, name), 'r');
  let last = -1;
  try {
    walkHeaders(file, 0, file.sizeSync(), (bytes, at) => {
      last = lastOffsetAt(bytes, at);
      return undefined;
    });
  } catch (error) {
    // After the valid batches there may be corruption that the replaced segment also had.
    if (last < 0 || !(error instanceof KafkaError)) throw error;
  } finally {
    file.close();
  }
  return last;
}
