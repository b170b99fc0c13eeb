/** The producer state that a new copy of a log cannot derive from its own records. */

import { causeText } from '../../base/logger.ts';
import { tryOr } from '../../base/try-or.ts';
import { childPath, PRODUCER_HISTORY } from '../file-names.ts';
import type { LogContext } from '../log/log-context.ts';
import { encodeDeletedBatches } from './deleted-batches.ts';
import { RETRY_WINDOW_MS } from './producer-history.ts';
import { snapshotPath } from './producer-loading.ts';
import { encodeProducerSnapshot } from './producer-snapshot.ts';
import { NO_OFFSET, type ProducerState } from './producer-state.ts';
import { RecentBatches } from './recent-batches.ts';

interface ProducerLog {
  readonly path: string;
  readonly segments: readonly { readonly baseOffset: number }[];
  readonly producers: ProducerState;
}

/** Adds the producer state of deleted batches to a copy that has caught up, and saves it for the next start. */
export function inheritProducers(context: LogContext, original: ProducerLog, copy: ProducerLog): void {
  const startOffset = copy.segments[0]?.baseOffset ?? 0;
  if (startOffset === 0) return;
  const { producers } = copy;
  const incomplete = [...original.producers.entries()].filter(({ producerId }) => {
    const batches = producers.get(producerId)?.batches;
    return !batches?.length || batches.mayHaveOlder;
  });
  if (incomplete.length === 0) return;
  // An expired segment that cannot be read must not prevent a move away from its disk.
  tryOr(() => original.producers.loadOlderBatches?.(), undefined);
  for (const { producerId, epoch, batches, currentTxnFirstOffset } of incomplete) {
    const known = producers.get(producerId);
    if (known === undefined && currentTxnFirstOffset === NO_OFFSET)
      producers.putBack(producerId, original.producers.copyOf(producerId));
    else if (known?.epoch === epoch && known.batches.length < batches.length) known.batches = batches.copy();
  }
  saveBefore(context, copy, startOffset);
}

/** Saves only batches before the log's start, because a truncation may remove later ones. */
function saveBefore(context: LogContext, { path, producers }: ProducerLog, offset: number): void {
  const entries = [...producers.entries()].flatMap((entry) => {
    const batches = new RecentBatches();
    for (const batch of entry.batches.toArray()) if (batch.lastOffset < offset) batches.add(batch);
    return batches.length === 0 ? [] : [{ ...entry, batches, currentTxnFirstOffset: NO_OFFSET }];
  });
  if (entries.length === 0) return;
  const snapshot = snapshotPath(path, offset);
  // The copy of a tiered log has its own snapshot, which includes the open transactions.
  if (context.files.statSync(snapshot) === null)
    write(context, snapshot, encodeProducerSnapshot(entries, entries.length));
  const oldestMs = context.clock.nowMs() - RETRY_WINDOW_MS;
  const bytes = encodeDeletedBatches(entries, offset, (message) => {
    if (entries.some(({ lastTimestamp }) => lastTimestamp > oldestMs)) context.logger.warn(`${path}: ${message}`);
  });
  if (bytes !== null) saveInheritedBatches(context, path, bytes);
}

export function saveInheritedBatches(context: LogContext, directory: string, bytes: Uint8Array): void {
  write(context, childPath(directory, PRODUCER_HISTORY), bytes);
}

/** Does not use a thread, because the caller then reads the file or renames its directory. */
function write({ files, logger }: LogContext, path: string, bytes: Uint8Array): void {
  try {
    files.writeFileSync(path, bytes);
  } catch (error) {
    logger.warn(`${path} could not be written: ${causeText(error)}`);
  }
}
