/**
 * Merges overlapping state batches into the fewest non-overlapping ones (Kafka's PersisterStateBatchCombiner). Where
 * two overlap, the one with the higher delivery count wins; with equal counts, the later state wins.
 */

import { bisect } from '../../base/sorted.ts';
import type { ShareStateBatch } from './persister.ts';

/**
 * Adds batches to `known`, which is already combined, so only the affected part is processed. Batches below
 * `startOffset` are dropped, unless it is -1.
 */
export function combineBatches(
  known: readonly ShareStateBatch[],
  added: readonly ShareStateBatch[],
  startOffset: number,
): readonly ShareStateBatch[] {
  const changes = added.flatMap((batch) => cut(batch, startOffset));
  const kept = known.slice(indexAt(known, startOffset));
  if (kept[0] !== undefined) kept[0] = cut(kept[0], startOffset)[0] ?? kept[0];
  if (changes.length === 0) return kept;
  const firstOffset = changes.reduce((first, batch) => Math.min(first, batch.firstOffset), Number.POSITIVE_INFINITY);
  const lastOffset = changes.reduce((last, batch) => Math.max(last, batch.lastOffset), 0);
  // Adjacent batches may merge with the change.
  const from = indexAt(kept, firstOffset - 1);
  let to = from;
  while (to < kept.length && (kept[to] as ShareStateBatch).firstOffset <= lastOffset + 1) to++;
  return kept.slice(0, from).concat(joined(kept.slice(from, to).concat(changes)), kept.slice(to));
}

/** Trims a batch to the start offset. Returns nothing if it ends before that offset or is empty. */
function cut(batch: ShareStateBatch, startOffset: number): ShareStateBatch[] {
  const firstOffset = Math.max(batch.firstOffset, startOffset);
  if (batch.lastOffset < firstOffset) return [];
  return [firstOffset === batch.firstOffset ? batch : { ...batch, firstOffset }];
}

/** Returns the index of the first batch that ends at or after the offset. */
function indexAt(batches: readonly ShareStateBatch[], offset: number): number {
  return bisect(batches, (batch) => batch.lastOffset < offset);
}

function joined(batches: ShareStateBatch[]): ShareStateBatch[] {
  // Sort in descending order, so that the next batch can be popped from the end.
  const waiting = batches.sort((a, b) => b.firstOffset - a.firstOffset);
  const result: ShareStateBatch[] = [];
  for (let first = waiting.pop(); first !== undefined; first = waiting.pop()) {
    const second = waiting.at(-1);
    if (second === undefined || second.firstOffset > first.lastOffset) {
      append(result, first);
    } else {
      waiting.pop();
      for (const part of resolved(first, second)) insert(waiting, part);
    }
  }
  return result;
}

/** Returns a positive number if `a` is the newer state. */
function compareAge(a: ShareStateBatch, b: ShareStateBatch): number {
  return a.deliveryCount - b.deliveryCount || a.deliveryState - b.deliveryState;
}

/** Splits two overlapping batches into non-overlapping parts. `second` starts no earlier than `first`. */
function resolved(first: ShareStateBatch, second: ShareStateBatch): ShareStateBatch[] {
  const rest = { ...second, firstOffset: first.lastOffset + 1 };
  if (compareAge(second, first) <= 0) return rest.firstOffset <= rest.lastOffset ? [first, rest] : [first];
  const parts = [second];
  if (first.firstOffset < second.firstOffset) parts.push({ ...first, lastOffset: second.firstOffset - 1 });
  if (first.lastOffset > second.lastOffset) parts.push({ ...first, firstOffset: second.lastOffset + 1 });
  return parts;
}

/** Inserts a batch into `waiting`, which is in descending order. */
function insert(waiting: ShareStateBatch[], batch: ShareStateBatch): void {
  let at = waiting.length;
  while (at > 0 && (waiting[at - 1] as ShareStateBatch).firstOffset < batch.firstOffset) at--;
  waiting.splice(at, 0, batch);
}

function append(result: ShareStateBatch[], batch: ShareStateBatch): void {
  const last = result.at(-1);
  if (last !== undefined && last.lastOffset + 1 === batch.firstOffset && compareAge(last, batch) === 0) {
    result[result.length - 1] = { ...last, lastOffset: batch.lastOffset };
  } else {
    result.push(batch);
  }
}
