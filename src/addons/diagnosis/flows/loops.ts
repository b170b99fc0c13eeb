/**
 * Finds records that are written again and again. Heartbeats and load generators repeat their payloads too, so a copy
 * must also have the same timestamp, or name the same offset as its first failure.
 */
import { CAUSES } from '../causes/all.ts';
import type { Loop } from '../evidence.ts';
import type { SampledRecord } from './sample.ts';

const LOOP = CAUSES['records-looping'].thresholds;
const MIN_VALUES = 3;

type Copies = readonly SampledRecord[];

const identityOf = ({ partition, keyHashes, value, timestamp }: SampledRecord) =>
  `${partition} ${keyHashes} ${value?.hash} ${timestamp}`;

function loopOf(repeated: readonly Copies[], hasFailed: boolean): Loop {
  const most = repeated.reduce((a, b) => (b.length > a.length ? b : a));
  const { partition, offset } = most.at(-1) as SampledRecord;
  return { partition, offset, copies: most.length, hasFailed };
}

function endlessFailures(records: readonly SampledRecord[]): Copies[] {
  const byOrigin = Map.groupBy(
    records.filter(({ failure }) => typeof failure?.first === 'number'),
    ({ keyHashes, value, failure }) =>
      `${keyHashes} ${value?.hash} ${failure?.first} ${failure?.partition} ${failure?.topic}`,
  );
  return [...byOrigin.values()].filter(
    (copies) => copies.length >= LOOP.minFailedCopies && copies.some(({ isNew }) => isNew),
  );
}

/** `readEarlier` samples the records before the observation. It is called only if there is a suspicion. */
export async function findLoop(
  records: readonly SampledRecord[],
  readEarlier: () => Promise<readonly SampledRecord[]>,
): Promise<Loop | null> {
  const failing = endlessFailures(records);
  if (failing.length > 0) return loopOf(failing, true);
  const added = records.filter(({ isNew }) => isNew);
  const isMuch = (repeated: readonly Copies[]) =>
    new Set(repeated.map(([first]) => first?.value?.hash)).size >= MIN_VALUES &&
    repeated.flat().length >= LOOP.minShare * added.length;
  const byIdentity = Map.groupBy(
    added.filter(({ failure, timestamp }) => !failure && timestamp > 0),
    identityOf,
  );
  const repeated = [...byIdentity.values()].filter(({ length }) => length >= LOOP.minCopies);
  if (!isMuch(repeated)) return null;
  // A fast producer repeats a payload within one millisecond, but not for a whole observation.
  const earlier = new Set((await readEarlier()).map(identityOf));
  const lasting = repeated.filter(([first]) => first && earlier.has(identityOf(first)));
  return isMuch(lasting) ? loopOf(lasting, false) : null;
}
