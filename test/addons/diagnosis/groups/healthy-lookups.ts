/** The results that a healthy cluster gives to the lookups for consumers and transactions. */
import type { GroupLookups } from '../../../../src/addons/diagnosis/groups/lookups.ts';
import { always } from '../always.ts';

export const healthyGroupLookups = (): GroupLookups => ({
  stableOffsets: always(new Map()),
  groupHistory: always(undefined),
  batchChange: always({}),
  clientQuotas: always([]),
  isTopicMissing: always(false),
  offsetsRetentionMs: always(604_800_000),
  producers: always([]),
  transactionOwner: always({ transactionalId: 'pay', isHanging: false }),
  nextRecord: async (places) => places.map(({ offset }) => ({ first: offset, firstCommitted: offset, end: offset })),
});
