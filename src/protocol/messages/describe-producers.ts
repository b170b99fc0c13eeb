/** DescribeProducers (API key 61). */
import { request, response } from '../api-message.ts';
import { array, int16, int32, int64, string, struct } from '../schema.ts';

export const describeProducersRequest = request('DescribeProducers', {
  topics: array(
    struct('TopicRequest', {
      name: string('0+', { mapKey: true, entityType: 'topicName' }),
      partitionIndexes: array('int32', '0+'),
    }),
    '0+',
  ),
});

export const describeProducersResponse = response('DescribeProducers', {
  throttleTimeMs: int32('0+'),
  topics: array(
    struct('TopicResponse', {
      name: string('0+', { entityType: 'topicName' }),
      partitions: array(
        struct('PartitionResponse', {
          partitionIndex: int32('0+'),
          errorCode: int16('0+'),
          errorMessage: string('0+', { nullable: '0+', default: null }),
          activeProducers: array(
            struct('ProducerState', {
              producerId: int64('0+', { entityType: 'producerId' }),
              producerEpoch: int32('0+'),
              lastSequence: int32('0+', { default: -1 }),
              lastTimestamp: int64('0+', { default: -1 }),
              coordinatorEpoch: int32('0+'),
              currentTxnStartOffset: int64('0+', { default: -1 }),
            }),
            '0+',
          ),
        }),
        '0+',
      ),
    }),
    '0+',
  ),
});
