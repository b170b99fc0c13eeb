/** Heartbeat (API key 12). */
import { request, response } from '../api-message.ts';
import { int16, int32, string } from '../schema.ts';

export const heartbeatRequest = request('Heartbeat', {
  groupId: string('0+', { entityType: 'groupId' }),
  generationId: int32('0+'),
  memberId: string('0+'),
  groupInstanceId: string('3+', { nullable: '3+', default: null }),
});

export const heartbeatResponse = response('Heartbeat', {
  throttleTimeMs: int32('1+', { default: 0, ignorable: true }),
  errorCode: int16('0+'),
});
