/**
 * Started by bench/codec.ts in a new process. Prints the CPU microseconds for the first use of the codecs that `topics
 * --describe` needs. The argument is `closures` or `generated`.
 */
import {
  closureDecoder,
  closureEncoder,
  type DecodeFunction,
  type EncodeFunction,
  generatedDecoder,
  generatedEncoder,
} from '../src/protocol/compiler/compile.ts';
import { planMessage } from '../src/protocol/compiler/plan.ts';
import { Writer } from '../src/protocol/compiler/writer.ts';
import { apiVersionsRequest, apiVersionsResponse } from '../src/protocol/messages/api-versions.ts';
import { describeConfigsRequest, describeConfigsResponse } from '../src/protocol/messages/describe-configs.ts';
import {
  describeTopicPartitionsRequest,
  describeTopicPartitionsResponse,
} from '../src/protocol/messages/describe-topic-partitions.ts';
import { metadataRequest, metadataResponse } from '../src/protocol/messages/metadata.ts';
import type { Message } from '../src/protocol/schema.ts';

const generated = process.argv[2] === 'generated';

const USES: readonly (readonly [Message, Message, number, unknown, unknown])[] = [
  [
    apiVersionsRequest,
    apiVersionsResponse,
    4,
    { clientSoftwareName: 'kts', clientSoftwareVersion: '1' },
    { errorCode: 0, apiKeys: [{ apiKey: 0, minVersion: 0, maxVersion: 1 }] },
  ],
  [metadataRequest, metadataResponse, 13, { topics: null }, { brokers: [], topics: [] }],
  [
    describeTopicPartitionsRequest,
    describeTopicPartitionsResponse,
    0,
    { topics: [{ name: 'a' }], responsePartitionLimit: 100 },
    { throttleTimeMs: 0, topics: [] },
  ],
  [
    describeConfigsRequest,
    describeConfigsResponse,
    4,
    { resources: [{ resourceType: 2, resourceName: 'a', configurationKeys: null }] },
    { throttleTimeMs: 0, results: [] },
  ],
];

function encode(message: Message, version: number, value: unknown): Buffer {
  const plan = planMessage(message, version);
  const made = generated ? generatedEncoder(plan, version) : closureEncoder(plan, version);
  const writer = new Writer();
  writer.start();
  (made as EncodeFunction)(writer, value);
  return writer.finish(Buffer.allocUnsafe);
}

function decode(message: Message, version: number, bytes: Buffer): void {
  const plan = planMessage(message, version);
  const made = generated ? generatedDecoder(plan, version) : closureDecoder(plan);
  (made as DecodeFunction)(bytes, 0, bytes.length, { position: 0, elements: 0 });
}

// The broker's responses, encoded with closures outside the measured time.
const responses = USES.map(([, response, version, , value]) => {
  const writer = new Writer();
  writer.start();
  closureEncoder(planMessage(response, version), version)(writer, value);
  return writer.finish(Buffer.allocUnsafe);
});

const before = process.cpuUsage();
USES.forEach(([request, response, version, value], i) => {
  encode(request, version, value);
  decode(response, version, responses[i] as Buffer);
});
const { user, system } = process.cpuUsage(before);
console.log(user + system);
