/** AlterShareGroupOffsets (API key 91). */
import { request, response } from '../api-message.ts';
import { array, int16, int32, int64, string, struct, uuid } from '../schema.ts';

export const alterShareGroupOffsetsRequest = request('AlterShareGroupOffsets', {
  groupId: string('0+', { entityType: 'groupId' }),
  topics: array(
    struct('AlterShareGroupOffsetsRequestTopic', {
      topicName: string('0+', { mapKey: true, entityType: 'topicName' }),
      partitions: array(
        struct('AlterShareGroupOffsetsRequestPartition', {
          partitionIndex: int32('0+'),
          startOffset: int64('0+'),
        }),
        '0+',
      ),
    }),
    '0+',
  ),
});

export const alterShareGroupOffsetsResponse = response('AlterShareGroupOffsets', {
  throttleTimeMs: int32('0+'),
  errorCode: int16('0+'),
  errorMessage: string('0+', { nullable: '0+', default: null }),
  responses: array(
    struct('AlterShareGroupOffsetsResponseTopic', {
      topicName: string('0+', { mapKey: true, entityType: 'topicName' }),
      topicId: uuid('0+'),
      partitions: array(
        struct('AlterShareGroupOffsetsResponsePartition', {
          partitionIndex: int32('0+'),
          errorCode: int16('0+'),
          errorMessage: string('0+', { nullable: '0+', default: null }),
        }),
        '0+',
      ),
    }),
    '0+',
  ),
});
