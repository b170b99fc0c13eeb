/** The properties of a KafkaError. */
import { describe, expect, it } from 'vitest';
import { ErrorCode } from '../../src/protocol/error-codes.ts';
import { about, KafkaError } from '../../src/protocol/kafka-error.ts';

describe('a KafkaError', () => {
  it("has Kafka's error name and retriable flag", () => {
    const error = new KafkaError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, 'no');
    expect(error).toMatchObject({ name: 'KafkaError', errorName: 'UNKNOWN_TOPIC_OR_PARTITION', retriable: true });
    expect(new KafkaError(ErrorCode.INVALID_TOPIC_EXCEPTION, 'no').retriable).toBe(false);
  });

  it('has no subject fields unless they are given', () => {
    const error = new KafkaError(1, 'no', { topic: 't', partition: 0, group: undefined });
    expect(Object.keys(error).sort()).toEqual(['code', 'errorName', 'name', 'partition', 'retriable', 'topic']);
  });

  it('takes a subject, and keeps it when given a conflicting one', () => {
    const cause = new Error('the reason');
    const error = new KafkaError(1, 'no', { cause, broker: 3 });
    expect(about(error, { topic: 'a' })).toBe(error);
    const other = about(error, { topic: 'b' });
    expect(error.topic).toBe('a');
    expect(other).toMatchObject({ code: 1, message: 'no', topic: 'b', broker: 3, cause });
  });

  it('is not created from other errors', () => {
    const error = new Error('plain');
    expect(about(error, { topic: 't' })).toBe(error);
    expect(error).not.toHaveProperty('topic');
  });
});
