/** CreatePartitions (API key 37). */
import { request, response } from '../api-message.ts';
import { array, bool, type Decoded, int16, int32, string, struct } from '../schema.ts';

export const createPartitionsRequest = request('CreatePartitions', {
  topics: array(
    struct('CreatePartitionsTopic', {
      name: string('0+', { mapKey: true, entityType: 'topicName' }),
      count: int32('0+'),
      assignments: array(
        struct('CreatePartitionsAssignment', {
          brokerIds: array('int32', '0+', { entityType: 'brokerId' }),
        }),
        '0+',
        { nullable: '0+' },
      ),
    }),
    '0+',
  ),
  timeoutMs: int32('0+'),
  validateOnly: bool('0+'),
});
export type CreatePartitionsRequest = Decoded<typeof createPartitionsRequest>;

export const createPartitionsResponse = response('CreatePartitions', {
  throttleTimeMs: int32('0+'),
  results: array(
    struct('CreatePartitionsTopicResult', {
      name: string('0+', { entityType: 'topicName' }),
      errorCode: int16('0+'),
      errorMessage: string('0+', { nullable: '0+', default: null }),
    }),
    '0+',
  ),
});
