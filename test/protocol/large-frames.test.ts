import { expect, it } from 'vitest';
import { finishSteps } from '../../src/base/steps.ts';
import { decodeResponseFrame, encodeResponseFrame } from '../../src/protocol/frames.ts';
import { ProtocolError } from '../../src/protocol/kafka-error.ts';
import { decodeResponseInSteps, encodeResponseInSteps } from '../../src/protocol/large-frames.ts';
import { createTopicsResponse } from '../../src/protocol/messages/create-topics.ts';
import { metadataResponse } from '../../src/protocol/messages/metadata.ts';

it.each([0, 8, 9, 13])(
  'encodes Metadata version %i as the ordinary encoder does, whatever runs in between',
  (version) => {
    const partitions = Array.from({ length: 1000 }, (_, partitionIndex) => ({
      ...{ errorCode: 0, partitionIndex, leaderId: 1, leaderEpoch: 3 },
      ...{ replicaNodes: [1, 2], isrNodes: [1] },
    }));
    const brokers = [{ nodeId: 1, host: 'h', port: 9092 }];
    const topics = [partitions, [], partitions.slice(0, 3)].map((own) => ({
      errorCode: 0,
      name: 'orders',
      partitions: own,
    }));
    const response = { brokers, topics, throttleTimeMs: 5 };
    const steps = encodeResponseInSteps(metadataResponse, version, 7, response, Buffer.allocUnsafe);
    let count = 0;
    let step = steps.next();
    for (; !step.done; step = steps.next())
      encodeResponseFrame(metadataResponse, version, count++, { brokers, topics: [] });
    expect(step.value.equals(encodeResponseFrame(metadataResponse, version, 7, response))).toBe(true);
    expect(count).toBeGreaterThan(5);
  },
);

it.each([4, 7])('decodes CreateTopics version %i as the ordinary decoder does', (version) => {
  const topics = Array.from({ length: 2000 }, (_, i) => ({
    name: `topic-${i}`,
    errorCode: i % 3,
    errorMessage: null,
    configs: [],
  }));
  const frame = encodeResponseFrame(createTopicsResponse, version, 7, { throttleTimeMs: 5, topics }).subarray(4);
  const decode = (bytes: Buffer) => decodeResponseInSteps(createTopicsResponse, version, bytes);
  expect(finishSteps(decode(frame))).toEqual(decodeResponseFrame(createTopicsResponse, version, frame).body);
  expect([...decode(frame)].length).toBeGreaterThan(5);
  expect(() => finishSteps(decode(frame.subarray(0, -1)))).toThrow(ProtocolError);
});
