/**
 * Converts a produced message set (formats v0 and v1) to one record batch in the same codec, with the error codes of
 * Kafka 3.9. The batch is then validated like any other, so every topic limit applies to it. The result depends only on
 * the arguments, so a thread can compute it.
 */
import {
  BATCH_CORRUPT,
  BATCH_INCOMPLETE,
  isOldIntact,
  MAGIC_V2,
  magicAt,
  wholeBatchSize,
} from '../../protocol/batch/batch.ts';
import { BatchBuilder } from '../../protocol/batch/batch-builder.ts';
import {
  maxDecompressedBytes,
  ProducedBatch,
  type ProducedBatchRules,
  validateProducedBatch,
} from '../../protocol/batch/batch-validation.ts';
import { decompressWrapper, type OldMessage, oldMessageAt } from '../../protocol/batch/old-messages.ts';
import { CODEC, DecompressedTooLargeError } from '../../protocol/compression/compression.ts';
import { ScratchBuffer } from '../../protocol/compression/scratch-buffer.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { KafkaError, ProtocolError } from '../../protocol/kafka-error.ts';
import type { ValidatedBatch } from '../produce/validate-batches.ts';

/** The smallest v1 message has 34 bytes, and becomes a record of 7. */
const MAX_SHRINKAGE = 5;
/** Within this range, the difference of two timestamps is exact. */
const MAX_TIMESTAMP = 2 ** 52;

/** A small set can expand to megabytes, which would otherwise be left as garbage twice. */
const messagesScratch = new ScratchBuffer();
const recordsScratch = new ScratchBuffer();

/** Reports whether the message set is certain to exceed the topic's limit as a batch. */
export function isOversized(messageSet: Buffer, maxMessageBytes: number): boolean {
  return messageSet.length > MAX_SHRINKAGE * maxMessageBytes;
}

/** If the message set is valid, the result's `upgraded` is its batch, or is empty if the set has no complete message. */
export function validateMessageSet(messageSet: Buffer, rules: ProducedBatchRules): ValidatedBatch {
  const found = new ProducedBatch();
  try {
    const batch = upgrade(messageSet, rules);
    const errorCode = batch.length === 0 ? ErrorCode.NONE : validateProducedBatch(batch, 0, batch.length, rules, found);
    if (errorCode !== ErrorCode.NONE) return { errorCode, found, recompressed: null };
    // A view would keep the builder's whole buffer alive, and a thread would send all of it.
    return { errorCode, found, recompressed: null, upgraded: new Uint8Array(batch) };
  } catch (error) {
    const errorCode = conversionErrorCode(error, ErrorCode.INVALID_RECORD);
    found.reason = `${(error as Error).message} in topic partition ${rules.partition}.`;
    return { errorCode, found, recompressed: null };
  }
}

/** Returns the code for a failed conversion, which is `malformedCode` if the bytes cannot be parsed. Rethrows a bug. */
export function conversionErrorCode(error: unknown, malformedCode: number): number {
  if (error instanceof DecompressedTooLargeError) return ErrorCode.MESSAGE_TOO_LARGE;
  if (error instanceof ProtocolError) return malformedCode;
  if (error instanceof KafkaError) return error.code;
  throw error;
}

function upgrade(messageSet: Buffer, rules: ProducedBatchRules): Buffer {
  if (isOversized(messageSet, rules.maxMessageBytes)) throw tooLarge(messageSet.length, rules);
  const [first] = messagesIn(messageSet, rules);
  if (first === undefined) return messageSet.subarray(0, 0);
  const isWrapper = first.codec !== CODEC.none;
  const plain = isWrapper ? unwrap(first, messageSet, rules) : messageSet;
  const builder = new BatchBuilder({
    compression: first.codec,
    initialBytes: plain.length + 64,
    allocate: (bytes) => recordsScratch.reserve(bytes, bytes),
  });
  let lastOffset = 0;
  for (const message of messagesIn(plain, isWrapper ? null : rules)) {
    if (message.magic !== first.magic) throw new ProtocolError('A message set mixes formats');
    if (message.codec !== CODEC.none) throw new ProtocolError('A compressed message is not alone in its message set');
    const timestamp = rules.logAppendTime
      ? rules.nowMs
      : (isWrapper && first.isLogAppendTime ? first : message).timestamp;
    if (Math.abs(timestamp) >= MAX_TIMESTAMP) {
      throw new KafkaError(ErrorCode.INVALID_TIMESTAMP, `Timestamp ${timestamp} is out of range`);
    }
    // The producer's offsets are ignored, because many clients number inner messages wrongly.
    builder.append({ key: message.key, value: message.value, timestamp });
    lastOffset = message.offset;
  }
  if (builder.recordCount === 0) throw new ProtocolError('A compressed message has no inner messages');
  if (isWrapper && first.magic === 1 && first.offset !== 0 && first.offset < lastOffset) {
    throw new ProtocolError('A compressed message has a lower offset than its last inner message');
  }
  return builder.seal();
}

function unwrap(wrapper: OldMessage, messageSet: Buffer, rules: ProducedBatchRules): Buffer {
  const [second] = messagesIn(messageSet.subarray(wrapper.bytes.length), rules);
  if (second !== undefined) throw new ProtocolError('A compressed message is not alone in its message set');
  if (wrapper.codec > CODEC.lz4) throw new ProtocolError(`A message cannot have the compression type ${wrapper.codec}`);
  const maxBytes = rules.maxDecompressedBytes ?? maxDecompressedBytes(rules.maxMessageBytes);
  return decompressWrapper(wrapper, maxBytes, messagesScratch);
}

/** Yields the intact messages. As in Kafka, an incomplete last one is ignored. `rules` limits the size of each. */
function* messagesIn(bytes: Buffer, rules: ProducedBatchRules | null): Generator<OldMessage> {
  for (let at = 0, size = 0; ; at += size) {
    size = wholeBatchSize(bytes, at, bytes.length);
    if (size === BATCH_INCOMPLETE) return;
    if (size === BATCH_CORRUPT) throw new KafkaError(ErrorCode.CORRUPT_MESSAGE, 'A message has an invalid header');
    if (magicAt(bytes, at) === MAGIC_V2) throw new ProtocolError('A message set contains a record batch');
    if (rules !== null && size > rules.maxMessageBytes) throw tooLarge(size, rules);
    if (!isOldIntact(bytes, at, size))
      throw new KafkaError(ErrorCode.CORRUPT_MESSAGE, 'A message has a wrong checksum');
    yield oldMessageAt(bytes, at, size);
  }
}

function tooLarge(size: number, { maxMessageBytes }: ProducedBatchRules): KafkaError {
  return new KafkaError(
    ErrorCode.MESSAGE_TOO_LARGE,
    `${size} bytes of messages exceed the limit of ${maxMessageBytes}`,
  );
}
