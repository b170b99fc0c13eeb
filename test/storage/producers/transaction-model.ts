/** A naive model that derives a log's transactions from a list of all its batches. */
import { isEndTxnAt, readEndTxnMarker } from '../../../src/protocol/batch/control-batch.ts';
import type { UnifiedLog } from '../../../src/storage/log/unified-log.ts';
import { readAll } from '../support.ts';

export interface Written {
  readonly base: number;
  readonly last: number;
  /** -1 for a non-transactional batch. */
  readonly producerId: number;
  readonly kind: 'data' | 'commit' | 'abort';
}

export interface Transaction {
  readonly producerId: number;
  readonly first: number;
  /** Infinity if there is no marker yet. */
  readonly marker: number;
  readonly isAborted: boolean;
}

export function transactionsOf(written: readonly Written[]): Transaction[] {
  const open = new Map<number, number>();
  const all: Transaction[] = [];
  for (const { base, producerId, kind } of written) {
    if (producerId < 0) continue;
    const first = open.get(producerId);
    if (kind === 'data') open.set(producerId, first ?? base);
    else if (first !== undefined) {
      all.push({ producerId, first, marker: base, isAborted: kind === 'abort' });
      open.delete(producerId);
    }
  }
  for (const [producerId, first] of open) all.push({ producerId, first, marker: Infinity, isAborted: false });
  return all;
}

/** Lists the batches as read from the log's records. */
export function writtenIn(log: UnifiedLog): Written[] {
  return readAll(log).map(({ bytes, start, baseOffset, lastOffset, producerId }) => {
    const marker = isEndTxnAt(bytes, start) ? readEndTxnMarker(bytes, start) : null;
    const end = marker?.isCommit === true ? 'commit' : 'abort';
    return { base: baseOffset, last: lastOffset, producerId, kind: marker === null ? 'data' : end };
  });
}
