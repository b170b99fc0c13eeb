/** What a partition holds back for a replica that is away: the removal of tombstones, and the response to DeleteRecords. */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { Partition, PartitionState } from '../../../src/broker/partition/partition.ts';
import { batch, logConfig } from '../../storage/support.ts';
import { FollowerWorld } from '../replication/follower-harness.ts';

let world: FollowerWorld;
let partition: Partition;

function metadata(state: Partial<PartitionState>) {
  const epochs = { leaderEpoch: 0, partitionEpoch: partition.partitionEpoch + 1 };
  partition.applyState({ leader: 1, ...epochs, replicas: [1, 2, 3], isr: [1, 2], leaderRecoveryState: 0, ...state });
}

const fetched = (replicaId: number, fetchOffset: number, logStartOffset = 0) =>
  partition.remoteFetched({ replicaId, fetchOffset, logStartOffset, brokerEpoch: -1, nowMs: 0 });

beforeEach(() => {
  world = new FollowerWorld();
  partition = world.partition(
    world.ownLog('t', { config: logConfig({ cleanupPolicy: { compact: true, delete: true } }) }),
  );
  metadata({});
  partition.append(batch({ records: 10 }), false);
  fetched(2, 10);
});

afterEach(() => world.end());

describe('the removal of tombstones', () => {
  const limit = () => partition.log.tombstones.limit;

  it('waits on the leader for every assigned replica, and names the one that is behind', () => {
    expect(limit()).toBe(0);
    fetched(3, 4);
    expect([limit(), partition.compaction.laggards()]).toEqual([4, [{ brokerId: 3, offsets: 6 }]]);
    metadata({ replicas: [1, 2] });
    expect([limit(), partition.compaction.laggards()]).toEqual([10, []]);
  });

  it("follows the leader's limit within its epoch, or a Kafka leader's high watermark while all are in sync", () => {
    metadata({ leader: 2, leaderEpoch: 1 });
    partition.compaction.follow({ replicatedEnd: 4, highWatermark: 10 });
    expect(limit()).toBe(4);
    metadata({ leader: 2, leaderEpoch: 2 });
    partition.compaction.follow({ replicatedEnd: -1, highWatermark: 10 });
    expect(limit()).toBe(0);
    metadata({ leader: 2, leaderEpoch: 2, isr: [1, 2, 3] });
    partition.compaction.follow({ replicatedEnd: -1, highWatermark: 10 });
    expect(limit()).toBe(10);
  });

  it('is reported to a follower that has missed it, until a truncation frees its offset', async () => {
    await partition.log.tombstones.record(6);
    const removedEnd = (offset: number) => partition.compaction.forFollower(offset)?.removedEnd;
    expect([removedEnd(5), removedEnd(6)]).toEqual([6, -1]);
    partition.log.truncateTo(0);
    partition.append(batch({ records: 10 }), false);
    await partition.log.tombstones.recordCleaned(0);
    expect(removedEnd(5)).toBe(-1);
  });
});

it('a deletion of records waits for an eligible replica, although its broker is down', () => {
  const codes: number[] = [];
  metadata({ isr: [1], elr: [2] });
  partition.onLowWatermark(partition.deleteRecordsBefore(5), (code) => codes.push(code));
  expect(codes).toEqual([]);
  fetched(2, 10, 5);
  expect(codes).toEqual([0]);
});
