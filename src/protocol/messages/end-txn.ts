/** EndTxn (API key 26). */
import { request, response } from '../api-message.ts';
import { bool, int16, int32, int64, string } from '../schema.ts';

export const endTxnRequest = request('EndTxn', {
  transactionalId: string('0+', { entityType: 'transactionalId' }),
  producerId: int64('0+', { entityType: 'producerId' }),
  producerEpoch: int16('0+'),
  committed: bool('0+'),
});

export const endTxnResponse = response('EndTxn', {
  throttleTimeMs: int32('0+'),
  errorCode: int16('0+'),
  producerId: int64('5+', { default: -1, ignorable: true, entityType: 'producerId' }),
  producerEpoch: int16('5+', { default: -1, ignorable: true }),
});
