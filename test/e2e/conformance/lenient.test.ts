/**
 * Slightly malformed requests and batches, as real clients send them, are accepted or rejected as by Kafka.
 * `KTS_TEST_TARGET=kafka` verifies the expectations.
 */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { writeVarint } from '../../../src/base/varint.ts';
import {
  ATTRIBUTES_AT,
  BATCH_HEADER_BYTES,
  BATCH_LENGTH_AT,
  LAST_OFFSET_DELTA_AT,
  LOG_OVERHEAD_BYTES,
  RECORD_COUNT_AT,
  sealCrc,
  setInt32At,
} from '../../../src/protocol/batch/batch.ts';
import { buildBatch } from '../../../src/protocol/batch/batch-builder.ts';
import { CODEC, compress } from '../../../src/protocol/compression/compression.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { encodeRequestFrame } from '../../../src/protocol/frames.ts';
import { metadataRequest } from '../../../src/protocol/messages/metadata.ts';
import { produceRequest, produceResponse } from '../../../src/protocol/messages/produce.ts';
import { RawConnection } from '../../support/raw-connection.ts';
import { attack, framed } from './support/hostile-client.ts';
import { type Home, makeHome, type RunningNode, startNode } from './support/node.ts';
import { createTopic } from './support/raw-reader.ts';

let home: Home;
let node: RunningNode;

beforeAll(async () => {
  home = await makeHome();
  node = await startNode(home);
  await createTopic(home.bootstrap, 'lenient');
});

afterAll(async () => {
  await node?.stop();
  home?.remove();
});

describe('a request', () => {
  const header = { correlationId: 7, clientId: 'x' };
  const request = (version: number) =>
    encodeRequestFrame(metadataRequest, version, header, { topics: null }).subarray(4);
  /** In a flexible request, the count of tagged fields follows the client id. */
  const taggedHeader = (tag: number[]) => {
    const bytes = request(12);
    return Buffer.concat([bytes.subarray(0, 11), Buffer.from([1, ...tag]), bytes.subarray(12)]);
  };

  it.each([
    ['with bytes behind it', Buffer.concat([request(1), Buffer.alloc(3)])],
    ['of a flexible version with bytes behind it', Buffer.concat([request(12), Buffer.alloc(300, 255)])],
    ['with a tagged field that nobody knows', taggedHeader([100, 2, 1, 1])],
  ])('%s gets a response', async (_what, bytes) => {
    const { answer } = await attack({ address: home.bootstrap, bytes: framed(bytes), timeoutMs: 10_000 });
    expect(answer.readInt32BE(4)).toBe(7);
  });

  it('that is truncated closes the connection', async () => {
    const bytes = framed(request(12).subarray(0, -1));
    expect((await attack({ address: home.bootstrap, bytes, timeoutMs: 10_000 })).closed).toBe(true);
  });
});

/** Builds a record with only the value "v". `tail` is appended inside it, after the headers. */
function record(offsetDelta: number, tail: readonly number[] = []): Buffer {
  const body = Buffer.alloc(32);
  let end = writeVarint(body, 2, offsetDelta);
  for (const byte of [1, 2, 0x76, 0, ...tail]) body[end++] = byte;
  const length = Buffer.alloc(5);
  return Buffer.concat([length.subarray(0, writeVarint(length, 0, end)), body.subarray(0, end)]);
}

/** Builds a batch with a valid header around two records. */
function batch(records: Uint8Array, codec: number = CODEC.none): Buffer {
  const header = buildBatch([{ value: null, timestamp: Date.now() }]).subarray(0, BATCH_HEADER_BYTES);
  const bytes = Buffer.concat([header, records]);
  setInt32At(bytes, BATCH_LENGTH_AT, bytes.length - LOG_OVERHEAD_BYTES);
  bytes[ATTRIBUTES_AT + 1] = codec;
  setInt32At(bytes, LAST_OFFSET_DELTA_AT, 1);
  setInt32At(bytes, RECORD_COUNT_AT, 2);
  sealCrc(bytes, 0);
  return bytes;
}

describe('a batch', () => {
  const two = Buffer.concat([record(0), record(1)]);
  const packed = (codec: number) => Buffer.concat([compress(codec, undefined, two), Buffer.alloc(3)]);

  it.each([
    ['as it should be', ErrorCode.NONE, batch(two)],
    ['of records that all have the first offset', ErrorCode.NONE, batch(Buffer.concat([record(0), record(0)]))],
    ['with bytes behind it', ErrorCode.NONE, Buffer.concat([batch(two), Buffer.alloc(5)])],
    ['with bytes behind gzip', ErrorCode.NONE, batch(packed(CODEC.gzip), CODEC.gzip)],
    ['with bytes behind snappy', ErrorCode.NONE, batch(packed(CODEC.snappy), CODEC.snappy)],
    ['with bytes behind lz4', ErrorCode.NONE, batch(packed(CODEC.lz4), CODEC.lz4)],
    ['with bytes within a record', ErrorCode.INVALID_RECORD, batch(Buffer.concat([record(0), record(1, [0])]))],
    ['with bytes behind its records', ErrorCode.INVALID_RECORD, batch(Buffer.concat([two, Buffer.alloc(3)]))],
  ])('%s: error %i', async (_what, expected, records) => {
    const connection = await RawConnection.open(home.bootstrap);
    const topicData = [{ name: 'lenient', partitionData: [{ index: 0, records }] }];
    let code: number | undefined = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    // Kafka's brokers learn of a new topic with a delay.
    while (code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION || code === ErrorCode.NOT_LEADER_OR_FOLLOWER) {
      const answer = await connection.send(produceRequest, produceResponse, 9, {
        acks: -1,
        timeoutMs: 5000,
        topicData,
      });
      code = answer.responses[0]?.partitionResponses[0]?.errorCode;
    }
    connection.close();
    expect(code).toBe(expected);
  });
});
