/** Planted bugs of share groups and streams groups, for share-ledger.ts and the tasks in workload.ts. */
import { InFlight } from '../../../src/broker/share/in-flight.ts';
import { SharePartition } from '../../../src/broker/share/share-partition.ts';
import { TaskOwners } from '../../../src/coordinator/group/streams/task-owners.ts';
import { type Canary, replace } from '../planted-bug.ts';

export const NEWER_GROUP_CANARIES: readonly Canary[] = [
  {
    name: 'a leader that gives records to every member that asks',
    shape: 'one',
    groups: ['share'],
    says: /belongs to .*, and .* is given it/,
    plant: () => {
      const { get } = Object.getOwnPropertyDescriptor(InFlight.prototype, 'fetchOffset') as PropertyDescriptor;
      return replace(InFlight.prototype, 'fetchOffset', {
        get(this: InFlight) {
          this.withdraw([{ firstOffset: this.startOffset, lastOffset: this.nextOffset - 1 }]);
          return get?.call(this);
        },
      });
    },
  },
  {
    name: 'a leader whose locks end too early',
    shape: 'one',
    groups: ['share'],
    says: /could not acknowledge them/,
    plant: () => {
      const { newLock } = SharePartition.prototype;
      return replace(SharePartition.prototype, 'newLock', {
        value(this: SharePartition, memberId: string) {
          const lock = newLock.call(this, memberId);
          return { ...lock, untilMs: lock.untilMs - 950 };
        },
      });
    },
  },
  {
    name: 'a leader that delivers released records once too often',
    shape: 'one',
    groups: ['share'],
    says: /time, and \d+ are allowed/,
    plant: () => {
      const { acknowledge } = InFlight.prototype;
      return replace(InFlight.prototype, 'acknowledge', {
        value(this: InFlight, ...[batches, member]: Parameters<typeof acknowledge>) {
          return acknowledge.call(this, batches, { ...member, deliveryLimit: member.deliveryLimit + 1 });
        },
      });
    },
  },
  {
    name: 'a leader that does not count a second delivery',
    shape: 'one',
    groups: ['share'],
    says: /time, and was released after the/,
    plant: () => {
      const { acquire } = InFlight.prototype;
      return replace(InFlight.prototype, 'acquire', {
        value(this: InFlight, ...wish: Parameters<typeof acquire>) {
          const acquired = acquire.apply(this, wish);
          return acquired.map((one) => ({ ...one, deliveryCount: Math.max(1, one.deliveryCount - 1) }));
        },
      });
    },
  },
  {
    name: 'a leader that forgets some acknowledgements',
    shape: 'one',
    groups: ['share'],
    says: /and was finished before/,
    plant: () => {
      const { settle } = InFlight.prototype;
      return replace(InFlight.prototype, 'settle', {
        value(this: InFlight, ...[change, isWritten]: Parameters<typeof settle>) {
          settle.call(this, change, isWritten && change.firstOffset % 5 !== 0);
        },
      });
    },
  },
  {
    name: 'a leader that gives up the records of members that have gone',
    shape: 'one',
    groups: ['share'],
    says: /no member had done with it/,
    plant: () => {
      const { release, expire } = InFlight.prototype;
      const undo = [
        replace(InFlight.prototype, 'release', {
          value(this: InFlight, memberId: string) {
            return release.call(this, memberId, 0);
          },
        }),
        replace(InFlight.prototype, 'expire', {
          value(this: InFlight, nowMs: number) {
            return expire.call(this, nowMs, 0);
          },
        }),
      ];
      return () => {
        for (const one of undo) one();
      };
    },
  },
  {
    name: 'a coordinator that gives a task to its next owner before the former one gives it up',
    shape: 'one',
    groups: ['streams'],
    says: /streams: partition .* belongs to .* and to .* at once/,
    plant: () => replace(TaskOwners.prototype, 'isTaken', { value: () => false }),
  },
];
