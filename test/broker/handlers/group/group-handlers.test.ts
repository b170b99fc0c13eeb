/** Every version of the group APIs, through the codec and against an in-memory coordinator. */

import { describe, expect, it } from 'vitest';
import { partitionFor } from '../../../../src/base/java/partition-for.ts';
import { type ApiRow, NO_RESPONSE } from '../../../../src/network/server/handler.ts';
import { decodeMessage, encodeMessage } from '../../../../src/protocol/codec.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { Topics } from '../../../coordinator/group/consumer/consumers.ts';
import { PARTITIONS, settled, subscription } from '../../../coordinator/group/harness.ts';
import { WORD_COUNT } from '../../../coordinator/group/streams/streams-members.ts';
import { GONE_ID, type GroupBroker, imageWith, start, T_ID, topic } from './group-broker.ts';

const versions = (min: number, max: number) => Array.from({ length: max - min + 1 }, (_, i) => min + i);

const joining = (version: number, memberId = '') => ({
  groupId: 'g',
  sessionTimeoutMs: 10_000,
  ...(version >= 1 && { rebalanceTimeoutMs: 20_000 }),
  memberId,
  protocolType: 'consumer',
  protocols: [{ name: 'range', metadata: subscription('t') }],
});

/** Creates a stable single-member group with the given request versions. */
async function member(broker: GroupBroker, joinVersion = 9, syncVersion = 5) {
  let joined = broker.ask(11, joinVersion, joining(joinVersion));
  if (joinVersion >= 4) joined = broker.ask(11, joinVersion, joining(joinVersion, (await joined).memberId));
  await broker.harness.time.advance(1);
  const { memberId, generationId } = await joined;
  const synced = await broker.ask(14, syncVersion, {
    groupId: 'g',
    generationId,
    memberId,
    protocolType: 'consumer',
    protocolName: 'range',
    assignments: [{ memberId, assignment: Buffer.from('mine') }],
  });
  return { joined: await joined, synced, memberId, generationId };
}

it('the rows advertise the same versions as Kafka 4.4.0', async () => {
  const { rows } = await start();
  const advertised = Array.from(
    rows.values(),
    ({ apiKey, name, minVersion, maxVersion }) => `${name}(${apiKey}): ${minVersion} to ${maxVersion}`,
  );
  expect(advertised.sort()).toEqual([
    'AlterShareGroupOffsets(91): 0 to 0',
    'ConsumerGroupDescribe(69): 0 to 1',
    'ConsumerGroupHeartbeat(68): 0 to 1',
    'DeleteGroups(42): 0 to 3',
    'DeleteShareGroupOffsets(92): 0 to 0',
    'DescribeGroups(15): 0 to 6',
    'DescribeShareGroupOffsets(90): 0 to 1',
    'FindCoordinator(10): 0 to 6',
    'Heartbeat(12): 0 to 4',
    'JoinGroup(11): 0 to 9',
    'LeaveGroup(13): 0 to 5',
    'ListGroups(16): 0 to 5',
    'OffsetCommit(8): 2 to 10',
    'OffsetDelete(47): 0 to 0',
    'OffsetFetch(9): 1 to 10',
    'ShareGroupDescribe(77): 1 to 1',
    'ShareGroupHeartbeat(76): 1 to 1',
    'StreamsGroupDescribe(89): 0 to 1',
    'StreamsGroupHeartbeat(88): 0 to 1',
    'StreamsGroupTopologyDescriptionUpdate(93): 0 to 0',
    'SyncGroup(14): 0 to 5',
    'TxnOffsetCommit(28): 0 to 6',
  ]);
});

