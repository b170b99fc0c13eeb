import { beforeEach, describe, expect, it } from 'vitest';
import { Status } from '../../../../src/coordinator/group/streams/configured-topology.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { Topics } from '../consumer/consumers.ts';
import { DEFAULT_STREAMS_GROUP_CONFIG } from '../default-configs.ts';
import { type Harness, join, stableGroup, startCoordinator, stateOf } from '../harness.ts';
import { send, TestStream, WORD_COUNT } from './streams-members.ts';

const IDS = { t: '70GhYGlKSs-8W0IMJkO5EQ', words: 'mNYvtbRNSW2dHVhmfjS3Vg', counts: 'b55VH1PRQZymKIbKTlJQCw' };
const AT_ONCE = { ...DEFAULT_STREAMS_GROUP_CONFIG, initialRebalanceDelayMs: 0, assignmentIntervalMs: 0 };

let harness: Harness;
let topics: Topics;

function grow(...names: (keyof typeof IDS)[]): void {
  for (const name of names) topics.grow(name, IDS[name], 0, 2);
}

const describeGroup = () => harness.coordinator.streams.describe(['g'])[0];

beforeEach(async () => {
  harness = await startCoordinator({ streams: AT_ONCE });
  topics = new Topics(harness);
});

describe("an application's topics", () => {
  it('are reported while missing, and internal ones are requested for creation', async () => {
    const member = new TestStream(harness, 'a');
    expect(await member.beat()).toEqual([Status.MISSING_SOURCE_TOPICS]);
    expect(describeGroup()?.groupState).toBe('NotReady');
    grow('t');
    const { missingTopics } = await send(harness, { memberId: 'a', memberEpoch: member.epoch });
    expect(missingTopics.map(({ name, partitions }) => [name, partitions])).toEqual([
      ['counts', 2],
      ['words', 2],
    ]);
    expect(await member.beat()).toEqual([Status.MISSING_INTERNAL_TOPICS]);
    grow('words', 'counts');
    expect(await member.beat()).toEqual([]);
    expect(member.active).toBe('0_0 0_1 1_0 1_1');
    expect(describeGroup()).toMatchObject({ groupState: 'Stable', topology: { epoch: 0 } });
  });

  it('are rejected when nothing writes them, or when a later member adds an unknown one', async () => {
    const [, second] = WORD_COUNT.subtopologies;
    const topology = { epoch: 0, subtopologies: second === undefined ? [] : [second] };
    const unwritten = new TestStream(harness, 'a', { topology });
    await expect(unwritten.beat()).rejects.toMatchObject({ code: ErrorCode.STREAMS_INVALID_TOPOLOGY });
    await new TestStream(harness, 'a').beat();
    await expect(unwritten.beat()).rejects.toMatchObject({ code: ErrorCode.INVALID_REQUEST });
  });
});

