/** StreamsGroupTopologyDescriptionUpdate (API key 93). */
import { request, response } from '../api-message.ts';
import { array, type Decoded, int8, int16, int32, of, string, struct } from '../schema.ts';

const topologyDescriptionNode = struct('TopologyDescriptionNode', {
  name: string('0+'),
  nodeType: int8('0+'),
  sourceTopics: array('string', '0+', { entityType: 'topicName' }),
  sinkTopic: string('0+', { nullable: '0+', default: null, entityType: 'topicName' }),
  stores: array('string', '0+'),
  successors: array('string', '0+'),
});

export const streamsGroupTopologyDescriptionUpdateRequest = request('StreamsGroupTopologyDescriptionUpdate', {
  groupId: string('0+', { entityType: 'groupId' }),
  memberId: string('0+'),
  topologyEpoch: int32('0+'),
  topologyDescription: of(
    struct('TopologyDescription', {
      subtopologies: array(
        struct('TopologyDescriptionSubtopology', {
          subtopologyId: string('0+'),
          nodes: array(topologyDescriptionNode, '0+'),
        }),
        '0+',
      ),
      globalStores: array(
        struct('TopologyDescriptionGlobalStore', {
          source: of(topologyDescriptionNode, '0+'),
          processor: of(topologyDescriptionNode, '0+'),
        }),
        '0+',
      ),
    }),
    '0+',
  ),
});
export type StreamsGroupTopologyDescriptionUpdateRequest = Decoded<typeof streamsGroupTopologyDescriptionUpdateRequest>;

export const streamsGroupTopologyDescriptionUpdateResponse = response('StreamsGroupTopologyDescriptionUpdate', {
  throttleTimeMs: int32('0+'),
  errorCode: int16('0+'),
  errorMessage: string('0+', { nullable: '0+', default: null }),
});
