/** SyncGroup (API key 14). */
import { request, response } from '../api-message.ts';
import { array, bytes, int16, int32, string, struct } from '../schema.ts';

export const syncGroupRequest = request('SyncGroup', {
  groupId: string('0+', { entityType: 'groupId' }),
  generationId: int32('0+'),
  memberId: string('0+'),
  groupInstanceId: string('3+', { nullable: '3+', default: null }),
  protocolType: string('5+', { nullable: '5+', default: null, ignorable: true }),
  protocolName: string('5+', { nullable: '5+', default: null, ignorable: true }),
  assignments: array(
    struct('SyncGroupRequestAssignment', {
      memberId: string('0+'),
      assignment: bytes('0+'),
    }),
    '0+',
  ),
});

export const syncGroupResponse = response('SyncGroup', {
  throttleTimeMs: int32('1+', { default: 0, ignorable: true }),
  errorCode: int16('0+'),
  protocolType: string('5+', { nullable: '5+', default: null, ignorable: true }),
  protocolName: string('5+', { nullable: '5+', default: null, ignorable: true }),
  assignment: bytes('0+'),
});
