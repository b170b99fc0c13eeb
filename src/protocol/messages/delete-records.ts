/** DeleteRecords (API key 21). */
import { request, response } from '../api-message.ts';
import { array, type Decoded, int16, int32, int64, string, struct } from '../schema.ts';

export const deleteRecordsRequest = request('DeleteRecords', {
  topics: array(
    struct('DeleteRecordsTopic', {
      name: string('0+', { entityType: 'topicName' }),
      partitions: array(
        struct('DeleteRecordsPartition', {
          partitionIndex: int32('0+'),
          offset: int64('0+'),
        }),
        '0+',
      ),
    }),
    '0+',
  ),
  timeoutMs: int32('0+'),
});
export type DeleteRecordsRequest = Decoded<typeof deleteRecordsRequest>;

export const deleteRecordsResponse = response('DeleteRecords', {
  throttleTimeMs: int32('0+'),
  topics: array(
    struct('DeleteRecordsTopicResult', {
      name: string('0+', { mapKey: true, entityType: 'topicName' }),
      partitions: array(
        struct('DeleteRecordsPartitionResult', {
          partitionIndex: int32('0+', { mapKey: true }),
          lowWatermark: int64('0+'),
          errorCode: int16('0+'),
        }),
        '0+',
      ),
    }),
    '0+',
  ),
});
