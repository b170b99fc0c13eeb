import { expect, it } from 'vitest';
import { onNodes, send } from '../../../../src/addons/lab/lessons/lesson.ts';
import { remainingAfter } from '../../../../src/addons/lab/lessons/manual-steps.ts';

it('accepts records one at a time, with the defaults spelled out', () => {
  const performed = send('A', { acks: 'all', idempotent: true, records: [{ value: 'A', partition: 0 }] });
  expect(remainingAfter(performed, [send('A B')])).toEqual([send('B')]);
});

it('rejects another order of records, other settings, and a part of a batch', () => {
  expect(remainingAfter(send('B'), [send('A B')])).toBeUndefined();
  expect(remainingAfter(send('A', { acks: 1 }), [send('A')])).toBeUndefined();
  expect(remainingAfter(send('A', { batched: true }), [send('A B', { batched: true })])).toBeUndefined();
});

it('lets followers resume in any order, but not before the kill that precedes them', () => {
  const resumes = onNodes('resume', 2, 3);
  expect(remainingAfter({ type: 'resume', node: 3 }, resumes)).toEqual(onNodes('resume', 2));
  expect(remainingAfter({ type: 'resume', node: 2 }, [...onNodes('kill', 1), ...resumes])).toBeUndefined();
});
