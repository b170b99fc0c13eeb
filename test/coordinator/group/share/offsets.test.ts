/** Share group offsets and group deletion. */
import { describe, expect, it } from 'vitest';
import { finishSteps } from '../../../../src/base/steps.ts';
import { partitionsOf } from '../../../../src/coordinator/group/share/partition-results.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { T, Topics, U } from '../consumer/consumers.ts';
import { elect, type Harness, loaded, PARTITIONS, settled, startCoordinator } from '../harness.ts';
import { ShareMember, settle } from './shares.ts';

async function withTopics() {
  const harness = await startCoordinator();
  const topics = new Topics(harness);
  topics.grow('t', T, 0, 2);
  topics.grow('u', U, 0, 1);
  return { harness, topics };
}

const BOTH = new Map([[T, new Set([0, 1])]]);
const partitionRecord = ({ logs }: Harness) => logs.records('g').findLast(({ kind }) => kind === 'share-partitions');
const names = ({ coordinator }: Harness) =>
  finishSteps(coordinator.listGroups({ states: new Set(), types: new Set() })).map(({ groupId, groupType }) => [
    groupId,
    groupType,
  ]);

/** Simulates a share coordinator that is unavailable on the first attempt. */
function holdBack({ persister }: Harness, operation: 'initialize' | 'delete'): () => void {
  const reached = Promise.withResolvers<void>();
  const run = persister[operation].bind(persister) as (...given: unknown[]) => Promise<void>;
  persister[operation] = async (...given: unknown[]) => {
    await reached.promise;
    await run(...given);
  };
  return reached.resolve;
}

