/** AlterUserScramCredentials (API key 51). */
import { request, response } from '../api-message.ts';
import { array, bytes, type Decoded, int8, int16, int32, string, struct } from '../schema.ts';

export const alterUserScramCredentialsRequest = request('AlterUserScramCredentials', {
  deletions: array(
    struct('ScramCredentialDeletion', {
      name: string('0+'),
      mechanism: int8('0+'),
    }),
    '0+',
  ),
  upsertions: array(
    struct('ScramCredentialUpsertion', {
      name: string('0+'),
      mechanism: int8('0+'),
      iterations: int32('0+'),
      salt: bytes('0+'),
      saltedPassword: bytes('0+'),
    }),
    '0+',
  ),
});
export type AlterUserScramCredentialsRequest = Decoded<typeof alterUserScramCredentialsRequest>;

export const alterUserScramCredentialsResponse = response('AlterUserScramCredentials', {
  throttleTimeMs: int32('0+'),
  results: array(
    struct('AlterUserScramCredentialsResult', {
      user: string('0+'),
      errorCode: int16('0+'),
      errorMessage: string('0+', { nullable: '0+' }),
    }),
    '0+',
  ),
});
