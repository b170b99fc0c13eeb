/**
 * Keeps a filter with regexes from blocking the dashboard's thread. RE2 needs linear time, but a long pattern still takes
 * tens of seconds for a record of 1 MB.
 */
import type { Filter } from '../../../../admin/records/filter/filter.ts';
import type { RecordView } from '../../../../admin/records/record-view.ts';
import type { Runtime } from '../../../../runtime/runtime.ts';
import { runWithTimeLimit } from '../../../../runtime/scheduling/time-limit.ts';
import { HttpError } from '../http-error.ts';

/** How long the regexes of one search may run before the event loop gets a turn. */
export const MAX_REGEX_TIME_MS = 1_000;
/** Small fetches give the event loop frequent turns, so that an ordinary regex stays far below the limit. */
export const REGEX_FETCH_BYTES = 256 << 10;
/** Below this product of record size and pattern length, a match ends within about 50 ms and needs no watchdog. */
const MAX_UNWATCHED_STEPS = 1_000_000;

function sizeOf({ key, value, headers }: RecordView): number {
  const payloadBytes = (key?.length ?? 0) + (value?.length ?? 0);
  return headers.reduce((sum, header) => sum + 1 + (header.value?.length ?? 0), payloadBytes);
}

export function boundedFilter(filter: Filter, { clock, timers }: Pick<Runtime, 'clock' | 'timers'>): Filter {
  if (filter.regexLength === 0) return filter;
  let leftMs: number | undefined;
  const startTurn = () => {
    timers.after(0, () => {
      leftMs = undefined;
    });
    return MAX_REGEX_TIME_MS;
  };
  return {
    ...filter,
    matches: (record, partition, topic) => {
      leftMs ??= startTurn();
      const startMs = clock.monotonicMs();
      const match = () => filter.matches(record, partition, topic);
      const isShort = sizeOf(record) * filter.regexLength <= MAX_UNWATCHED_STEPS;
      const isMatch = leftMs <= 0 ? undefined : isShort ? match() : runWithTimeLimit(match, leftMs);
      leftMs -= clock.monotonicMs() - startMs;
      if (isMatch !== undefined) return isMatch;
      const problem = `the filter's regex is too slow for the message at offset ${record.offset} of partition ${partition}`;
      throw new HttpError(400, problem, 'simplify the regex, or use kts grep --where, which has no time limit');
    },
  };
}
