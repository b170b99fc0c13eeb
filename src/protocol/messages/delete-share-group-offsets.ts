/** DeleteShareGroupOffsets (API key 92). */
import { request, response } from '../api-message.ts';
import { array, int16, int32, string, struct, uuid } from '../schema.ts';

export const deleteShareGroupOffsetsRequest = request('DeleteShareGroupOffsets', {
  groupId: string('0+', { entityType: 'groupId' }),
  topics: array(
    struct('DeleteShareGroupOffsetsRequestTopic', {
      topicName: string('0+', { entityType: 'topicName' }),
    }),
    '0+',
  ),
});

export const deleteShareGroupOffsetsResponse = response('DeleteShareGroupOffsets', {
  throttleTimeMs: int32('0+'),
  errorCode: int16('0+'),
  errorMessage: string('0+', { nullable: '0+', default: null }),
  responses: array(
    struct('DeleteShareGroupOffsetsResponseTopic', {
      topicName: string('0+', { entityType: 'topicName' }),
      topicId: uuid('0+'),
      errorCode: int16('0+'),
      errorMessage: string('0+', { nullable: '0+', default: null }),
    }),
    '0+',
  ),
});
