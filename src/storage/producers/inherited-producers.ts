/**
 * The producer state that a new copy of a log cannot derive from its own records, because retention, DeleteRecords or
 * compaction has removed their batches.
 */

import { tryOr } from '../../base/try-or.ts';
import { childPath, PRODUCER_HISTORY } from '../file-names.ts';
import { type LogContext, watchSync } from '../log/log-context.ts';
import { encodeDeletedBatches } from './deleted-batches.ts';
import { RETRY_WINDOW_MS } from './producer-history.ts';
import { snapshotPath } from './producer-loading.ts';
import { encodeProducerSnapshot } from './producer-snapshot.ts';
import { addOlderBatches, NO_OFFSET, type ProducerEntry, type ProducerState } from './producer-state.ts';

interface Copy {
  readonly path: string;
  readonly segments: readonly { readonly baseOffset: number }[];
  readonly producers: ProducerState;
}

/** Returns the producers with their batches before the copy's first segment. A truncation may remove later ones. */
function producersBeforeCopy(original: ProducerState, { segments }: Copy): IteratorObject<ProducerEntry> {
  const offset = segments[0]?.baseOffset ?? 0;
  if (offset === 0) return [].values();
  // An expired segment that cannot be read must not prevent a move away from its disk.
  tryOr(() => original.completeBatches(), undefined);
  return original
    .entries()
    .map((entry) => ({ ...entry, batches: entry.batches.before(offset), currentTxnFirstOffset: NO_OFFSET }))
    .filter(({ batches }) => batches.length > 0);
}

/** Called before the copy rolls a segment, so that each of its snapshots includes the producers of deleted batches. */
export function seedProducers(original: ProducerState, copy: Copy): void {
  for (const entry of producersBeforeCopy(original, copy)) {
    if (copy.producers.get(entry.producerId) === undefined) copy.producers.putBack(entry.producerId, entry);
    else copy.producers.addOlderBatches(entry);
  }
}

/** Gives the copy the recent batches of the original. Both must have the same end, and no pending appends. */
export function inheritProducers(original: ProducerState, copy: ProducerState): void {
  for (const { producerId, batches } of original.entries()) {
    const known = copy.get(producerId);
    if (known?.batches.length === batches.length && known.batches.first?.lastOffset === batches.first?.lastOffset)
      continue;
    const inherited = original.copyOf(producerId) as ProducerEntry;
    addOlderBatches(inherited, known);
    // A transaction hides no records of the copy until its next batch, which opens it again.
    copy.putBack(producerId, { ...inherited, currentTxnFirstOffset: known?.currentTxnFirstOffset ?? NO_OFFSET });
  }
}

/** Durably saves the batches before the copy's first segment, for a start that has no later snapshot. */
export async function saveInheritedProducers(context: LogContext, original: ProducerState, copy: Copy): Promise<void> {
  const { files, clock, logger } = context;
  const { path, segments } = copy;
  const offset = segments[0]?.baseOffset ?? 0;
  const entries = () => producersBeforeCopy(original, copy);
  const oldestMs = clock.nowMs() - RETRY_WINDOW_MS;
  const history = encodeDeletedBatches(entries(), offset, (message) => {
    if (entries().some(({ lastTimestamp }) => lastTimestamp > oldestMs)) logger.warn(`${path}: ${message}`);
  });
  if (history === null) return;
  const snapshot = snapshotPath(path, offset);
  // The copy of a tiered log has its own snapshot, which includes the open transactions.
  if (files.statSync(snapshot) === null) {
    const count = entries().reduce((sum) => sum + 1, 0);
    await watchSync(context, files.replaceFile(snapshot, encodeProducerSnapshot(entries(), count)));
  }
  await watchSync(context, files.replaceFile(childPath(path, PRODUCER_HISTORY), history));
}
