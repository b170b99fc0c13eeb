/** DeleteTopics (API key 20). */

import { ZERO_UUID } from '../../base/uuid.ts';
import { request, response } from '../api-message.ts';
import { array, type Decoded, int16, int32, string, struct, uuid } from '../schema.ts';

export const deleteTopicsRequest = request('DeleteTopics', {
  topics: array(
    struct('DeleteTopicState', {
      name: string('6+', { nullable: '6+', default: null, entityType: 'topicName' }),
      topicId: uuid('6+', { default: ZERO_UUID }),
    }),
    '6+',
    { default: [] },
  ),
  topicNames: array('string', '0-5', { default: [], ignorable: true, entityType: 'topicName' }),
  timeoutMs: int32('0+'),
});
export type DeleteTopicsRequest = Decoded<typeof deleteTopicsRequest>;

export const deleteTopicsResponse = response('DeleteTopics', {
  throttleTimeMs: int32('1+', { ignorable: true }),
  responses: array(
    struct('DeletableTopicResult', {
      name: string('0+', { nullable: '6+', mapKey: true, entityType: 'topicName' }),
      topicId: uuid('6+', { default: ZERO_UUID, ignorable: true }),
      errorCode: int16('0+'),
      errorMessage: string('5+', { nullable: '5+', default: null, ignorable: true }),
    }),
    '0+',
  ),
});
