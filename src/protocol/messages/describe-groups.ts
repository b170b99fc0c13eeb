/** DescribeGroups (API key 15). */
import { request, response } from '../api-message.ts';
import { array, bool, bytes, int16, int32, string, struct } from '../schema.ts';

export const describeGroupsRequest = request('DescribeGroups', {
  groups: array('string', '0+', { entityType: 'groupId' }),
  includeAuthorizedOperations: bool('3+', { default: false }),
});

export const describeGroupsResponse = response('DescribeGroups', {
  throttleTimeMs: int32('1+', { default: 0, ignorable: true }),
  groups: array(
    struct('DescribedGroup', {
      errorCode: int16('0+'),
      errorMessage: string('6+', { nullable: '6+', default: null }),
      groupId: string('0+', { entityType: 'groupId' }),
      groupState: string('0+'),
      protocolType: string('0+'),
      protocolData: string('0+'),
      members: array(
        struct('DescribedGroupMember', {
          memberId: string('0+'),
          groupInstanceId: string('4+', { nullable: '4+', default: null, ignorable: true }),
          clientId: string('0+'),
          clientHost: string('0+'),
          memberMetadata: bytes('0+'),
          memberAssignment: bytes('0+'),
        }),
        '0+',
      ),
      authorizedOperations: int32('3+', { default: -2147483648 }),
    }),
    '0+',
  ),
});
