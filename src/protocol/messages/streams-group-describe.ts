/** StreamsGroupDescribe (API key 89). */
import { request, response } from '../api-message.ts';
import { array, bool, type Decoded, int8, int16, int32, int64, of, string, struct, uint16 } from '../schema.ts';

export const streamsGroupDescribeRequest = request('StreamsGroupDescribe', {
  groupIds: array('string', '0+', { entityType: 'groupId' }),
  includeAuthorizedOperations: bool('0+'),
  includeTopologyDescription: bool('1+', { default: false }),
});

const streamsGroupDescribeResponseTaskIds = struct('TaskIds', {
  subtopologyId: string('0+'),
  partitions: array('int32', '0+'),
});

const streamsGroupDescribeResponseAssignment = struct('Assignment', {
  activeTasks: array(streamsGroupDescribeResponseTaskIds, '0+'),
  standbyTasks: array(streamsGroupDescribeResponseTaskIds, '0+'),
  warmupTasks: array(streamsGroupDescribeResponseTaskIds, '0+'),
});

const streamsGroupDescribeResponseEndpoint = struct('Endpoint', {
  host: string('0+'),
  port: uint16('0+'),
});

const streamsGroupDescribeResponseKeyValue = struct('KeyValue', {
  key: string('0+'),
  value: string('0+'),
});

const streamsGroupDescribeResponseTaskOffset = struct('TaskOffset', {
  subtopologyId: string('0+'),
  partition: int32('0+'),
  offset: int64('0+'),
});

const streamsGroupDescribeResponseTopicInfo = struct('TopicInfo', {
  name: string('0+', { entityType: 'topicName' }),
  partitions: int32('0+'),
  replicationFactor: int16('0+'),
  topicConfigs: array(streamsGroupDescribeResponseKeyValue, '0+'),
});

const streamsGroupDescribeResponseTopologyDescriptionNode = struct('TopologyDescriptionNode', {
  name: string('1+'),
  nodeType: int8('1+'),
  sourceTopics: array('string', '1+', { entityType: 'topicName' }),
  sinkTopic: string('1+', { nullable: '1+', default: null, entityType: 'topicName' }),
  stores: array('string', '1+'),
  successors: array('string', '1+'),
});

export const streamsGroupDescribeResponse = response('StreamsGroupDescribe', {
  throttleTimeMs: int32('0+'),
  groups: array(
    struct('DescribedGroup', {
      errorCode: int16('0+'),
      errorMessage: string('0+', { nullable: '0+', default: null }),
      groupId: string('0+', { entityType: 'groupId' }),
      groupState: string('0+'),
      groupEpoch: int32('0+'),
      assignmentEpoch: int32('0+'),
      topology: of(
        struct('Topology', {
          epoch: int32('0+'),
          subtopologies: array(
            struct('Subtopology', {
              subtopologyId: string('0+'),
              sourceTopics: array('string', '0+', { entityType: 'topicName' }),
              repartitionSinkTopics: array('string', '0+', { entityType: 'topicName' }),
              stateChangelogTopics: array(streamsGroupDescribeResponseTopicInfo, '0+'),
              repartitionSourceTopics: array(streamsGroupDescribeResponseTopicInfo, '0+'),
            }),
            '0+',
            { nullable: '0+', default: null },
          ),
        }),
        '0+',
        { nullable: '0+', default: null },
      ),
      members: array(
        struct('Member', {
          memberId: string('0+'),
          memberEpoch: int32('0+'),
          instanceId: string('0+', { nullable: '0+', default: null }),
          rackId: string('0+', { nullable: '0+', default: null }),
          clientId: string('0+'),
          clientHost: string('0+'),
          topologyEpoch: int32('0+'),
          processId: string('0+'),
          userEndpoint: of(streamsGroupDescribeResponseEndpoint, '0+', { nullable: '0+', default: null }),
          clientTags: array(streamsGroupDescribeResponseKeyValue, '0+'),
          taskOffsets: array(streamsGroupDescribeResponseTaskOffset, '0+'),
          taskEndOffsets: array(streamsGroupDescribeResponseTaskOffset, '0+'),
          assignment: of(streamsGroupDescribeResponseAssignment, '0+'),
          targetAssignment: of(streamsGroupDescribeResponseAssignment, '0+'),
          isClassic: bool('0+'),
        }),
        '0+',
      ),
      authorizedOperations: int32('0+', { default: -2147483648 }),
      topologyDescription: of(
        struct('TopologyDescription', {
          subtopologies: array(
            struct('TopologyDescriptionSubtopology', {
              subtopologyId: string('1+'),
              nodes: array(streamsGroupDescribeResponseTopologyDescriptionNode, '1+'),
            }),
            '1+',
          ),
          globalStores: array(
            struct('TopologyDescriptionGlobalStore', {
              source: of(streamsGroupDescribeResponseTopologyDescriptionNode, '1+'),
              processor: of(streamsGroupDescribeResponseTopologyDescriptionNode, '1+'),
            }),
            '1+',
          ),
        }),
        '1+',
        { nullable: '1+', default: null },
      ),
      topologyDescriptionStatus: int8('1+', { default: 0 }),
      assignorName: string('1+', { nullable: '1+', default: null, ignorable: true }),
    }),
    '0+',
  ),
});
export type StreamsGroupDescribeResponse = Decoded<typeof streamsGroupDescribeResponse>;
