/** ListGroups (API key 16). */
import { request, response } from '../api-message.ts';
import { array, int16, int32, string, struct } from '../schema.ts';

export const listGroupsRequest = request('ListGroups', {
  statesFilter: array('string', '4+', { default: [] }),
  typesFilter: array('string', '5+', { default: [] }),
});

export const listGroupsResponse = response('ListGroups', {
  throttleTimeMs: int32('1+', { default: 0, ignorable: true }),
  errorCode: int16('0+'),
  groups: array(
    struct('ListedGroup', {
      groupId: string('0+', { entityType: 'groupId' }),
      protocolType: string('0+'),
      groupState: string('4+', { default: '', ignorable: true }),
      groupType: string('5+', { default: '', ignorable: true }),
    }),
    '0+',
  ),
});
