/** RenewDelegationToken (API key 39). */
import { request, response } from '../api-message.ts';
import { bytes, type Decoded, int16, int32, int64 } from '../schema.ts';

export const renewDelegationTokenRequest = request('RenewDelegationToken', {
  hmac: bytes('0+'),
  renewPeriodMs: int64('0+'),
});
export type RenewDelegationTokenRequest = Decoded<typeof renewDelegationTokenRequest>;

export const renewDelegationTokenResponse = response('RenewDelegationToken', {
  errorCode: int16('0+'),
  expiryTimestampMs: int64('0+'),
  throttleTimeMs: int32('0+'),
});
