/** SaslAuthenticate (API key 36). */
import { request, response } from '../api-message.ts';
import { bytes, int16, int64, string } from '../schema.ts';

export const saslAuthenticateRequest = request('SaslAuthenticate', {
  authBytes: bytes('0+'),
});

export const saslAuthenticateResponse = response('SaslAuthenticate', {
  errorCode: int16('0+'),
  errorMessage: string('0+', { nullable: '0+' }),
  authBytes: bytes('0+'),
  sessionLifetimeMs: int64('1+', { default: 0, ignorable: true }),
});
