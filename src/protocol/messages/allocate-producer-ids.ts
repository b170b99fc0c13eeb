/** AllocateProducerIds (API key 67). */
import { request, response } from '../api-message.ts';
import { int16, int32, int64 } from '../schema.ts';

export const allocateProducerIdsRequest = request('AllocateProducerIds', {
  brokerId: int32('0+', { entityType: 'brokerId' }),
  brokerEpoch: int64('0+', { default: -1 }),
});

export const allocateProducerIdsResponse = response('AllocateProducerIds', {
  throttleTimeMs: int32('0+'),
  errorCode: int16('0+'),
  producerIdStart: int64('0+', { entityType: 'producerId' }),
  producerIdLen: int32('0+'),
});
