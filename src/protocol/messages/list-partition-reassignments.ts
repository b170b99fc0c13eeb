/** ListPartitionReassignments (API key 46). */
import { request, response } from '../api-message.ts';
import { array, type Decoded, int16, int32, string, struct } from '../schema.ts';

export const listPartitionReassignmentsRequest = request('ListPartitionReassignments', {
  timeoutMs: int32('0+', { default: 60000 }),
  topics: array(
    struct('ListPartitionReassignmentsTopics', {
      name: string('0+', { entityType: 'topicName' }),
      partitionIndexes: array('int32', '0+'),
    }),
    '0+',
    { nullable: '0+', default: null },
  ),
});
export type ListPartitionReassignmentsRequest = Decoded<typeof listPartitionReassignmentsRequest>;

export const listPartitionReassignmentsResponse = response('ListPartitionReassignments', {
  throttleTimeMs: int32('0+'),
  errorCode: int16('0+'),
  errorMessage: string('0+', { nullable: '0+' }),
  topics: array(
    struct('OngoingTopicReassignment', {
      name: string('0+', { entityType: 'topicName' }),
      partitions: array(
        struct('OngoingPartitionReassignment', {
          partitionIndex: int32('0+'),
          replicas: array('int32', '0+', { entityType: 'brokerId' }),
          addingReplicas: array('int32', '0+', { entityType: 'brokerId' }),
          removingReplicas: array('int32', '0+', { entityType: 'brokerId' }),
        }),
        '0+',
      ),
    }),
    '0+',
  ),
});