describe('FindCoordinator', () => {
  it.each(versions(0, 6))("v%i returns the leader of the group's partition", async (version) => {
    const broker = await start();
    const asked = version >= 4 ? { coordinatorKeys: ['g', 'h'] } : { key: 'g' };
    const reply = await broker.ask(10, version, asked);
    const found = version >= 4 ? reply.coordinators : [reply];
    expect(found).toHaveLength(version >= 4 ? 2 : 1);
    for (const each of found) expect(each).toMatchObject({ errorCode: 0, nodeId: 1, host: 'host1', port: 9092 });
  });

  it('returns a retriable error when the topic could not be created', async () => {
    const broker = await start();
    broker.image = imageWith();
    const reply = await broker.ask(10, 6, { coordinatorKeys: ['g'] });
    expect(reply.coordinators).toMatchObject([{ key: 'g', errorCode: 15, nodeId: -1, port: -1 }]);
    expect(broker.topicCreations).toBe(1);
    broker.image = { ...imageWith(topic('__consumer_offsets', T_ID, 50)), brokers: new Map() };
    expect((await broker.ask(10, 2, { key: 'g' })).errorCode).toBe(ErrorCode.COORDINATOR_NOT_AVAILABLE);
  });

  it('finds the coordinator of a transactional id, but none for share groups', async () => {
    const broker = await start();
    expect((await broker.ask(10, 1, { key: 'x', keyType: 1 })).errorCode).toBe(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    expect(broker.topicCreations).toBe(1);
    broker.image = imageWith(topic('__transaction_state', T_ID, 50));
    for (const version of [1, 4, 6]) {
      const asked = version >= 4 ? { coordinatorKeys: ['x'], keyType: 1 } : { key: 'x', keyType: 1 };
      const reply = await broker.ask(10, version, asked);
      const found = version >= 4 ? reply.coordinators[0] : reply;
      expect(found).toMatchObject({ errorCode: 0, nodeId: 1, host: 'host1', port: 9092 });
    }
    const share = await broker.ask(10, 6, { coordinatorKeys: ['g:t:0'], keyType: 2 });
    expect(share.coordinators[0].errorCode).toBe(ErrorCode.INVALID_REQUEST);
  });
});

it.each([68, 76, 88])('heartbeat API %i has a message only if it adds to the error code', async (key) => {
  const row = (await start()).rows.get(key) as ApiRow;
  const respond = (errorCode: number) => row.errorResponse({} as never, errorCode, 'text', {} as never);
  expect(respond(ErrorCode.NOT_COORDINATOR)).toMatchObject({ errorMessage: null });
  expect(respond(ErrorCode.INVALID_REQUEST)).toMatchObject({ errorMessage: 'text' });
});

describe('consumer groups', () => {
  it('are rejected when disabled on the cluster or the node', async () => {
    const broker = await start();
    const expectRejected = async (keys: {
      readonly beats: readonly number[];
      readonly describes: readonly number[];
    }) => {
      const rejected = { errorCode: ErrorCode.UNSUPPORTED_VERSION, errorMessage: null };
      for (const key of keys.beats) expect(await broker.ask(key, 1, emptyRequest(key, 1))).toMatchObject(rejected);
      for (const key of keys.describes)
        expect((await broker.ask(key, 1, emptyRequest(key, 1))).groups).toMatchObject([rejected]);
    };
    await expectRejected({ beats: [68, 76], describes: [69, 77] });
    broker.image = { ...broker.image, features: new Map([['group.version', 1]]) };
    broker.rebalanceProtocols = ['classic', 'streams'];
    await expectRejected({ beats: [68], describes: [69] });
  });

  it.each([0, 1])('heartbeat and describe v%i', async (version) => {
    const broker = await start();
    broker.image = { ...broker.image, features: new Map([['group.version', 1]]) };
    const first = { rebalanceTimeoutMs: 60_000, subscribedTopicNames: ['t'], topicPartitions: [], memberEpoch: 0 };
    const beat = (request: object) => broker.ask(68, version, { groupId: 'g', memberId: 'm', ...request });
    expect(await beat(first)).toMatchObject({ errorCode: 0, memberEpoch: 2, memberId: 'm' });
    expect(await beat({ memberEpoch: 7 })).toMatchObject({ errorCode: ErrorCode.FENCED_MEMBER_EPOCH, memberId: null });
    const described = await broker.ask(69, version, { groupIds: ['g', 'none', ''], includeAuthorizedOperations: true });
    expect(described.groups).toMatchObject([
      { errorCode: 0, groupState: 'Stable', authorizedOperations: 3400, members: [{ clientHost: '/127.0.0.1' }] },
      { errorCode: ErrorCode.GROUP_ID_NOT_FOUND, errorMessage: 'Group none not found.' },
      { errorCode: ErrorCode.INVALID_GROUP_ID },
    ]);
    const asking = (memberId: string | null, memberEpoch: number) =>
      broker.ask(9, 9, { groups: [{ groupId: 'g', memberId, memberEpoch, topics: null }], requireStable: version > 0 });
    const codes = await Promise.all([asking('m', 2), asking(null, -1), asking('m', 1), asking('n', 2)]);
    expect(codes.map(({ groups }) => groups[0].errorCode)).toEqual([0, 0, ErrorCode.STALE_MEMBER_EPOCH, 25]);
  });
});

describe('streams groups', () => {
  it('rarely retry topics that cannot be created, because members log every response', async () => {
    const broker = await start();
    broker.image = { ...broker.image, features: new Map([['streams.version', 1]]) };
    new Topics(broker.harness).grow('t', T_ID, 0, 2);
    const beat = (memberId: string) =>
      broker.ask(88, 1, {
        ...{
          groupId: 'g',
          memberId,
          memberEpoch: 0,
          processId: memberId,
          rebalanceTimeoutMs: 60_000,
          endpointInformationEpoch: 0,
        },
        ...{ topology: WORD_COUNT, activeTasks: [], standbyTasks: [], warmupTasks: [], clientTags: [] },
      });
    expect(await beat('a')).toMatchObject({ errorCode: 0, heartbeatIntervalMs: 3_000 });
    broker.uncreatable = new Map([['counts', 'no room']]);
    const hindered = await beat('b');
    expect(hindered.heartbeatIntervalMs).toBe(5_000);
    expect(hindered.status.at(-1).statusDetail).toContain('; Creation failed: counts (no room).');
  });
});

describe('member lifecycle', () => {
  it.each(versions(0, 9))('JoinGroup v%i', async (version) => {
    const broker = await start();
    const { joined } = await member(broker, version, Math.min(version, 5));
    expect(joined).toMatchObject({ errorCode: 0, generationId: 1, protocolName: 'range', leader: joined.memberId });
    expect(joined.protocolType).toBe(version >= 7 ? 'consumer' : null);
    expect(joined.members).toHaveLength(1);
    expect(joined.members[0].metadata).toEqual(subscription('t'));
    const rejected = await broker.ask(11, version, { ...joining(version), sessionTimeoutMs: 1 });
    expect(rejected).toMatchObject({
      errorCode: ErrorCode.INVALID_SESSION_TIMEOUT,
      generationId: -1,
      protocolName: version >= 7 ? null : '',
    });
  });

  it.each(versions(0, 5))('SyncGroup v%i', async (version) => {
    const broker = await start();
    const { synced } = await member(broker, 9, version);
    expect(synced.assignment.toString()).toBe('mine');
    expect(synced.protocolName).toBe(version >= 5 ? 'range' : null);
    if (version < 5) return;
    const request = { groupId: 'g', generationId: 1, memberId: 'm', assignments: [] };
    expect((await broker.ask(14, 5, request)).errorCode).toBe(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
  });

  it.each(versions(0, 4))('Heartbeat v%i', async (version) => {
    const broker = await start();
    const { memberId, generationId } = await member(broker);
    expect((await broker.ask(12, version, { groupId: 'g', generationId, memberId })).errorCode).toBe(0);
    expect((await broker.ask(12, version, { groupId: 'g', generationId: 9, memberId })).errorCode).toBe(22);
    expect((await broker.ask(12, version, { groupId: '', generationId, memberId })).errorCode).toBe(24);
  });

  it.each(versions(0, 5))('LeaveGroup v%i', async (version) => {
    const broker = await start();
    const { memberId } = await member(broker);
    const of = (id: string) => (version >= 3 ? { members: [{ memberId: id }] } : { memberId: id });
    const unknown = await broker.ask(13, version, { groupId: 'g', ...of('x') });
    expect(version >= 3 ? unknown.members[0].errorCode : unknown.errorCode).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
    const left = await broker.ask(13, version, { groupId: 'g', ...of(memberId) });
    expect(left.errorCode).toBe(0);
    expect(left.members).toHaveLength(version >= 3 ? 1 : 0);
    expect((await broker.ask(13, version, { groupId: '', ...of('x') })).errorCode).toBe(ErrorCode.INVALID_GROUP_ID);
  });

  it('drops a waiting request with its connection, and lets the member return on another', async () => {
    const broker = await start({ initialRebalanceDelayMs: 3_000 });
    const told = await broker.ask(11, 9, joining(9));
    const waiting = broker.ask(11, 9, joining(9, told.memberId));
    await settled();
    broker.closeConnection();
    expect(await waiting).toBe(NO_RESPONSE);
    const again = broker.ask(11, 9, joining(9, told.memberId));
    await broker.harness.time.advance(10_000);
    expect(await again).toMatchObject({ errorCode: 0, generationId: 1 });
  });

  it("retains no reference to a request's frame", async () => {
    const broker = await start();
    const row = broker.rows.get(11) as ApiRow;
    const frame = encodeMessage(row.request, 3, joining(3));
    const answering = row.handle(decodeMessage(row.request, 3, frame), broker.context(11, 3)) as Promise<{
      members: { metadata: Buffer }[];
    }>;
    frame.fill(0xff);
    await broker.harness.time.advance(1);
    expect(Buffer.from((await answering).members[0]?.metadata ?? [])).toEqual(Buffer.from(subscription('t')));
  });
});

const committing = (version: number, extra: object = {}) => ({
  groupId: 'g',
  memberId: '',
  topics: [
    {
      ...(version >= 10 ? { topicId: T_ID } : { name: 't' }),
      partitions: [
        {
          partitionIndex: 1,
          committedOffset: 7,
          committedMetadata: 'm',
          ...(version >= 6 && { committedLeaderEpoch: 2 }),
        },
        { partitionIndex: 5, committedOffset: 7, committedMetadata: null },
      ],
    },
    {
      ...(version >= 10 ? { topicId: GONE_ID } : { name: 'gone' }),
      partitions: [{ partitionIndex: 0, committedOffset: 1, committedMetadata: null }],
    },
  ],
  ...extra,
});

interface CommittedTopic {
  readonly partitions: readonly { readonly partitionIndex: number; readonly errorCode: number }[];
}

/** The coordinator's error code for the only partition that exists. */
function codeOfKnown(topics: readonly CommittedTopic[]): number | undefined {
  return topics.flatMap(({ partitions }) => partitions).find(({ partitionIndex }) => partitionIndex === 1)?.errorCode;
}

describe('offsets', () => {
  it.each(versions(0, 6))('TxnOffsetCommit v%i', async (version) => {
    const broker = await start();
    const transaction = { transactionalId: 'tx', producerId: 7, producerEpoch: 1 };
    // Topic ids start four versions earlier than in OffsetCommit.
    const { topics: asked } = committing(version === 6 ? 10 : version >= 2 ? 6 : 2);
    const { topics } = await broker.ask(28, version, { ...transaction, groupId: 'g', topics: asked });
    const codes = topics.flatMap((each: { partitions: { partitionIndex: number; errorCode: number }[] }) =>
      each.partitions.map(({ partitionIndex, errorCode }) => [partitionIndex, errorCode]),
    );
    expect(codes.sort().reverse()).toEqual([
      [5, 3],
      [1, 0],
      [0, version === 6 ? ErrorCode.UNKNOWN_TOPIC_ID : 3],
    ]);
    expect(broker.joined).toEqual([[transaction, partitionFor('g', PARTITIONS), version]]);
    expect(broker.harness.logs.records('g')).toMatchObject([{ topic: 't', partition: 1, value: { offset: 7 } }]);
    broker.joinError = ErrorCode.NETWORK_EXCEPTION;
    const rejected = await broker.ask(28, version, { ...transaction, groupId: 'g', topics: asked });
    expect(codeOfKnown(rejected.topics)).toBe(
      version < 2 ? ErrorCode.COORDINATOR_NOT_AVAILABLE : ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
    );
  });

  it.each(versions(2, 10))('OffsetCommit v%i', async (version) => {
    const broker = await start();
    const { topics } = await broker.ask(8, version, committing(version));
    const known = topics.find((each: { name: string; topicId: string }) => each.name === 't' || each.topicId === T_ID);
    const unknown = topics.find((each: object) => each !== known);
    expect(known.partitions).toEqual([
      { partitionIndex: 5, errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION },
      { partitionIndex: 1, errorCode: 0 },
    ]);
    expect(unknown.partitions).toEqual([
      { partitionIndex: 0, errorCode: version >= 10 ? ErrorCode.UNKNOWN_TOPIC_ID : 3 },
    ]);
    expect(broker.harness.logs.records('g')).toMatchObject([
      { topic: 't', partition: 1, value: { offset: 7, leaderEpoch: version >= 6 ? 2 : -1, topicId: T_ID } },
    ]);
    const rejected = await broker.ask(8, version, committing(version, { generationIdOrMemberEpoch: 3, memberId: 'm' }));
    expect(codeOfKnown(rejected.topics)).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
  });

  it.each(versions(1, 10))('OffsetFetch v%i', async (version) => {
    const broker = await start();
    await broker.ask(8, 8, committing(8));
    const name = (topicName: string, topicId: string) => (version >= 10 ? { topicId } : { name: topicName });
    const topics = [
      { ...name('t', T_ID), partitionIndexes: [0, 1] },
      { ...name('gone', GONE_ID), partitionIndexes: [0] },
    ];
    const ask = (of: object[] | null) =>
      broker.ask(9, version, version >= 8 ? { groups: [{ groupId: 'g', topics: of }] } : { groupId: 'g', topics: of });
    const group = (reply: { groups: { topics: unknown[] }[]; topics: unknown[] }) =>
      (version >= 8 ? reply.groups[0] : reply) as { topics: { partitions: object[] }[]; errorCode: number };
    const fetched = group(await ask(topics));
    expect(fetched.errorCode).toBe(0);
    expect(fetched.topics[0]?.partitions).toMatchObject([
      { partitionIndex: 0, committedOffset: -1, metadata: '', errorCode: 0 },
      { partitionIndex: 1, committedOffset: 7, metadata: 'm', committedLeaderEpoch: version >= 5 ? 2 : -1 },
    ]);
    expect(fetched.topics[1]?.partitions).toMatchObject([
      { committedOffset: -1, errorCode: version >= 10 ? ErrorCode.UNKNOWN_TOPIC_ID : 0 },
    ]);
    if (version < 2) return;
    const all = group(await ask(null));
    expect(all.topics).toHaveLength(1);
    expect(all.topics[0]).toMatchObject({
      ...name('t', T_ID),
      partitions: [{ partitionIndex: 1, committedOffset: 7 }],
    });
  });

  it.each([1, 2, 7, 8, 10])('OffsetFetch v%i reports an error in the field that the version has', async (version) => {
    const broker = await start();
    broker.harness.coordinator.shutdown();
    const topics = [{ ...(version >= 10 ? { topicId: T_ID } : { name: 't' }), partitionIndexes: [0] }];
    const reply = await broker.ask(
      9,
      version,
      version >= 8 ? { groups: [{ groupId: 'g', topics }] } : { groupId: 'g', topics },
    );
    if (version >= 8) expect(reply.groups).toMatchObject([{ groupId: 'g', errorCode: 15, topics: [] }]);
    else if (version >= 2) expect(reply).toMatchObject({ errorCode: 15, topics: [] });
    else expect(reply.topics).toMatchObject([{ partitions: [{ partitionIndex: 0, errorCode: 15 }] }]);
  });

  it('OffsetFetch returns a result for each of several groups', async () => {
    const broker = await start();
    await broker.ask(8, 8, committing(8));
    const { groups } = await broker.ask(9, 9, {
      groups: [
        { groupId: 'g', topics: null, memberId: null, memberEpoch: -1 },
        { groupId: 'h', topics: [{ name: 't', partitionIndexes: [1] }] },
      ],
      requireStable: true,
    });
    expect(groups[0].topics[0].partitions[0].committedOffset).toBe(7);
    expect(groups[1].topics[0].partitions[0].committedOffset).toBe(-1);
  });

  it('of a deleted topic are not returned by id', async () => {
    const broker = await start();
    await broker.ask(8, 8, committing(8));
    broker.image = imageWith();
    const { groups } = await broker.ask(9, 10, { groups: [{ groupId: 'g', topics: null }] });
    expect(groups[0].topics).toEqual([]);
    expect((await broker.ask(9, 9, { groups: [{ groupId: 'g', topics: null }] })).groups[0].topics).toHaveLength(1);
  });

  it('OffsetDelete v0', async () => {
    const broker = await start();
    await broker.ask(8, 8, committing(8));
    const topics = [
      { name: 't', partitions: [{ partitionIndex: 1 }, { partitionIndex: 9 }] },
      { name: 'gone', partitions: [{ partitionIndex: 0 }] },
    ];
    const reply = await broker.ask(47, 0, { groupId: 'g', topics });
    expect(reply).toMatchObject({
      errorCode: 0,
      topics: [
        {
          name: 't',
          partitions: [
            { partitionIndex: 9, errorCode: 3 },
            { partitionIndex: 1, errorCode: 0 },
          ],
        },
        { name: 'gone', partitions: [{ partitionIndex: 0, errorCode: 3 }] },
      ],
    });
    expect(await broker.ask(47, 0, { groupId: 'none', topics })).toMatchObject({ errorCode: 69, topics: [] });
  });
});

describe('groups', () => {
  it.each(versions(0, 5))('ListGroups v%i', async (version) => {
    const broker = await start();
    await member(broker);
    const { errorCode, groups } = await broker.ask(16, version, {});
    expect(errorCode).toBe(0);
    expect(groups).toEqual([
      {
        groupId: 'g',
        protocolType: 'consumer',
        groupState: version >= 4 ? 'Stable' : '',
        groupType: version >= 5 ? 'classic' : '',
      },
    ]);
    if (version >= 4) expect((await broker.ask(16, version, { statesFilter: [' EMPTY '] })).groups).toEqual([]);
    if (version >= 5) expect((await broker.ask(16, version, { typesFilter: ['CLASSIC'] })).groups).toHaveLength(1);
  });

  it.each(versions(0, 6))('DescribeGroups v%i', async (version) => {
    const broker = await start();
    const { memberId } = await member(broker);
    const includes = version >= 3 ? { includeAuthorizedOperations: true } : {};
    const { groups } = await broker.ask(15, version, { groups: ['g', 'none', ''], ...includes });
    expect(groups[2]).toMatchObject({ groupId: '', errorCode: groups[1].errorCode });
    expect(groups[0]).toMatchObject({
      errorCode: 0,
      groupState: 'Stable',
      protocolData: 'range',
      members: [{ memberId, clientId: 'cid', clientHost: '/127.0.0.1' }],
      authorizedOperations: version >= 3 ? 3400 : -2147483648,
    });
    expect(groups[1]).toMatchObject({
      errorCode: version >= 6 ? ErrorCode.GROUP_ID_NOT_FOUND : 0,
      errorMessage: version >= 6 ? 'Group none not found.' : null,
      groupState: 'Dead',
    });
  });

  it.each(versions(0, 3))('DeleteGroups v%i', async (version) => {
    const broker = await start();
    await member(broker);
    await broker.ask(8, 8, committing(8, { groupId: 'h' }));
    const { results } = await broker.ask(42, version, { groupsNames: ['h', 'g', 'none', 'h'] });
    expect(results).toEqual([
      { groupId: 'h', errorCode: 0, errorMessage: null },
      { groupId: 'g', errorCode: ErrorCode.NON_EMPTY_GROUP, errorMessage: null },
      { groupId: 'none', errorCode: ErrorCode.GROUP_ID_NOT_FOUND, errorMessage: null },
    ]);
  });

  it("return each API's own error response", async () => {
    const broker = await start();
    for (const row of broker.rows.values()) {
      for (let version = row.minVersion; version <= row.maxVersion; version++) {
        const request = emptyRequest(row.apiKey, version);
        const decoded = decodeMessage(row.request, version, encodeMessage(row.request, version, request as never));
        const reply = row.errorResponse(decoded as never, 31, null, broker.context(row.apiKey, version));
        expect(() => encodeMessage(row.response, version, reply as never)).not.toThrow();
      }
    }
  });
});

const NO_TOPOLOGY = { subtopologies: [], globalStores: [] };
function emptyRequest(apiKey: number, version: number): object {
  switch (apiKey) {
    case 69:
    case 77:
    case 89:
      return { groupIds: ['g'], includeAuthorizedOperations: false };
    case 8:
      return committing(version);
    case 9:
      return version >= 8 ? { groups: [{ groupId: 'g', topics: null }] } : { groupId: 'g', topics: [] };
    case 10:
      return version >= 4 ? { coordinatorKeys: ['g'] } : { key: 'g' };
    case 11:
      return joining(version);
    case 13:
      return version >= 3 ? { groupId: 'g', members: [] } : { groupId: 'g', memberId: 'm' };
    case 12:
    case 14:
      return { groupId: 'g', generationId: 1, memberId: 'm', assignments: [] };
    case 15:
      return { groups: ['g'] };
    case 28:
      return { transactionalId: 'tx', groupId: 'g', producerId: 1, producerEpoch: 0, topics: [] };
    case 42:
      return { groupsNames: ['g'] };
    case 68:
    case 76:
      return { groupId: 'g', memberId: 'm', memberEpoch: 0 };
    case 93:
      return { groupId: 'g', memberId: 'm', topologyEpoch: 0, topologyDescription: NO_TOPOLOGY };
    case 88:
      return { groupId: 'g', memberId: 'm', memberEpoch: 0, endpointInformationEpoch: 0 };
    default:
      return { groupId: 'g', topics: [], groups: [] };
  }
}
