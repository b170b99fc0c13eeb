/** Kafka Streams topology descriptions are stored if the broker is configured to. */
import { describe, expect, it } from 'vitest';
import type { TopologyDescription } from '../../../../src/coordinator/group/streams/topology-descriptions.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { DEFAULT_STREAMS_GROUP_CONFIG } from '../default-configs.ts';
import { startCoordinator } from '../harness.ts';
import { send, TestStream } from './streams-members.ts';

const KEPT = { ...DEFAULT_STREAMS_GROUP_CONFIG, keepsTopologyDescriptions: true };
const NODE = {
  name: 'KSTREAM-SOURCE-0',
  nodeType: 1,
  sourceTopics: ['t'],
  sinkTopic: null,
  stores: [],
  successors: [],
};
const DESCRIPTION: TopologyDescription = {
  subtopologies: [{ subtopologyId: '0', nodes: [NODE] }],
  globalStores: [],
};

async function start(streams = KEPT) {
  const harness = await startCoordinator({ streams });
  const member = new TestStream(harness, 'a');
  await member.beat();
  const { streams: groups } = harness.coordinator;
  const isAsked = async () => {
    const { response } = await send(harness, { memberId: 'a', memberEpoch: member.epoch });
    member.epoch = response.memberEpoch;
    return response.topologyDescriptionRequired;
  };
  const told = { groupId: 'g', memberId: 'a', topologyEpoch: 0, topologyDescription: DESCRIPTION };
  const store = (more: Partial<typeof told> = {}) => groups.updateTopologyDescription({ ...told, ...more });
  const described = () => {
    const group = groups.describe(['g'], true)[0];
    return [group?.topologyDescriptionStatus, group?.topologyDescription];
  };
  return { harness, isAsked, store, described, groups };
}

describe('a topology description', () => {
  it('is requested in the first heartbeat, from one member at a time, and returned on request', async () => {
    const { harness, isAsked, store, described, groups } = await start();
    expect(await isAsked()).toBe(false);
    expect(described()).toEqual([1, null]);
    await harness.time.advance(30_000);
    expect(await isAsked()).toBe(true);
    store();
    expect(described()).toEqual([3, DESCRIPTION]);
    expect(groups.describe(['g'])[0]).toMatchObject({ topologyDescriptionStatus: 0, topologyDescription: null });
    await harness.time.advance(30_000);
    expect(await isAsked()).toBe(false);
  });

  it('is accepted only from group members and for the current topology', async () => {
    const { store } = await start();
    const rejected = (more: Parameters<typeof store>[0], code: number) =>
      expect(() => store(more)).toThrow(expect.objectContaining({ code }));
    rejected({ memberId: 'b' }, ErrorCode.UNKNOWN_MEMBER_ID);
    rejected({ groupId: 'h' }, ErrorCode.GROUP_ID_NOT_FOUND);
    rejected({ memberId: '' }, ErrorCode.INVALID_REQUEST);
    rejected({ topologyEpoch: 1 }, ErrorCode.INVALID_REQUEST);
  });

  it('is rejected when too large and not requested again', async () => {
    const { harness, isAsked, store, described } = await start();
    const nodes = [{ ...NODE, name: 'x'.repeat(1 << 20) }];
    const topologyDescription = { subtopologies: [{ subtopologyId: '0', nodes }], globalStores: [] };
    const code = ErrorCode.STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED;
    expect(() => store({ topologyDescription })).toThrow(expect.objectContaining({ code }));
    await harness.time.advance(30_000);
    expect(await isAsked()).toBe(false);
    expect(described()).toEqual([1, null]);
  });

  it('is neither requested nor accepted by default, like Kafka without a plugin', async () => {
    const { isAsked, store, described } = await start(DEFAULT_STREAMS_GROUP_CONFIG);
    expect(await isAsked()).toBe(false);
    expect(() => store()).toThrow('The broker has no streams group topology description plugin configured.');
    expect(described()).toEqual([1, null]);
  });
});
