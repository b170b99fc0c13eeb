import { expect, it } from 'vitest';
import { finishSteps } from '../../../src/base/steps.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { fc } from '../../support/fast-check.ts';
import { deleteTopic, type Harness, type Limits, settled, stableGroup, startCoordinator } from './harness.ts';

const TOPIC_IDS = { a: '70GhYGlKSs-8W0IMJkO5EQ', b: '1Fu4bu_CQDOXeN4tiCOU7w' } as const;
const MINUTE_MS = 60_000;
const EVERY_GROUP = { states: new Set<string>(), types: new Set<string>() };
const CONFIG = {
  offsetsRetentionMs: 3 * MINUTE_MS,
  offsetsRetentionCheckIntervalMs: MINUTE_MS,
  initialRebalanceDelayMs: 0,
};

const start = (limits: Limits & Partial<Pick<Harness, 'time' | 'logs'>> = {}) =>
  startCoordinator(CONFIG, { shards: 1, ...limits });
const ids = (count: number, first = 0) => Array.from({ length: count }, (_, index) => `group-${first + index}`);
const packedCount = ({ coordinator }: Harness) =>
  coordinator.shards.reduce((sum, { context }) => sum + context.packed.size, 0);

function commit({ coordinator }: Harness, groupId: string, name: keyof typeof TOPIC_IDS = 'a', committedOffset = 5) {
  const partitions = [0, 1].map((partitionIndex) => {
    return { partitionIndex, committedOffset, committedLeaderEpoch: 3, committedMetadata: `${groupId}\n` };
  });
  const topics = [{ name, topicId: TOPIC_IDS[name], partitions }];
  const member = { memberId: '', groupInstanceId: null, generationId: -1 };
  return coordinator.commitOffsets(9, { groupId, ...member, retentionTimeMs: -1, topics });
}

async function visitAsClassic(harness: Harness, groupId: string): Promise<number | undefined> {
  const [joined] = await stableGroup(harness, 1, groupId);
  await harness.coordinator.leaveGroup(groupId, [
    { memberId: joined?.memberId ?? '', groupInstanceId: null, reason: null },
  ]);
  return joined?.generationId;
}

async function visitAsConsumer({ coordinator }: Harness, groupId: string): Promise<number> {
  const requester = { apiVersion: 1, clientId: 'c', clientHost: '/127.0.0.1' };
  const request = {
    groupId,
    memberId: 'member',
    memberEpoch: 0,
    instanceId: null,
    rackId: null,
    rebalanceTimeoutMs: 1000,
    subscribedTopicNames: ['a'],
    subscribedTopicRegex: null,
    serverAssignor: null,
    topicPartitions: [],
  };
  const { memberEpoch } = await coordinator.consumers.heartbeat(requester, request);
  await coordinator.consumers.heartbeat(requester, { ...request, memberEpoch: -1 });
  return memberEpoch;
}

async function everything({ coordinator }: Harness) {
  const listed = finishSteps(coordinator.listGroups(EVERY_GROUP)).sort((a, b) => a.groupId.localeCompare(b.groupId));
  return Promise.all(listed.map(async (group) => [group, await coordinator.fetchOffsets(group.groupId, null, false)]));
}

const ACTIONS: Readonly<Record<string, (harness: Harness, groupIds: string[]) => Promise<unknown>>> = {
  commit: (harness, groupIds) => Promise.all(groupIds.map((id) => commit(harness, id, 'a', groupIds.length))),
  'commit to another topic': (harness, groupIds) => Promise.all(groupIds.map((id) => commit(harness, id, 'b'))),
  'classic member': (harness, groupIds) => Array.fromAsync(groupIds, (id) => visitAsClassic(harness, id)),
  'consumer member': (harness, groupIds) => Array.fromAsync(groupIds, (id) => visitAsConsumer(harness, id)),
  delete: ({ coordinator }, groupIds) => coordinator.deleteGroups(groupIds.slice(0, 5)),
  'delete topic': async (harness) => deleteTopic(harness, 'b', TOPIC_IDS.b),
  wait: ({ time }) => time.advance(2 * MINUTE_MS),
  read: everything,
};

it('responds like a coordinator that packs nothing, also after a failover', async () => {
  const step = fc.record({ action: fc.constantFrom(...Object.keys(ACTIONS)), first: fc.nat(20), count: fc.nat(25) });
  let mostPacked = 0;
  await fc.assert(
    fc.asyncProperty(fc.array(step, { minLength: 4, maxLength: 10 }), async (steps) => {
      const run = async (unpackedBytes: number) => {
        const harness = await start({ unpackedBytes });
        const results = [];
        for (const { action, first, count } of steps) {
          results.push(await ACTIONS[action]?.(harness, ids(count, first)));
          await settled();
          mostPacked = Math.max(mostPacked, packedCount(harness));
        }
        results.push(await everything(harness));
        harness.coordinator.shutdown();
        return [results, await everything(await start({ unpackedBytes, time: harness.time, logs: harness.logs }))];
      };
      expect(await run(0)).toEqual(await run(Number.POSITIVE_INFINITY));
    }),
    { numRuns: 25 },
  );
  expect(mostPacked).toBeGreaterThan(15);
});

it('packs the groups again that queries have unpacked', async () => {
  const harness = await start();
  for (const groupId of ids(300)) await commit(harness, groupId);
  await everything(harness);
  await harness.time.advance(1);
  expect(packedCount(harness)).toBeGreaterThan(280);
  expect(harness.coordinator.size.count).toBe(300);
});

it('expires packed groups in several operations', async () => {
  const harness = await start();
  for (const groupId of ids(600)) await commit(harness, groupId);
  await harness.time.advance(4 * MINUTE_MS);
  expect(harness.coordinator.size).toEqual({ count: 0, bytes: 0 });
});

it('deletes the selected idle groups, but none that has members or was used meanwhile', async () => {
  const harness = await start();
  for (const groupId of ids(600)) await commit(harness, groupId);
  const committedMs = harness.time.nowMs();
  await harness.time.advance(1000);
  await stableGroup(harness, 1, 'group-0');
  await visitAsConsumer(harness, 'group-1');
  const deleting = harness.coordinator.deleteIdle((id, idleSinceMs) => id !== 'group-2' && idleSinceMs <= committedMs);
  await commit(harness, 'group-500');
  expect(await deleting).toHaveLength(596);
  const left = finishSteps(harness.coordinator.listGroups(EVERY_GROUP)).map(({ groupId }) => groupId);
  expect(left.sort()).toEqual(['group-0', 'group-1', 'group-2', 'group-500']);
});

it('rejects a listing that is too long, but not one that a filter shortens', async () => {
  const harness = await start({ maxListed: 100 });
  for (const groupId of ids(200)) await commit(harness, groupId);
  await stableGroup(harness, 1);
  const list = (...states: string[]) =>
    finishSteps(harness.coordinator.listGroups({ ...EVERY_GROUP, states: new Set(states) }));
  expect(() => list()).toThrow(expect.objectContaining({ code: ErrorCode.POLICY_VIOLATION }));
  expect(list('stable')).toMatchObject([{ groupId: 'g' }]);
});
