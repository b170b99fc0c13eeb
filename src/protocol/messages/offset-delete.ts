/** OffsetDelete (API key 47). */
import { request, response } from '../api-message.ts';
import { array, type Decoded, int16, int32, string, struct } from '../schema.ts';

export const offsetDeleteRequest = request('OffsetDelete', {
  groupId: string('0+', { entityType: 'groupId' }),
  topics: array(
    struct('OffsetDeleteRequestTopic', {
      name: string('0+', { mapKey: true, entityType: 'topicName' }),
      partitions: array(
        struct('OffsetDeleteRequestPartition', {
          partitionIndex: int32('0+'),
        }),
        '0+',
      ),
    }),
    '0+',
  ),
});
export type OffsetDeleteRequest = Decoded<typeof offsetDeleteRequest>;

export const offsetDeleteResponse = response('OffsetDelete', {
  errorCode: int16('0+'),
  throttleTimeMs: int32('0+', { ignorable: true }),
  topics: array(
    struct('OffsetDeleteResponseTopic', {
      name: string('0+', { mapKey: true, entityType: 'topicName' }),
      partitions: array(
        struct('OffsetDeleteResponsePartition', {
          partitionIndex: int32('0+', { mapKey: true }),
          errorCode: int16('0+'),
        }),
        '0+',
      ),
    }),
    '0+',
  ),
});
