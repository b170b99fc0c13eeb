/** DescribeTransactions (API key 65). */
import { request, response } from '../api-message.ts';
import { array, int16, int32, int64, string, struct } from '../schema.ts';

export const describeTransactionsRequest = request('DescribeTransactions', {
  transactionalIds: array('string', '0+', { entityType: 'transactionalId' }),
});

export const describeTransactionsResponse = response('DescribeTransactions', {
  throttleTimeMs: int32('0+'),
  transactionStates: array(
    struct('TransactionState', {
      errorCode: int16('0+'),
      transactionalId: string('0+', { entityType: 'transactionalId' }),
      transactionState: string('0+'),
      transactionTimeoutMs: int32('0+'),
      transactionStartTimeMs: int64('0+'),
      producerId: int64('0+', { entityType: 'producerId' }),
      producerEpoch: int16('0+'),
      topics: array(
        struct('TopicData', {
          topic: string('0+', { mapKey: true, entityType: 'topicName' }),
          partitions: array('int32', '0+'),
        }),
        '0+',
      ),
    }),
    '0+',
  ),
});
