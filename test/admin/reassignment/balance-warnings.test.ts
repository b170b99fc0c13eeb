/** The limits of a plan that need no cluster to show. */
import { expect, it } from 'vitest';
import { balanceWarnings } from '../../../src/admin/reassignment/balance-warnings.ts';

function warningsOfDrain(topicOnDisk: string) {
  const all = [{ topic: 'orders', partition: 0, replicas: [1, 3], sizeBytes: 0 }];
  const directories = [{ brokerId: 1, replicas: [{ topic: topicOnDisk }] }] as never;
  const live = [{ id: 1, rack: null, isCordoned: false }];
  const planned = { all, partitions: all, leaderless: [], moves: [], live, racks: new Map(), directories };
  return balanceWarnings({ ...planned, drain: [3], throttledIds: [] });
}

it('warns that an offline broker may keep the topics that ACLs hide', () => {
  expect(warningsOfDrain('orders')).toEqual([]);
  expect(warningsOfDrain('payroll')).toMatchObject([{ kind: 'topics-excluded', brokers: [3] }]);
});
