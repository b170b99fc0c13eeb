/** Groups with chosen offsets, for the tests of rates. */
import { exact, unknown } from '../../../../src/admin/completeness/measured.ts';
import type { GroupDelay } from '../../../../src/admin/groups/group-delays.ts';
import { group } from './samples.ts';

type Offsets = readonly [committed: number | undefined, end: number];

/** The group reads partition 0 of each topic in `positions`. */
export function reader(id: string, positions: Record<string, Offsets>, state = 'Stable'): GroupDelay {
  const partitions = Object.entries(positions).map(([topic, [committed, end]]) => {
    const lag = committed === undefined ? unknown([]) : exact(Math.max(0, end - committed));
    return { topic, partition: 0, committed, end, lag, behindMs: exact(0), growth: undefined };
  });
  return { ...group(id, 0), state, partitions };
}
