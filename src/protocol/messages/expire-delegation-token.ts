/** ExpireDelegationToken (API key 40). */
import { request, response } from '../api-message.ts';
import { bytes, type Decoded, int16, int32, int64 } from '../schema.ts';

export const expireDelegationTokenRequest = request('ExpireDelegationToken', {
  hmac: bytes('0+'),
  expiryTimePeriodMs: int64('0+'),
});
export type ExpireDelegationTokenRequest = Decoded<typeof expireDelegationTokenRequest>;

export const expireDelegationTokenResponse = response('ExpireDelegationToken', {
  errorCode: int16('0+'),
  expiryTimestampMs: int64('0+'),
  throttleTimeMs: int32('0+'),
});
