/** AddOffsetsToTxn (API key 25). */
import { request, response } from '../api-message.ts';
import { int16, int32, int64, string } from '../schema.ts';

export const addOffsetsToTxnRequest = request('AddOffsetsToTxn', {
  transactionalId: string('0+', { entityType: 'transactionalId' }),
  producerId: int64('0+', { entityType: 'producerId' }),
  producerEpoch: int16('0+'),
  groupId: string('0+', { entityType: 'groupId' }),
});

export const addOffsetsToTxnResponse = response('AddOffsetsToTxn', {
  throttleTimeMs: int32('0+'),
  errorCode: int16('0+'),
});
