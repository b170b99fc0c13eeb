/** SaslHandshake (API key 17). */
import { request, response } from '../api-message.ts';
import { array, int16, string } from '../schema.ts';

export const saslHandshakeRequest = request('SaslHandshake', {
  mechanism: string('0+'),
});

export const saslHandshakeResponse = response('SaslHandshake', {
  errorCode: int16('0+'),
  mechanisms: array('string', '0+'),
});