describe('share group offsets', () => {
  it('are described with their lag', async () => {
    const { harness } = await withTopics();
    harness.endOffset = 100;
    await harness.coordinator.shares.offsets.alter('g', new Map([[T, new Map([[0, 40]])]]));
    const state = { stateEpoch: 2, leaderEpoch: 3, startOffset: 40, deliveryCompleteCount: 7, stateBatches: [] };
    harness.persister.states.set(`g ${T} 0`, state);
    const { successes, errors } = await harness.coordinator.shares.offsets.describe('g', BOTH);
    expect(errors.size).toBe(0);
    expect(successes.get(T)?.get(0)).toEqual({ startOffset: 40, leaderEpoch: 3, lag: 53 });
    expect(successes.get(T)?.get(1)).toEqual({ startOffset: -1, leaderEpoch: 0, lag: -1 });
    expect(harness.coordinator.shares.partitionsOf('g')).toEqual(new Map([[T, new Set([0])]]));
    expect(harness.coordinator.shares.partitionsOf('other').size).toBe(0);
  });

  it('can be altered and deleted while the group is empty', async () => {
    const { harness } = await withTopics();
    const { offsets: shareOffsets } = harness.coordinator.shares;
    const member = new ShareMember(harness, 'm');
    await settle(harness, member);
    const offsets = new Map([[T, new Map([[0, 5]])]]);
    await expect(shareOffsets.alter('g', offsets)).rejects.toMatchObject({ code: ErrorCode.NON_EMPTY_GROUP });
    await expect(shareOffsets.delete('g', [T])).rejects.toMatchObject({ code: ErrorCode.NON_EMPTY_GROUP });
    await member.leave();
    expect(partitionsOf((await shareOffsets.alter('g', offsets)).successes)).toEqual(new Map([[T, new Set([0])]]));
    expect(harness.persister.states.get(`g ${T} 0`)).toMatchObject({ startOffset: 5 });
    expect(await shareOffsets.delete('g', [T, U])).toEqual(new Map([[T, ErrorCode.NONE]]));
    expect([...harness.persister.states.keys()]).toEqual([]);
    expect(partitionRecord(harness)).toMatchObject({ value: { initializedTopics: [], deletingTopics: [] } });
    await expect(shareOffsets.delete('other', [T])).rejects.toMatchObject({ code: ErrorCode.GROUP_ID_NOT_FOUND });
  });

  it('are separate from consumer offsets, whose requests find no group and no offsets', async () => {
    const { harness } = await withTopics();
    await settle(harness, new ShareMember(harness, 'm'));
    const { coordinator } = harness;
    const request = {
      groupId: 'g',
      generationId: -1,
      memberId: '',
      groupInstanceId: null,
      retentionTimeMs: -1,
      topics: [],
    };
    for (const apiVersion of [8, 9])
      await expect(coordinator.commitOffsets(apiVersion, request)).rejects.toMatchObject({
        code: ErrorCode.GROUP_ID_NOT_FOUND,
      });
    expect(await coordinator.fetchOffsets('g', null, false, { memberId: null, memberEpoch: -1 })).toEqual([]);
  });

  it('apply even if a member joins while they are being altered', async () => {
    const { harness } = await withTopics();
    const { persister } = harness;
    const initialize = persister.initialize.bind(persister);
    const reached = Promise.withResolvers<void>();
    persister.initialize = async (key, state) => {
      await initialize(key, state);
      if (state.startOffset === 5) await reached.promise;
    };
    const altered = harness.coordinator.shares.offsets.alter('g', new Map([[T, new Map([[0, 5]])]]));
    const member = new ShareMember(harness, 'm');
    await member.beat();
    await member.beat();
    reached.resolve();
    expect((await altered).errors.size).toBe(0);
    await settle(harness, member);
    expect(member.partitions).toBe('0 1');
    expect(persister.states.get(`g ${T} 0`)).toMatchObject({ startOffset: 5 });
  });

  it('remain marked for deletion when the share coordinator fails', async () => {
    const { harness } = await withTopics();
    const { offsets: shareOffsets } = harness.coordinator.shares;
    await shareOffsets.alter('g', new Map([[T, new Map([[0, 5]])]]));
    harness.persister.failNext = ErrorCode.NOT_COORDINATOR;
    expect(await shareOffsets.delete('g', [T])).toEqual(new Map([[T, ErrorCode.NOT_COORDINATOR]]));
    expect(partitionRecord(harness)).toMatchObject({ value: { deletingTopics: [{ topicId: T, topicName: 't' }] } });
    expect(await shareOffsets.delete('g', [T])).toEqual(new Map([[T, ErrorCode.NONE]]));
  });

  it('are deleted with the group', async () => {
    const { harness } = await withTopics();
    const member = new ShareMember(harness, 'm');
    await settle(harness, member);
    expect(names(harness)).toEqual([['g', 'share']]);
    expect(await harness.coordinator.deleteGroups(['g'])).toEqual(new Map([['g', ErrorCode.NON_EMPTY_GROUP]]));
    await member.leave();
    harness.persister.failNext = ErrorCode.NOT_COORDINATOR;
    expect(await harness.coordinator.deleteGroups(['g'])).toEqual(new Map([['g', ErrorCode.NOT_COORDINATOR]]));
    expect(await harness.coordinator.deleteGroups(['g'])).toEqual(new Map([['g', ErrorCode.NONE]]));
    expect(names(harness)).toEqual([]);
    expect(harness.persister.states.size).toBe(0);
  });

  it('exist for a member that joins while the group is being deleted', async () => {
    const { harness } = await withTopics();
    const { coordinator, persister } = harness;
    const previous = new ShareMember(harness, 'former');
    await settle(harness, previous);
    await previous.leave();
    const letGo = holdBack(harness, 'delete');
    const deleting = coordinator.deleteGroups(['g']);
    await settled();
    const member = new ShareMember(harness, 'm');
    await member.beat();
    await settled();
    letGo();
    expect(await deleting).toEqual(new Map([['g', ErrorCode.NON_EMPTY_GROUP]]));
    await settle(harness, member);
    expect(member.partitions).toBe('0 1');
    expect([...persister.states.keys()]).toEqual([`g ${T} 0`, `g ${T} 1`]);
  });

  it('are deleted with the group even if they are initialized late', async () => {
    const { harness } = await withTopics();
    const member = new ShareMember(harness, 'm');
    const letGo = holdBack(harness, 'initialize');
    await member.beat();
    await member.leave();
    const deleting = harness.coordinator.deleteGroups(['g']);
    await settled();
    letGo();
    expect(await deleting).toEqual(new Map([['g', ErrorCode.NONE]]));
    await settled();
    expect([...harness.persister.states.keys()]).toEqual([]);
  });

  it('keep the group when they are altered while it is being deleted', async () => {
    const { harness } = await withTopics();
    const { coordinator, persister } = harness;
    const alter = (offset: number) => coordinator.shares.offsets.alter('g', new Map([[T, new Map([[0, offset]])]]));
    await alter(5);
    const letGo = holdBack(harness, 'delete');
    const deleting = coordinator.deleteGroups(['g']);
    await settled();
    const altered = alter(7);
    await settled();
    letGo();
    expect(await deleting).toEqual(new Map([['g', ErrorCode.NON_EMPTY_GROUP]]));
    expect((await altered).errors.size).toBe(0);
    expect(persister.states.get(`g ${T} 0`)).toMatchObject({ startOffset: 7 });
    expect(names(harness)).toEqual([['g', 'share']]);
  });

  it('are deleted with the group even if a topic was deleted while it had no coordinator', async () => {
    const { harness, topics } = await withTopics();
    await harness.coordinator.shares.offsets.alter('g', new Map([[T, new Map([[0, 5]])]]));
    for (let partition = 0; partition < PARTITIONS; partition++) harness.coordinator.onResigned(partition);
    topics.remove(T);
    elect(harness, 1);
    await loaded(harness);
    harness.persister.failNext = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    expect(await harness.coordinator.deleteGroups(['g'])).toEqual(new Map([['g', ErrorCode.NONE]]));
    expect(names(harness)).toEqual([]);
  });

  it('cannot be committed by a consumer', async () => {
    const { harness } = await withTopics();
    const member = new ShareMember(harness, 'm');
    await settle(harness, member);
    await member.leave();
    const commit = {
      groupId: 'g',
      memberId: '',
      groupInstanceId: null,
      generationId: -1,
      retentionTimeMs: -1,
      topics: [],
    };
    const rejected = { code: ErrorCode.GROUP_ID_NOT_FOUND };
    await expect(harness.coordinator.commitOffsets(9, commit)).rejects.toMatchObject(rejected);
    await expect(harness.coordinator.deleteOffsets('g', [])).rejects.toMatchObject(rejected);
  });
});
