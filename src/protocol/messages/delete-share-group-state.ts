/** DeleteShareGroupState (API key 86). */
import { request, response } from '../api-message.ts';
import { array, int16, int32, string, struct, uuid } from '../schema.ts';

export const deleteShareGroupStateRequest = request('DeleteShareGroupState', {
  groupId: string('0+'),
  topics: array(
    struct('DeleteStateData', {
      topicId: uuid('0+'),
      partitions: array(
        struct('PartitionData', {
          partition: int32('0+'),
        }),
        '0+',
      ),
    }),
    '0+',
  ),
});

export const deleteShareGroupStateResponse = response('DeleteShareGroupState', {
  results: array(
    struct('DeleteStateResult', {
      topicId: uuid('0+'),
      partitions: array(
        struct('PartitionResult', {
          partition: int32('0+'),
          errorCode: int16('0+'),
          errorMessage: string('0+', { nullable: '0+', default: null }),
        }),
        '0+',
      ),
    }),
    '0+',
  ),
});
