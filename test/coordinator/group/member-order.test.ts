/** Member order in Kafka's hash tables. The expected order comes from Kafka's own classes. */
import { expect, it } from 'vitest';
import { inMemberOrder, MemberTable } from '../../../src/coordinator/group/member-order.ts';

it('orders members in the same bucket as Kafka iterates them', () => {
  const ids = Array.from({ length: 12 }, (_, i) => String(i * 7919));
  const known = new MemberTable<{ memberId: string }>();
  for (const memberId of ids.map((id) => `member-${id}`)) known.set(memberId, { memberId }).set(memberId, { memberId });
  const members = new Map([...known, ['new', { memberId: 'new' }]]);
  const ordered = inMemberOrder(members, known).map(({ memberId }) => memberId.replace('member-', ''));
  expect(ordered.join(' ')).toBe('55433 new 87109 71271 31676 79190 63352 15838 23757 47514 0 39595 7919');
});
