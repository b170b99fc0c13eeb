// Recognizes the actions of a step when the learner performs them with the free-play controls.
import { isDeepStrictEqual } from 'node:util';
import type { LabAction } from '../action-types.ts';

/** Returns the actions that remain after `performed`, or undefined if the step does not continue with it. */
export function remainingAfter(performed: LabAction, expected: readonly LabAction[]): LabAction[] | undefined {
  const remaining = expected.flatMap(singleRequests);
  for (const action of singleRequests(performed)) {
    const index = remaining.findIndex((each) => isDeepStrictEqual(withDefaults(each), withDefaults(action)));
    const mayOvertake = ({ type }: LabAction): boolean =>
      type === action.type && (type === 'pause' || type === 'resume');
    if (index < 0 || !remaining.slice(0, index).every(mayOvertake)) return undefined;
    remaining.splice(index, 1);
  }
  return remaining;
}

function singleRequests(action: LabAction): LabAction[] {
  if (action.type !== 'send' || action.batched || action.loseResponse) return [action];
  return action.records.map((record) => ({ ...action, records: [record] }));
}

function withDefaults(action: LabAction): object {
  if (action.type === 'elect') return { partition: 0, ...action };
  if (action.type === 'addConsumer') {
    return { protocol: 'classic', strategy: 'range', isolation: 'read_uncommitted', ...action };
  }
  if (action.type !== 'send') return action;
  const { acks = 'all' } = action;
  const flags = { idempotent: acks === 'all', batched: false, transactional: false, loseResponse: false };
  // Lessons send records without a key only to topics with one partition.
  const records = action.records.map((record) => (record.key === undefined ? { partition: 0, ...record } : record));
  return { acks, compression: 'none', ...flags, ...action, records };
}
