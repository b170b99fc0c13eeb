/** UnregisterBroker (API key 64). */
import { request, response } from '../api-message.ts';
import { int16, int32, string } from '../schema.ts';

export const unregisterBrokerRequest = request('UnregisterBroker', {
  brokerId: int32('0+', { entityType: 'brokerId' }),
});

export const unregisterBrokerResponse = response('UnregisterBroker', {
  throttleTimeMs: int32('0+'),
  errorCode: int16('0+'),
  errorMessage: string('0+', { nullable: '0+' }),
});
