/** Planted bugs of the group coordinator, for the checkers of members-ledger.ts. */
import { ConsumerGroup } from '../../src/coordinator/group/consumer/consumer-group.ts';
import { assignmentValue } from '../../src/coordinator/group/consumer/consumer-member.ts';
import { GroupReconciler } from '../../src/coordinator/group/consumer/group-reconciler.ts';
import { OffsetStore } from '../../src/coordinator/group/offsets/offset-store.ts';
import { Load } from './load.ts';
import { alwaysPick, type Canary, replace } from './planted-bug.ts';

/** Bugs in reconciliation need the consumer protocol, and several members that hand partitions to each other. */
function useLargeConsumerGroup(): (() => void)[] {
  const { start } = Load.prototype;
  function value(this: Load, producers: number) {
    start.call(this, producers, 4);
  }
  return [alwaysPick('consumer'), replace(Load.prototype, 'start', { value })];
}

export const GROUP_CANARIES: readonly Canary[] = [
  {
    name: 'a coordinator that gives partitions to their next owner before the former one gives them up',
    shape: 'one',
    transactions: false,
    force: useLargeConsumerGroup,
    says: /belongs to .* and to .* at once/,
    plant: () => replace(ConsumerGroup.prototype, 'isOwned', { value: () => false }),
  },
  {
    name: 'a coordinator that takes members back into a former epoch',
    shape: 'one',
    transactions: false,
    force: useLargeConsumerGroup,
    says: /the epoch of .* went back/,
    plant: () => {
      const { advance } = GroupReconciler.prototype;
      return replace(GroupReconciler.prototype, 'advance', {
        *value(this: GroupReconciler, ...[group, former, subscribed, heartbeat]: Parameters<typeof advance>) {
          const step = yield* advance.call(this, group, former, subscribed, heartbeat);
          if (former.epoch < 3 || step.member.epoch === former.epoch) return step;
          const member = { ...step.member, epoch: former.epoch - 1 };
          const { groupId } = group;
          const value = assignmentValue(member);
          heartbeat.records.push({ kind: 'consumer-assignment', groupId, memberId: member.memberId, value });
          return { ...step, member };
        },
      });
    },
  },
  {
    name: 'a coordinator that now and then keeps the offset behind the one that was committed',
    shape: 'one',
    says: /no member of the group was given/,
    plant: () => {
      const { put } = OffsetStore.prototype;
      return replace(OffsetStore.prototype, 'put', {
        value(this: OffsetStore, ...[key, value, sequence]: Parameters<typeof put>) {
          const isAhead = value !== null && value.offset % 3 === 0;
          put.call(this, key, isAhead ? { ...value, offset: value.offset + 1 } : value, sequence);
        },
      });
    },
  },
];
