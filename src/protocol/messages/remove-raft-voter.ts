/** RemoveRaftVoter (API key 81). */
import { request, response } from '../api-message.ts';
import { type Decoded, int16, int32, string, uuid } from '../schema.ts';

export const removeRaftVoterRequest = request('RemoveRaftVoter', {
  clusterId: string('0+', { nullable: '0+' }),
  voterId: int32('0+'),
  voterDirectoryId: uuid('0+'),
});
export type RemoveRaftVoterRequest = Decoded<typeof removeRaftVoterRequest>;

export const removeRaftVoterResponse = response('RemoveRaftVoter', {
  throttleTimeMs: int32('0+'),
  errorCode: int16('0+'),
  errorMessage: string('0+', { nullable: '0+', ignorable: true }),
});
