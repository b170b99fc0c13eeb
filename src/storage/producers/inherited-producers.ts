/** The producer state that a new copy of a log cannot derive from its own records. */
import { causeText } from '../../base/logger.ts';
import { tryOr } from '../../base/try-or.ts';
import { childPath, PRODUCER_HISTORY } from '../file-names.ts';
import type { LogContext } from '../log/log-context.ts';
import { encodeDeletedBatches } from './deleted-batches.ts';
import { snapshotPath } from './producer-loading.ts';
import { encodeProducerSnapshot } from './producer-snapshot.ts';
import { addOlderBatches, NO_OFFSET, type ProducerState } from './producer-state.ts';

interface ProducerLog {
  readonly path: string;
  readonly localStartOffset: number;
  readonly logEndOffset: number;
  readonly producers: ProducerState;
}

/** Adds the producer state of deleted batches to a copy that has caught up, and saves it for the next start. */
export function inheritProducers(context: LogContext, original: ProducerLog, copy: ProducerLog): void {
  if (copy.localStartOffset === 0) return;
  const { producers } = copy;
  const incomplete = [...original.producers.entries()].filter(
    ({ producerId }) => producers.get(producerId)?.batches.mayHaveOlder ?? true,
  );
  if (incomplete.length === 0) return;
  // An expired segment that cannot be read must not prevent a move away from its disk.
  tryOr(() => original.producers.loadOlderBatches?.(), undefined);
  for (const entry of incomplete) {
    const { producerId, currentTxnFirstOffset } = entry;
    const known = producers.get(producerId);
    if (known !== undefined) addOlderBatches(known, entry);
    else if (currentTxnFirstOffset === NO_OFFSET) producers.putBack(producerId, original.producers.copyOf(producerId));
  }
  const entries = [...producers.entries()];
  const path = snapshotPath(copy.path, copy.logEndOffset);
  // An existing snapshot may be the only durable record of the producers in remote segments.
  if (context.files.statSync(path) === null) write(context, path, encodeProducerSnapshot(entries, entries.length));
  const warn = (message: string): void => context.logger.warn(`${original.path}: ${message}`);
  const bytes = encodeDeletedBatches(entries, copy.localStartOffset, warn);
  if (bytes !== null) saveInheritedBatches(context, copy.path, bytes);
}

export function saveInheritedBatches(context: LogContext, directory: string, bytes: Uint8Array): void {
  write(context, childPath(directory, PRODUCER_HISTORY), bytes);
}

/** Does not use a thread, because the caller goes on to read the file or to rename its directory. */
function write({ files, logger }: LogContext, path: string, bytes: Uint8Array): void {
  try {
    files.writeFileSync(path, bytes);
  } catch (error) {
    logger.warn(`${path} could not be written: ${causeText(error)}`);
  }
}
