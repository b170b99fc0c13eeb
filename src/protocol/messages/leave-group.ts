/** LeaveGroup (API key 13). */
import { request, response } from '../api-message.ts';
import { array, int16, int32, string, struct } from '../schema.ts';

export const leaveGroupRequest = request('LeaveGroup', {
  groupId: string('0+', { entityType: 'groupId' }),
  memberId: string('0-2', { default: '' }),
  members: array(
    struct('MemberIdentity', {
      memberId: string('3+', { default: '' }),
      groupInstanceId: string('3+', { nullable: '3+', default: null }),
      reason: string('5+', { nullable: '5+', default: null, ignorable: true }),
    }),
    '3+',
    { default: [] },
  ),
});

export const leaveGroupResponse = response('LeaveGroup', {
  throttleTimeMs: int32('1+', { default: 0, ignorable: true }),
  errorCode: int16('0+'),
  members: array(
    struct('MemberResponse', {
      memberId: string('3+', { default: '' }),
      groupInstanceId: string('3+', { nullable: '3+', default: '' }),
      errorCode: int16('3+', { default: 0 }),
    }),
    '3+',
    { default: [] },
  ),
});