describe('members', () => {
  beforeEach(() => grow('t', 'words', 'counts'));

  it('wait for others before the first assignment', async () => {
    harness.config = { ...harness.config, streams: DEFAULT_STREAMS_GROUP_CONFIG };
    const [a, b] = [new TestStream(harness, 'a'), new TestStream(harness, 'b')];
    expect(await a.beat()).toEqual([Status.ASSIGNMENT_DELAYED]);
    expect(await b.beat()).toEqual([Status.ASSIGNMENT_DELAYED]);
    expect([a.epoch, a.active]).toEqual([1, '']);
    await harness.time.advance(3_000);
    for (const member of [a, b]) expect(await member.beat()).toEqual([]);
    expect([a.active, b.active]).toEqual(['0_1 1_1', '0_0 1_0']);
  });

  it('receive the first assignment when it is computed, without idle heartbeats', async () => {
    harness.config = { ...harness.config, streams: DEFAULT_STREAMS_GROUP_CONFIG };
    const [a, b] = [new TestStream(harness, 'a'), new TestStream(harness, 'b')];
    await a.beat();
    // Process time is fractional, but messages carry only integers.
    await harness.time.advance(1_000.25);
    await b.beat();
    expect([a.intervalMs, b.intervalMs]).toEqual([3_000, 2_000]);
    await harness.time.advance(2_000);
    for (const member of [a, b]) expect(await member.beat()).toEqual([]);
    expect([a.intervalMs, b.intervalMs]).toEqual([5_000, 5_000]);
  });

  it('receive their tasks again after a lost response', async () => {
    harness.config = { ...harness.config, streams: DEFAULT_STREAMS_GROUP_CONFIG };
    const a = new TestStream(harness, 'a');
    await a.beat();
    await harness.time.advance(3_000);
    await send(harness, { memberId: 'a', memberEpoch: a.epoch });
    await a.beat();
    expect(a.active).toBe('0_0 0_1 1_0 1_1');
  });

  it('are removed on session expiry, and their tasks are reassigned', async () => {
    const [a, b] = [new TestStream(harness, 'a'), new TestStream(harness, 'b')];
    await a.beat();
    await b.beat();
    for (let second = 0; second < 46; second += 5) {
      await b.beat();
      await harness.time.advance(5_000);
    }
    await b.beat();
    expect(b.active).toBe('0_0 0_1 1_0 1_1');
    expect(describeGroup()?.members.map(({ memberId }) => memberId)).toEqual(['b']);
  });

  it('are removed when they do not revoke tasks in time', async () => {
    const a = new TestStream(harness, 'a');
    await a.beat();
    await new TestStream(harness, 'b').beat();
    for (let second = 0; second < 61; second += 10) {
      await a.beat({ activeTasks: null, standbyTasks: null, warmupTasks: null }).catch(() => {});
      await harness.time.advance(10_000);
    }
    expect(describeGroup()?.members.map(({ memberId }) => memberId)).not.toContain('a');
  });

  it('are all told to shut down when one requests it, until all have left', async () => {
    const [a, b] = [new TestStream(harness, 'a'), new TestStream(harness, 'b')];
    await a.beat();
    await b.beat();
    await a.beat({ shutdownApplication: true });
    expect(await b.beat()).toContain(Status.SHUTDOWN_APPLICATION);
    for (const memberId of ['a', 'b']) await send(harness, { memberId, memberEpoch: -1 });
    expect(await new TestStream(harness, 'c').beat()).toEqual([]);
  });

  it("receive the endpoints of other members' tasks", async () => {
    const a = new TestStream(harness, 'a', { userEndpoint: { host: 'h', port: 1 } });
    await a.beat();
    const { response } = await send(harness, { memberId: 'a', memberEpoch: a.epoch });
    expect(response.partitionsByUserEndpoint).toEqual([
      {
        userEndpoint: { host: 'h', port: 1 },
        activePartitions: ['t', 'words'].map((topic) => ({ topic, partitions: [0, 1] })),
        standbyPartitions: [],
      },
    ]);
  });

  it('can commit with an older epoch only for tasks held since then', async () => {
    const a = new TestStream(harness, 'a');
    await a.beat();
    const b = new TestStream(harness, 'b');
    await b.beat();
    const before = a.epoch;
    for (const member of [a, a, b]) await member.beat();
    const commit = (memberId: string, generationId: number, partitionIndex: number) =>
      harness.coordinator.commitOffsets(9, {
        ...{ groupId: 'g', memberId, groupInstanceId: null, generationId, retentionTimeMs: -1 },
        topics: [
          {
            ...{ name: 't', topicId: IDS.t },
            partitions: [{ partitionIndex, committedOffset: 1, committedLeaderEpoch: -1, committedMetadata: null }],
          },
        ],
      });
    await expect(commit('a', before, 0)).resolves.toBeDefined();
    await expect(commit('a', before, 1)).rejects.toMatchObject({ code: ErrorCode.STALE_MEMBER_EPOCH });
    await expect(commit('b', b.epoch - 1, 1)).rejects.toMatchObject({ code: ErrorCode.STALE_MEMBER_EPOCH });
    await expect(commit('c', before, 0)).rejects.toMatchObject({ code: ErrorCode.UNKNOWN_MEMBER_ID });
  });

  it('continue on another coordinator that has loaded the group', async () => {
    const [a, b] = [new TestStream(harness, 'a', { instanceId: 'i' }), new TestStream(harness, 'b')];
    for (const member of [a, b, a, a, b]) await member.beat();
    const told = describeGroup();
    const { time, logs } = harness;
    harness.coordinator.shutdown();
    harness = await startCoordinator({ streams: AT_ONCE }, { time, logs });
    topics = new Topics(harness);
    grow('t', 'words', 'counts');
    expect(describeGroup()).toEqual(told);
    const next = new TestStream(harness, 'a');
    Object.assign(next, { epoch: a.epoch, owned: a.owned });
    expect(await send(harness, { memberId: 'a', instanceId: 'i', memberEpoch: a.epoch })).toMatchObject({
      response: { memberEpoch: a.epoch, activeTasks: null, status: [] },
    });
  });

  it('let a static member rejoin after losing the response to its first heartbeat', async () => {
    const [lost, again] = [0, 1].map(() => new TestStream(harness, 'a', { instanceId: 'i' }));
    await lost?.beat();
    await again?.beat();
    expect(again?.active).not.toBe('');
    expect([again?.epoch, again?.active]).toEqual([lost?.epoch, lost?.active]);
  });

  it('leave an empty group that classic members can take over', async () => {
    await new TestStream(harness, 'a').beat();
    expect((await join(harness).done).errorCode).toBe(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
    await send(harness, { memberId: 'a', memberEpoch: -1 });
    await stableGroup(harness, 1);
    expect(stateOf(harness)).toBe('Stable');
    const { time, logs } = harness;
    harness.coordinator.shutdown();
    harness = await startCoordinator({ streams: AT_ONCE }, { time, logs });
    expect(stateOf(harness)).toBe('Stable');
  });

  it('leave an empty group that can be deleted', async () => {
    const a = new TestStream(harness, 'a');
    await a.beat();
    expect((await harness.coordinator.deleteGroups(['g'])).get('g')).toBe(ErrorCode.NON_EMPTY_GROUP);
    await send(harness, { memberId: 'a', memberEpoch: -1 });
    expect(describeGroup()?.groupState).toBe('Empty');
    expect((await harness.coordinator.deleteGroups(['g'])).get('g')).toBe(ErrorCode.NONE);
    expect(describeGroup()?.errorCode).toBe(ErrorCode.GROUP_ID_NOT_FOUND);
  });
});
