/** InitializeShareGroupState (API key 83). */
import { request, response } from '../api-message.ts';
import { array, int16, int32, int64, string, struct, uuid } from '../schema.ts';

export const initializeShareGroupStateRequest = request('InitializeShareGroupState', {
  groupId: string('0+'),
  topics: array(
    struct('InitializeStateData', {
      topicId: uuid('0+'),
      partitions: array(
        struct('PartitionData', {
          partition: int32('0+'),
          stateEpoch: int32('0+'),
          startOffset: int64('0+'),
        }),
        '0+',
      ),
    }),
    '0+',
  ),
});

export const initializeShareGroupStateResponse = response('InitializeShareGroupState', {
  results: array(
    struct('InitializeStateResult', {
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
