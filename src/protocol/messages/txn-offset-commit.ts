/** TxnOffsetCommit (API key 28). */

import { ZERO_UUID } from '../../base/uuid.ts';
import { request, response } from '../api-message.ts';
import { array, type Decoded, int16, int32, int64, string, struct, uuid } from '../schema.ts';

export const txnOffsetCommitRequest = request('TxnOffsetCommit', {
  transactionalId: string('0+', { entityType: 'transactionalId' }),
  groupId: string('0+', { entityType: 'groupId' }),
  producerId: int64('0+', { entityType: 'producerId' }),
  producerEpoch: int16('0+'),
  generationIdOrMemberEpoch: int32('3+', { default: -1 }),
  memberId: string('3+', { default: '' }),
  groupInstanceId: string('3+', { nullable: '3+', default: null }),
  topics: array(
    struct('TxnOffsetCommitRequestTopic', {
      name: string('0-5', { default: '', ignorable: true, entityType: 'topicName' }),
      topicId: uuid('6+', { default: ZERO_UUID, ignorable: true }),
      partitions: array(
        struct('TxnOffsetCommitRequestPartition', {
          partitionIndex: int32('0+'),
          committedOffset: int64('0+'),
          committedLeaderEpoch: int32('2+', { default: -1, ignorable: true }),
          committedMetadata: string('0+', { nullable: '0+' }),
        }),
        '0+',
      ),
    }),
    '0+',
  ),
});
export type TxnOffsetCommitRequest = Decoded<typeof txnOffsetCommitRequest>;

export const txnOffsetCommitResponse = response('TxnOffsetCommit', {
  throttleTimeMs: int32('0+'),
  topics: array(
    struct('TxnOffsetCommitResponseTopic', {
      name: string('0-5', { default: '', ignorable: true, entityType: 'topicName' }),
      topicId: uuid('6+', { default: ZERO_UUID, ignorable: true }),
      partitions: array(
        struct('TxnOffsetCommitResponsePartition', {
          partitionIndex: int32('0+'),
          errorCode: int16('0+'),
        }),
        '0+',
      ),
    }),
    '0+',
  ),
});
