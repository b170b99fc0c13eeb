/** DescribeDelegationToken (API key 41). */
import { request, response } from '../api-message.ts';
import { array, bytes, type Decoded, int16, int32, int64, string, struct } from '../schema.ts';

export const describeDelegationTokenRequest = request('DescribeDelegationToken', {
  owners: array(
    struct('DescribeDelegationTokenOwner', {
      principalType: string('0+'),
      principalName: string('0+'),
    }),
    '0+',
    { nullable: '0+' },
  ),
});
export type DescribeDelegationTokenRequest = Decoded<typeof describeDelegationTokenRequest>;

export const describeDelegationTokenResponse = response('DescribeDelegationToken', {
  errorCode: int16('0+'),
  tokens: array(
    struct('DescribedDelegationToken', {
      principalType: string('0+'),
      principalName: string('0+'),
      tokenRequesterPrincipalType: string('3+', { default: '' }),
      tokenRequesterPrincipalName: string('3+', { default: '' }),
      issueTimestamp: int64('0+'),
      expiryTimestamp: int64('0+'),
      maxTimestamp: int64('0+'),
      tokenId: string('0+'),
      hmac: bytes('0+'),
      renewers: array(
        struct('DescribedDelegationTokenRenewer', {
          principalType: string('0+'),
          principalName: string('0+'),
        }),
        '0+',
      ),
    }),
    '0+',
  ),
  throttleTimeMs: int32('0+'),
});
