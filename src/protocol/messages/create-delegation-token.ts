/** CreateDelegationToken (API key 38). */
import { request, response } from '../api-message.ts';
import { array, bytes, type Decoded, int16, int32, int64, string, struct } from '../schema.ts';

export const createDelegationTokenRequest = request('CreateDelegationToken', {
  ownerPrincipalType: string('3+', { nullable: '3+', default: '' }),
  ownerPrincipalName: string('3+', { nullable: '3+', default: '' }),
  renewers: array(
    struct('CreatableRenewers', {
      principalType: string('0+'),
      principalName: string('0+'),
    }),
    '0+',
  ),
  maxLifetimeMs: int64('0+'),
});
export type CreateDelegationTokenRequest = Decoded<typeof createDelegationTokenRequest>;

export const createDelegationTokenResponse = response('CreateDelegationToken', {
  errorCode: int16('0+'),
  principalType: string('0+'),
  principalName: string('0+'),
  tokenRequesterPrincipalType: string('3+', { default: '' }),
  tokenRequesterPrincipalName: string('3+', { default: '' }),
  issueTimestampMs: int64('0+'),
  expiryTimestampMs: int64('0+'),
  maxTimestampMs: int64('0+'),
  tokenId: string('0+'),
  hmac: bytes('0+'),
  throttleTimeMs: int32('0+'),
});
