/** What applications of Kafka Streams tell of their topologies is kept where the broker is configured so. */
import { describe, expect, it } from 'vitest';
import { DEFAULT_STREAMS_GROUP_CONFIG } from '../../../../src/coordinator/group/streams/streams-config.ts';
import type { TopologyDescription } from '../../../../src/coordinator/group/streams/topology-descriptions.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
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

describe('the description of a topology', () => {
  it('is asked for with the first heartbeat, of one member at a time, and shown to those who want it', async () => {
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

  it('is taken from members of the group alone, for the topology that it has', async () => {
    const { store } = await start();
    const refused = (more: Parameters<typeof store>[0], code: number) =>
      expect(() => store(more)).toThrow(expect.objectContaining({ code }));
    refused({ memberId: 'b' }, ErrorCode.UNKNOWN_MEMBER_ID);
    refused({ groupId: 'h' }, ErrorCode.GROUP_ID_NOT_FOUND);
    refused({ memberId: '' }, ErrorCode.INVALID_REQUEST);
    refused({ topologyEpoch: 1 }, ErrorCode.INVALID_REQUEST);
  });

  it('is refused when it is too large, and not asked for again', async () => {
    const { harness, isAsked, store, described } = await start();
    const nodes = [{ ...NODE, name: 'x'.repeat(1 << 20) }];
    const topologyDescription = { subtopologies: [{ subtopologyId: '0', nodes }], globalStores: [] };
    const code = ErrorCode.STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED;
    expect(() => store({ topologyDescription })).toThrow(expect.objectContaining({ code }));
    await harness.time.advance(30_000);
    expect(await isAsked()).toBe(false);
    expect(described()).toEqual([1, null]);
  });

  it('is neither asked for nor taken by default, as in Kafka without a plugin', async () => {
    const { isAsked, store, described } = await start(DEFAULT_STREAMS_GROUP_CONFIG);
    expect(await isAsked()).toBe(false);
    expect(() => store()).toThrow('The broker has no streams group topology description plugin configured.');
    expect(described()).toEqual([1, null]);
  });
});
