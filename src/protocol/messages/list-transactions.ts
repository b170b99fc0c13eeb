/** ListTransactions (API key 66). */
import { request, response } from '../api-message.ts';
import { array, int16, int32, int64, string, struct } from '../schema.ts';

export const listTransactionsRequest = request('ListTransactions', {
  stateFilters: array('string', '0+'),
  producerIdFilters: array('int64', '0+', { entityType: 'producerId' }),
  durationFilter: int64('1+', { default: -1 }),
  transactionalIdPattern: string('2+', { nullable: '2+', default: null }),
});

export const listTransactionsResponse = response('ListTransactions', {
  throttleTimeMs: int32('0+'),
  errorCode: int16('0+'),
  unknownStateFilters: array('string', '0+'),
  transactionStates: array(
    struct('TransactionState', {
      transactionalId: string('0+', { entityType: 'transactionalId' }),
      producerId: int64('0+', { entityType: 'producerId' }),
      transactionState: string('0+'),
    }),
    '0+',
  ),
});
