import { describe, expect, it } from 'vitest';
import { isOutcomeUnknown } from '../../../../src/client/producer/sender/batch-errors.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { KafkaError } from '../../../../src/protocol/kafka-error.ts';

const error = (code: number) => new KafkaError(code, 'no');

describe('whether a failed batch may be in the log', () => {
  it.each([
    ErrorCode.NOT_LEADER_OR_FOLLOWER,
    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
    ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
    ErrorCode.REQUEST_TIMED_OUT,
    ErrorCode.KAFKA_STORAGE_ERROR,
  ])('it may: error %i can also follow an append, and a new identity would duplicate it', (code) => {
    expect(isOutcomeUnknown(error(code))).toBe(true);
  });

  it.each([ErrorCode.NOT_ENOUGH_REPLICAS, ErrorCode.MESSAGE_TOO_LARGE, ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER])(
    'it cannot: error %i precedes the append',
    (code) => {
      expect(isOutcomeUnknown(error(code))).toBe(false);
    },
  );

  it('it may if there was no response', () => {
    expect(isOutcomeUnknown(new Error('connection reset'))).toBe(true);
  });
});
