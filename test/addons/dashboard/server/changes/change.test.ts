import { expect, it } from 'vitest';
import { throwIfAnyRemain } from '../../../../../src/addons/dashboard/server/changes/change.ts';
import { ErrorCode } from '../../../../../src/protocol/error-codes.ts';
import { KafkaError } from '../../../../../src/protocol/kafka-error.ts';

it('says how many were deleted, and names the others', () => {
  const denied = new Error('not authorized');
  expect(() => throwIfAnyRemain(Object.entries({ a: null, b: denied, c: denied }))).toThrow(
    "deleted 1 of 3, but not 'b', 'c': not authorized",
  );
});

it('reports the deleted names as gone, and those that another client has deleted', () => {
  const outcomes = Object.entries({
    deleted: null,
    denied: new KafkaError(ErrorCode.TOPIC_AUTHORIZATION_FAILED, 'denied'),
    topic: new KafkaError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, 'unknown topic'),
    group: new KafkaError(ErrorCode.GROUP_ID_NOT_FOUND, 'unknown group'),
  });
  expect(() => throwIfAnyRemain(outcomes)).toThrow(expect.objectContaining({ gone: ['deleted', 'topic', 'group'] }));
});
