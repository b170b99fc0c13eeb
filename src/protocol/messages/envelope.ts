/** Envelope (API key 58). */
import { request, response } from '../api-message.ts';
import { bytes, type Decoded, int16 } from '../schema.ts';

export const envelopeRequest = request('Envelope', {
  requestData: bytes('0+'),
  requestPrincipal: bytes('0+', { nullable: '0+' }),
  clientHostAddress: bytes('0+'),
});
export type EnvelopeRequest = Decoded<typeof envelopeRequest>;

export const envelopeResponse = response('Envelope', {
  responseData: bytes('0+', { nullable: '0+', default: null }),
  errorCode: int16('0+'),
});
