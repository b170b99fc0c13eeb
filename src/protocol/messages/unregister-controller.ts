/** UnregisterController (API key 94). */
import { request, response } from '../api-message.ts';
import { int16, int32, string } from '../schema.ts';

export const unregisterControllerRequest = request('UnregisterController', {
  controllerId: int32('0+'),
});

export const unregisterControllerResponse = response('UnregisterController', {
  throttleTimeMs: int32('0+'),
  errorCode: int16('0+'),
  errorMessage: string('0+', { nullable: '0+' }),
});
