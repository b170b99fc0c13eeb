/** The checks on the topics of an offset commit. */
import { expect, it } from 'vitest';
import { ZERO_UUID } from '../../../../src/base/uuid.ts';
import { admitCommits } from '../../../../src/broker/handlers/group/admit-commits.ts';
import { EMPTY_IMAGE } from '../../../../src/metadata/image.ts';
import type { RequestContext } from '../../../../src/network/server/handler.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { Authorization } from '../../../../src/security/authorizer/authorization.ts';

it.each([
  [false, ErrorCode.TOPIC_AUTHORIZATION_FAILED],
  [true, ErrorCode.UNKNOWN_TOPIC_ID],
])('authorizes an empty topic name unless topics are identified by id (%s)', (byId, errorCode) => {
  const authorization = new Authorization({ authorize: () => false, authorizeByResourceType: () => false });
  const partitions = [{ partitionIndex: 0, committedOffset: 1, committedLeaderEpoch: -1, committedMetadata: '' }];
  const topics = [{ name: '', topicId: ZERO_UUID, partitions }];
  const { builder } = admitCommits({ authorization, image: () => EMPTY_IMAGE }, {} as RequestContext, topics, byId);
  expect(builder.topics).toMatchObject([{ partitions: [{ errorCode }] }]);
});
