/** DeleteGroups (API key 42). */
import { request, response } from '../api-message.ts';
import { array, int16, int32, string, struct } from '../schema.ts';

export const deleteGroupsRequest = request('DeleteGroups', {
  groupsNames: array('string', '0+', { entityType: 'groupId' }),
});

export const deleteGroupsResponse = response('DeleteGroups', {
  throttleTimeMs: int32('0+'),
  results: array(
    struct('DeletableGroupResult', {
      groupId: string('0+', { mapKey: true, entityType: 'groupId' }),
      errorCode: int16('0+'),
      errorMessage: string('3+', { nullable: '3+', default: null, ignorable: true }),
    }),
    '0+',
  ),
});
